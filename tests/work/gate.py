"""A harness whose dependency check blocks merges, and whose GitHub has an owner, ``far``, who has not
installed ecos.
"""

from copy import replace
from typing import Any

from bot.basics.vocabulary import RepoName
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.lab.sandbox import acts
from tests.features.agents.claims.harness import AGENTS, AgentHarness
from tests.replica.harness import ECOSYSTEM, build_seeded_store, build_test_policy

STORY = ECOSYSTEM.replace("    partner: {}\n", "    partner: {}\n    far: {installed: false}\n").replace(
    "acts:\n",
    """    far/lib:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 1, by: anna, title: Faster parser, pull: true}
        - {numbers: 2-30, by: anna, title: "Bug {number}"}
    far/secret:
      visibility: private
      roles: {anna: admin}
      issues: [{number: 1, by: anna, title: Hidden}]
acts:
""",
)


class GateHarness(AgentHarness):
    """An agent harness with the policy ``checks: gate``, with shortcuts for pull requests and their
    dependency check.
    """

    def __init__(self, **keys: Any) -> None:
        settings = replace(build_test_policy(checks="gate", **keys), agents=AGENTS[:1])
        super().__init__(settings, store=build_seeded_store(STORY))

    def pull(self, body: str = "", by: str = "anna", repo: str = "WAZAA", **options: Any) -> str:
        """Open a pull request, let ecos handle it, and return its reference, such as ``WAZAA#32``."""
        opened = self.act(acts.OpenPull(by, RepoName("gerivdb", repo), "A change", body, **options))
        self.settle()
        return f"{repo}#{opened.number}"

    def merge(self, pull: str, by: str = "anna") -> None:
        self.act_and_settle(acts.MergePull, by, pull)

    def press_check_again(self, pull: str) -> None:
        """Press the button "Check again" on the pull request's dependency check."""
        self.act_and_settle(acts.PressButton, "anna", pull, DEPENDENCIES_CHECK_NAME, "Check again")

    def _find_latest_check_run(self, pull: str) -> Any:
        store = self.world.store
        branch = store.issues[self.get_item_id(pull)].branch
        assert branch is not None
        return max(store.checks_of(branch.head), key=lambda run: run.id)

    def passes(self, pull: str) -> bool:
        """Return whether the latest check run on the pull request's head commit has succeeded."""
        return bool(self._find_latest_check_run(pull).conclusion == "success")

    def summary(self, pull: str) -> str:
        """Return the summary text of the latest check run on the pull request's head commit."""
        return str(self._find_latest_check_run(pull).output.summary)
