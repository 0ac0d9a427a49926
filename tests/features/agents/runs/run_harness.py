"""A harness in which the test plays the slots of a runner, and calls ecos with the rights of the terminal."""

from copy import replace
from typing import Any

from bot.features.agents.runs.service.pull_lookups import MIN_CONFLICT_POLL_INTERVAL
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.runtime.limits import PollingSettings, ReplicaLimits
from bot.record.clients import AgentAttemptEnding
from bot.record.policy import Policy
from bot.runner_api import runs
from bot.runner_api.run_listing import List, RunListing, Set
from tests.features.agents.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.replica.harness import build_seeded_store, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings
from tests.runner_calls import EVERYBODY

PROFILE, CHORE, NUMBER = "coder", "WAZAA#31", 60
WAZAA = parse_issue_name(CHORE).repo
POLICY = replace(build_test_policy(), agents=AGENTS)


def free_runners_from_label(policy: Policy) -> Policy:
    """Return ``policy`` with ``label: false``, unless it names a label."""
    return replace(policy, agent_rules=replace(policy.agent_rules, label=policy.agent_rules.label or ""))


class RunHarness(AgentHarness):
    """An agent harness with an enrolled runner profile, whose runner works on the issue ``plan``.

    ``issues`` are the parts of the plan, and ``issue`` is the first of them. The runner needs a label only
    if the policy names one, or with ``needs_label``.
    """

    def __init__(self, parts: int = 1, *, policy: Policy = POLICY, needs_label: bool = False, **more: Any) -> None:
        super().__init__(policy=policy if needs_label else free_runners_from_label(policy), **more)
        self.plan = self.create_issue("anna", "WAZAA", "A plan")
        self.issues = [self.part() for _ in range(parts)]
        self.issue, self.limits = self.issues[0], runs.ProfileLimits(slots=4)
        self.ask(runs.Enroll(PROFILE))
        self.settle()

    def part(self, by: str = "anna", repo: str = "WAZAA", body: str = "") -> str:
        """Open an issue that is a part of the plan, and return its name."""
        return self.create_issue(by, repo, "A part", f"Part of gerivdb/{self.plan}\n\n{body}")

    def ask(self, arguments: object) -> Any:
        """Run the operation that takes ``arguments`` as the operator, and return its result."""
        return self.run(self.request(OPERATOR_GRANT, arguments))

    def limit(self, **limits: Any) -> None:
        """Set limits for the profile, as the operator."""
        self.ask(Set(PROFILE, runs.ProfileLimits(**limits)))

    def build_next_request(self, slot: int = 1, **more: Any) -> runs.Next:
        """Build the request with which ``slot`` asks for its next job."""
        fields: dict[str, Any] = {"runner": "laptop", "works_for": EVERYBODY, "plan": self.plan, "limits": self.limits}
        return runs.Next(PROFILE, slot=slot, **fields | more)

    def next(self, slot: int = 1, **more: Any) -> runs.NextResult:
        """Ask for the next job of ``slot``, and return the result, which may have no job."""
        result: runs.NextResult = self.ask(self.build_next_request(slot, **more))
        return result

    def connect_runner(self, **more: Any) -> None:
        """Let the bot hear from the runner, through a surplus slot that gets no job."""
        assert self.next(slot=9, **more).reason == "no-slot"

    def job(self, slot: int = 1, **more: Any) -> runs.AttemptSpec:
        """Ask for the next job of ``slot``, assert that there is one, and return it."""
        result = self.next(slot, **more)
        assert result.job, result.message
        return result.job

    def job_after_push_to_base(self, slot: int = 1) -> runs.AttemptSpec:
        """Return the next job once GitHub has looked for conflicts, which the first question only starts."""
        assert self.next(slot).job is None
        self.wait(MIN_CONFLICT_POLL_INTERVAL)
        return self.job(slot)

    def beat(self, job: runs.AttemptSpec, seconds: float = 1, dollars: float | None = None) -> runs.BeatResult:
        """Send a heartbeat for ``job``, with the time and the money that its attempt has used."""
        result: runs.BeatResult = self.ask(runs.Beat(PROFILE, job.token, seconds, dollars))
        return result

    def end(self, job: runs.AttemptSpec, ending: AgentAttemptEnding, **more: Any) -> runs.EndResult:
        """Report that the attempt of ``job`` has ended."""
        result: runs.EndResult = self.ask(runs.End(PROFILE, job.token, ending, **more))
        return result

    def build_open_pull_act(self, job: runs.AttemptSpec, number: int = NUMBER) -> acts.OpenPull:
        """Build the act that opens the pull request of ``job``, without performing it."""
        opening = acts.OpenPull("anna", WAZAA, "Fix", f"Closes #{job.number}", number)
        return replace(opening, files={"a.py": str(number)}, head=f"ecos/{job.number}-a-part")

    def deliver(self, job: runs.AttemptSpec, number: int = NUMBER) -> None:
        """End the attempt of ``job`` with a pull request. ecos learns about the pull request only after that end."""
        self.end(job, AgentAttemptEnding.PULL_REQUEST, pull_request=number)
        self.act(self.build_open_pull_act(job, number))
        self.settle()

    def listing(self) -> RunListing:
        """Return the list of all runs and profiles."""
        result: RunListing = self.ask(List())
        return result


class _PollingHarness(RunHarness):
    def settle(self) -> None:
        self.wait(3 * MINUTE)


def start_polling(parts: int = 1, token: str | None = "ghp_anna", **more: Any) -> RunHarness:
    """Start a harness whose bot polls, with a personal token or else as an App."""
    store = build_seeded_store()
    tokens = {f"ghp_{account.login}": account.id for account in store.users.values()}
    store = replace(store, user_tokens=store.user_tokens.update(tokens))
    course = SimulationSettings(limits=ReplicaLimits(polling=PollingSettings()), token=token)
    return _PollingHarness(parts, course=course, store=store, **more)
