"""The harness with gates, and with repositories of an owner who has no ecos."""

from dataclasses import replace
from typing import Any

from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.lab.sandbox import acts
from bot.vocabulary import RepoName
from tests.features.claims.harness import AGENTS, AgentHarness
from tests.replica.harness import ECOSYSTEM, policy, seeded_store

STORY = ECOSYSTEM.replace(
    "    partner: {}\n", "    partner: {}\n    far: {installed: false}\n"
).replace(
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


class Gate(AgentHarness):
    def __init__(self, **keys: Any) -> None:
        settings = replace(policy(checks="gate", **keys), agents=AGENTS[:1])
        super().__init__(settings, store=seeded_store(STORY))

    def pull(self, body: str = "", by: str = "anna", repo: str = "WAZAA", **more: Any) -> str:
        opened = self.act(acts.OpenPull(by, RepoName("gerivdb", repo), "A change", body, **more))
        self.settle()
        return f"{repo}#{opened.number}"

    def merge(self, pull: str, by: str = "anna") -> None:
        self.does(acts.MergePull, by, pull)

    def again(self, pull: str) -> None:
        self.does(acts.PressButton, "anna", pull, DEPENDENCIES_CHECK_NAME, "Check again")

    def _check(self, pull: str) -> Any:
        store = self.world.store
        branch = store.issues[self.id(pull)].branch
        assert branch is not None
        return max(store.checks_of(branch.head), key=lambda run: run.id)

    def passes(self, pull: str) -> bool:
        return bool(self._check(pull).conclusion == "success")

    def summary(self, pull: str) -> str:
        return str(self._check(pull).output.summary)
