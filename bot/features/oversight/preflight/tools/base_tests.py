"""Has runners test base branches, and keeps each result until its conditions change. Only the leader runs this."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass
from itertools import count

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.record import replace
from bot.basics.vocabulary import Duration, Instant, RepoId
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.runner_calls import RunnerCalls
from bot.features.oversight.preflight.reported import limit_size
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView
from bot.runner_api.preflight.jobs import BASE_TEST_KIND, BaseState, BaseTestResult
from bot.runner_api.preflight.report import BaseTest
from bot.runner_api.preflight.reported_causes import ReportedCauses
from bot.runner_api.preflight.texts import summarize_base_test
from bot.state.feature_tables.standing_back import is_standing_back

RESULT_LIFETIME = Duration(12 * 3_600_000)
POLL_INTERVAL = Duration(15_000)
"""How often a runner looks whether the commit or the profile of a test with a problem has changed."""


@dataclass(slots=True)
class _KnownBase:
    state: BaseState
    job: Job
    changed_at: Instant

    def set_running(self, *, is_running: bool) -> None:
        self.state = replace(self.state, test=replace(self.state.test, is_running=is_running))


class BaseTestJobs(JobKind[BaseTestResult]):
    """A job for each test that is to run, and for each with a problem, so that no warning outlasts its cause."""

    name = BASE_TEST_KIND
    result_type = BaseTestResult

    def __init__(self, calls: Calls, runner_calls: RunnerCalls) -> None:
        super().__init__(calls, runner_calls)
        self.tell: Callable[[str], None] = lambda _: None
        """Gets a sentence for each result that is news."""
        self.reported_causes = ReportedCauses()
        self._board = calls.ports.job_board
        self._bases: dict[str, _KnownBase] = {}
        """The newest test for each profile and repository, by the subject of its job."""
        self._versions = count()

    def list_tests(self, *, only_watched: bool = False) -> tuple[BaseTest, ...]:
        """List the recent tests. With ``only_watched``, leave out those for which no runner is there."""
        self.drop_outdated()
        bases = self._bases.values()
        return tuple(base.state.test for base in bases if not only_watched or self._has_runner(base))

    def drop_outdated(self) -> None:
        """Forget the old results, and give up the tests whose runner has gone."""
        now = self.calls.ports.now()
        for subject, base in [*self._bases.items()]:
            if base.state.test.is_running and not self._has_runner(base):
                base.set_running(is_running=False)
            test = base.state.test
            if not test.is_running and (test.outcome is None or now - base.changed_at > RESULT_LIFETIME):
                del self._bases[subject]

    def start_test(self, wanted: BaseState, repo: RepoId, agent: str) -> None:
        """Have a runner of ``agent`` test a base, unless the same test runs, or could be compared in each command.

        Any other is tried again, since the person may have fixed the machine. Its result stays known meanwhile.
        """
        test = BaseTest(wanted.test.profile, wanted.test.repository, wanted.test.branch)
        subject = _name_test(test.profile, test.repository)
        if (earlier := self._bases.get(subject)) and earlier.state.conditions == wanted.conditions:
            test = earlier.state.test
            if test.is_running or (test.can_be_compared and not test.unchecked_commands):
                return
        job = Job(
            kind=self.name,
            subject=subject,
            owners=(agent,),
            needs_owner=True,
            needs_grant=True,
            repos=frozenset([repo]),
            own_repos=frozenset([repo]),
            version=str(next(self._versions)),
            pause=POLL_INTERVAL,
        )
        state = replace(wanted, test=replace(test, is_running=True))
        self._bases[subject] = _KnownBase(state, job, self.calls.ports.now())

    def forget_test(self, profile: str, repository: str) -> None:
        self._bases.pop(_name_test(profile, repository), None)

    def repeat_problems(self, repository: str) -> None:
        """Replace the tests of ``repository`` that have a problem, since its commands have changed."""
        for base in [*self._bases.values()]:
            if base.state.test.repository == repository and base.state.test.has_problem:
                (repo,) = base.job.repos
                self.start_test(replace(base.state, conditions=""), repo, base.job.owners[0])

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        for base in self._bases.values():
            test = base.state.test
            if test.is_running or (test.has_problem and view.now - base.changed_at <= RESULT_LIFETIME):
                yield base.job

    async def build_input(self, caller: Caller, lease: Lease) -> BaseState | None:
        return base.state if (base := self._find_base(lease)) else None

    async def record_result(self, caller: Caller, lease: Lease, result: BaseTestResult) -> bool:
        if (base := self._find_base(lease)) is None:
            return False
        earlier = base.state.test
        if (reported := limit_size(result).base) is None:
            self.forget_test(earlier.profile, earlier.repository)
            return True
        test = replace(reported.test, profile=earlier.profile, repository=earlier.repository)
        base.state = replace(reported, test=test)
        base.changed_at = caller.ports.now()
        if not test.is_running and (test.outcome, test.has_problem) != (earlier.outcome, earlier.has_problem):
            self.tell(self.reported_causes.shorten(test) or summarize_base_test(test))
        return True

    def is_wanted(self, caller: Caller, lease: Lease) -> bool:
        return self._find_base(lease) is not None

    def _find_base(self, lease: Lease) -> _KnownBase | None:
        base = self._bases.get(lease.job.subject)
        return base if base and base.job == lease.job else None

    def _has_runner(self, base: _KnownBase) -> bool:
        return self._board.explain_wait(base.job) is None and not is_standing_back(self.calls.replica.state)


def _name_test(profile: str, repository: str) -> str:
    return f"the base branch of {repository} ({profile})"
