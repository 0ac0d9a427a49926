"""A harness in which an agent delivers a pull request, and CI and reviewers respond to it."""

from copy import replace
from typing import Any

from bot.api.arguments import JsonObject
from bot.basics.vocabulary import CommentId, Permission, RepoName
from bot.lab.sandbox import acts
from bot.runner_api.agent_tools import Claim, Done, Next
from bot.state.feature_tables.claims import CLAIMS
from tests.features.agents.claims.harness import AgentHarness

WAZAA, ISSUE, PULL, NUMBER = RepoName("gerivdb", "WAZAA"), "WAZAA#31", "WAZAA#40", 40
OPEN_PULL_ACT = acts.OpenPull("anna", WAZAA, "Fix", "", NUMBER, {"a.py": "1"}, head="fix-login")


class RepairHarness(AgentHarness):
    """An agent harness with one issue and one pull request, for tests of repairs.

    The user ``tom`` may push. The agents ``ada`` and ``bob`` push with the account ``anna``.
    """

    def __init__(self, **more: Any) -> None:
        super().__init__(**more)
        self.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms")

    def do(self, *steps: acts.Act) -> None:
        """Perform the acts ``steps`` on GitHub, and let ecos process them."""
        for step in steps:
            self.act(step)
        self.settle()

    def deliver(self, agent: str = "ada", **opening: Any) -> int:
        """Let ``agent`` claim the issue, open the pull request and report it with ``done``. Return the
        claim's token.
        """
        self.do(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
        token: int = self.call(agent, Claim(ISSUE))["token"]
        self.do(replace(OPEN_PULL_ACT, **opening))
        assert self.call(agent, Done(ISSUE, token, pull_request=PULL))["ok"]
        self.settle()
        return token

    def fail(self, name: str = "ci/build") -> None:
        """Set the commit status ``name`` of the pull request to ``failure``."""
        self.do(acts.SetStatus("anna", WAZAA, name, "failure", NUMBER, "2 tests failed"))

    def push(self) -> None:
        """Push a new commit to the pull request."""
        self.do(acts.Push("anna", WAZAA, NUMBER))

    def review(self, by: str, verdict: str, text: str = "") -> CommentId:
        """Submit a review of the pull request as the user ``by``, and return its id."""
        review = self.act(acts.Review(by, WAZAA, NUMBER, text, verdict=verdict))
        self.settle()
        return CommentId(review.id)

    def next(self, agent: str = "ada") -> JsonObject:
        """Call the ``next`` tool as ``agent``, and return its result."""
        return self.call(agent, Next(repository="WAZAA"))

    def repairs(self, agent: str = "ada") -> list[str]:
        """Call ``next`` as ``agent``, and return the reasons for the repair that it claims, or an empty list
        without a repair.
        """
        return list(self.next(agent).get("needs_repair", ()))

    def finish(self, agent: str = "ada") -> None:
        """Call ``done`` as ``agent``, with the token of the issue's current claim."""
        token = CLAIMS.of(self.state)[self.get_item_id(ISSUE)].token
        assert self.call(agent, Done(ISSUE, token))["ok"]
        self.settle()
