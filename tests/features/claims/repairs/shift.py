"""An agent's pull request, and what CI and reviewers do to it."""

from dataclasses import replace
from typing import Any

from bot.api.arguments import JsonObject
from bot.features.claims.tools.arguments import Claim, Done, Next
from bot.lab.sandbox import acts
from bot.state.feature_tables.claims import CLAIMS
from bot.vocabulary import CommentId, Permission, RepoName
from tests.features.claims.harness import AgentHarness

WAZAA, ISSUE, PULL, NUMBER = RepoName("gerivdb", "WAZAA"), "WAZAA#31", "WAZAA#40", 40
OPENING = acts.OpenPull("anna", WAZAA, "Fix", "", NUMBER, {"a.py": "1"}, head="fix-login")


class Shift(AgentHarness):
    """``tom`` may push, and ``anna`` is the account with which ``ada`` and ``bob`` push."""

    def __init__(self, **more: Any) -> None:
        super().__init__(**more)
        self.says("tom", "WAZAA#29", "/ecos agent toms")

    def do(self, *steps: acts.Act) -> None:
        for step in steps:
            self.act(step)
        self.settle()

    def deliver(self, agent: str = "ada", **opening: Any) -> int:
        """``agent`` claims the issue and names the new pull request. Returns its token."""
        self.do(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
        token: int = self.call(agent, Claim(ISSUE))["token"]
        self.do(replace(OPENING, **opening))
        assert self.call(agent, Done(ISSUE, token, pull_request=PULL))["ok"]
        self.settle()
        return token

    def fail(self, name: str = "ci/build") -> None:
        self.do(acts.SetStatus("anna", WAZAA, name, "failure", NUMBER, "2 tests failed"))

    def push(self) -> None:
        self.do(acts.Push("anna", WAZAA, NUMBER))

    def review(self, by: str, verdict: str, text: str = "") -> CommentId:
        review = self.act(acts.Review(by, WAZAA, NUMBER, text, verdict=verdict))
        self.settle()
        return CommentId(review.id)

    def next(self, agent: str = "ada") -> JsonObject:
        return self.call(agent, Next(repository="WAZAA"))

    def repairs(self, agent: str = "ada") -> list[str]:
        """Why the pull request that ``next`` gives needs repair; nothing if it gives none."""
        return list(self.next(agent).get("needs_repair", ()))

    def finish(self, agent: str = "ada") -> None:
        token = CLAIMS.of(self.state)[self.id(ISSUE)].token
        assert self.call(agent, Done(ISSUE, token))["ok"]
        self.settle()
