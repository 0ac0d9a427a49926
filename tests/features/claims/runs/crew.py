"""A harness with the slots of a runner, which calls as the terminal."""

from dataclasses import replace
from typing import Any

from bot.features.claims.runs import arguments as runs
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import Limits, PollingSettings
from bot.record.clients import AttemptEnding
from tests.features.claims.harness import MINUTE, AgentHarness
from tests.replica.harness import place, seeded_store
from tests.replica.virtual import Course

PROFILE, CHORE, NUMBER = "coder", "WAZAA#31", 60
WAZAA = place(CHORE).repo


class RunHarness(AgentHarness):
    """The runner works on ``plan``, which has ``issues`` as its parts."""

    def __init__(self, parts: int = 1, **more: Any) -> None:
        super().__init__(**more)
        self.plan = self.open("anna", "WAZAA", "A plan")
        self.issues = [self.part() for _ in range(parts)]
        self.issue, self.limits = self.issues[0], runs.Limits(slots=4)
        self.ask(runs.Enroll(PROFILE))
        self.settle()

    def part(self, by: str = "anna", repo: str = "WAZAA", body: str = "") -> str:
        return self.open(by, repo, "A part", f"Part of gerivdb/{self.plan}\n\n{body}")

    def ask(self, asked: object) -> Any:
        return self.run(self.request(OPERATOR_GRANT, asked))

    def limit(self, **limits: Any) -> None:
        self.ask(runs.Set(PROFILE, runs.Limits(**limits)))

    def asking(self, slot: int = 1, **more: Any) -> runs.Next:
        asked: dict[str, Any] = {
            "runner": "laptop",
            "plan": self.plan,
            "limits": self.limits,
        } | more
        return runs.Next(PROFILE, slot=slot, **asked)

    def next(self, slot: int = 1, **more: Any) -> runs.NextResult:
        result: runs.NextResult = self.ask(self.asking(slot, **more))
        return result

    def job(self, slot: int = 1, **more: Any) -> runs.Job:
        result = self.next(slot, **more)
        assert result.job, result.message
        return result.job

    def beat(
        self, job: runs.Job, seconds: float = 1, dollars: float | None = None
    ) -> runs.BeatResult:
        result: runs.BeatResult = self.ask(runs.Beat(PROFILE, job.token, seconds, dollars))
        return result

    def end(self, job: runs.Job, ending: AttemptEnding, **more: Any) -> runs.EndResult:
        result: runs.EndResult = self.ask(runs.End(PROFILE, job.token, ending, **more))
        return result

    def opening(self, job: runs.Job, number: int = NUMBER) -> acts.OpenPull:
        opening = acts.OpenPull("anna", WAZAA, "Fix", f"Closes #{job.number}", number)
        return replace(opening, files={"a.py": str(number)}, head=f"ecos/{job.number}-a-part")

    def deliver(self, job: runs.Job, number: int = NUMBER) -> None:
        """ecos hears of the pull request only after the attempt has ended."""
        self.end(job, AttemptEnding.PULL_REQUEST, pull_request=number)
        self.act(self.opening(job, number))
        self.settle()

    def listing(self) -> runs.Listing:
        result: runs.Listing = self.ask(runs.List())
        return result


class _PollingHarness(RunHarness):
    def settle(self) -> None:
        self.wait(3 * MINUTE)


def start_polling(parts: int = 1, token: str | None = "ghp_anna", **more: Any) -> RunHarness:
    """Start a harness whose bot polls, with a personal token or else as an App."""
    store = seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    store = replace(store, user_tokens=store.user_tokens.update(tokens))
    course = Course(limits=Limits(polling=PollingSettings()), token=token)
    return _PollingHarness(parts, course=course, store=store, **more)
