"""Says which job waits for whom. Only the leader's board is used.

Leases are in memory, and end with their leader, since every job is safe to repeat. The log has the results, and what
agents use. Silence is counted in checks, so that a laptop's sleep counts as one.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from itertools import count
from typing import Any

from msgspec import Struct

from bot.basics.backoff import compute_backoff
from bot.basics.record import Record, replace
from bot.basics.vocabulary import Duration, Instant, IssueId, Term
from bot.orchestrator.jobs.job import Job, JobView, Readiness, Taker
from bot.orchestrator.jobs.posted import PostedJob
from bot.orchestrator.jobs.rights import find_job_obstacle
from bot.record.draft import CrewFault
from bot.state.feature_tables.job_waits import JobObstacle
from bot.state.feature_tables.standing_back import is_standing_back

CHECK_INTERVAL = Duration(5_000)
MAX_SILENT_CHECKS = 12
"""After more checks than this without a report, a lease is lost. A posted job without a runner fails then too."""
MAX_ABSENT_CHECKS = 4
"""After more checks than this without a request for jobs, a runner no longer counts as connected."""
MAX_LOST_RUNNERS = 2
"""How often a posted job goes to another runner. It may be the job that kills them."""
MAX_FAULTS = 6
"""After this many tries in a row that end with a fault, a runner is no longer counted on for a job. It tries on."""
MIN_PAUSE = Duration(5_000)
MAX_PAUSE = Duration(300_000)

TakerKey = tuple[str, str, bool]


class Lease(Struct, eq=False):
    """The right of one runner to do ``job`` and to report its result."""

    token: str
    job: Job
    taker: Taker
    posted: PostedJob[Any] | None = None
    silent_checks: int = 0
    is_lost: bool = False
    """Whether its runner is gone. It stays on the board until its agent is charged."""
    activity: object = None
    """The ``Activity`` in its runner's last report, if that had one."""

    @property
    def item(self) -> IssueId:
        assert self.job.item, "asked only by the kinds whose jobs have one"
        return self.job.item


class _LastTry(Record):
    version: str
    repeats: int
    faults: int
    """How many tries in a row have ended with a fault."""
    ended_at: Instant


class _Connection(Struct):
    taker: Taker
    last_tries: dict[tuple[str, str], _LastTry]
    """They end with the connection, since a person who starts a runner again may have fixed what it lacked."""
    absent_checks: int = 0


class JobBoard:
    """The jobs of one replica, with their leases and the runners that ask for them."""

    def __init__(self) -> None:
        self.sources: Sequence[Callable[[JobView], Iterable[Job]]] = ()
        """The functions that list the jobs which follow from the state, in the order in which they are done."""
        self.on_change: Callable[[], None] = lambda: None
        """Wakes the worker that calls :meth:`check`."""
        self.on_lease_lost: Callable[[], None] = lambda: None
        """Wakes the worker that has the agent of a lost lease charged."""
        self.on_connect: Callable[[], None] = lambda: None
        """Is called when the first runner connects."""
        self.wake_runner: Callable[[], None] | None = None
        """Makes the runner in the bot's own process ask for jobs, if there is one."""
        self.collect_live_facts: Callable[[], object] = lambda: None
        """Returns what the service of the runners knows beyond the log. Workers call ``get_live_facts`` for it."""
        self.draft_checker: object = None
        """The service through which the preflight's worker has runners check their machines."""
        self.posted: list[PostedJob[Any]] = []
        self.leases: dict[str, Lease] = {}
        self.activity_count = 0
        """Grows whenever the activity of a lease changes."""
        self._term: Term | None = None
        self._subject_numbers = count(1)
        self._connections: dict[TakerKey, _Connection] = {}

    @property
    def takers(self) -> list[Taker]:
        """The profiles of the runners that are connected."""
        return [connection.taker for connection in self._connections.values()]

    @property
    def is_idle(self) -> bool:
        return not (self.posted or self.leases or self._connections)

    def enter_term(self, term: Term) -> None:
        """Forget the leases of an earlier term. Another leader may have given their jobs to other runners since."""
        if term != self._term:
            self._term = term
            self.leases.clear()

    def name_subject(self, kind: str) -> str:
        """Return a new subject for a posted job that is about no item."""
        return f"{kind} {next(self._subject_numbers)}"

    @contextmanager
    def post(self, posted: PostedJob[Any]) -> Iterator[None]:
        """Offer a job to runners. When the block ends, its runner is told to stop."""
        self.posted.append(posted)
        self.on_change()
        if self.wake_runner:
            self.wake_runner()
        try:
            yield
        finally:
            self.posted.remove(posted)

    def find_posted(self, job: Job) -> PostedJob[Any] | None:
        return next((posted for posted in self.posted if posted.job.key == job.key and not posted.failure), None)

    def list_jobs(self, view: JobView) -> list[Job]:
        """List all jobs that are not done, also those under a lease. A person waits for the posted ones."""
        for posted in self.posted:
            posted.job = replace(posted.job, requests=tuple(posted.list_requests(view.state)))
        jobs = [posted.job for posted in self.posted if not posted.failure]
        if not is_standing_back(view.state):
            jobs += (job for list_source in self.sources for job in list_source(view))
        keys = {job.key for job in jobs}
        for connection in self._connections.values():
            connection.last_tries = {key: last for key, last in connection.last_tries.items() if key in keys}
        return jobs

    def connect(self, taker: Taker) -> None:
        was_idle = self.is_idle
        is_first = not self._connections
        self._connections[taker.key] = _Connection(taker, self._get_last_tries(taker))
        if is_first:
            self.on_connect()
        if was_idle:
            self.on_change()

    def disconnect(self, taker: Taker) -> None:
        self._connections.pop(taker.key, None)

    def _get_last_tries(self, taker: Taker) -> dict[tuple[str, str], _LastTry]:
        connection = self._connections.get(taker.key)
        return connection.last_tries if connection else {}

    def _find_last_try(self, taker: Taker, job: Job) -> _LastTry | None:
        last = self._get_last_tries(taker).get(job.key)
        return last if last and (last.version == job.version or job.is_retry) else None

    def _find_obstacle(self, job: Job, taker: Taker) -> JobObstacle | None:
        return find_job_obstacle(job, taker) or (JobObstacle.FAULTS if self._keeps_failing(taker, job) else None)

    def _keeps_failing(self, taker: Taker, job: Job) -> bool:
        last = self._find_last_try(taker, job)
        return last is not None and job.pause is None and last.faults >= MAX_FAULTS

    def sort_by_last_try(self, jobs: Iterable[Job], takers: Sequence[Taker]) -> list[Job]:
        """Put the jobs that ``takers`` have tried last at the end, or those with short pauses would starve the rest."""

        def find_end_of_last_try(job: Job) -> int:
            return max((last.ended_at for taker in takers if (last := self._find_last_try(taker, job))), default=0)

        return sorted(jobs, key=find_end_of_last_try)

    def find_lease(self, subject: str) -> Lease | None:
        return next((lease for lease in self.leases.values() if lease.job.subject == subject), None)

    def explain_wait(self, job: Job) -> JobObstacle | None:
        """Return what the connected runner that comes closest lacks for ``job``, or None if one has it or may."""
        lease = self.find_lease(job.subject)
        if lease and not (lease.is_lost or self._keeps_failing(lease.taker, job)):
            return None
        obstacles = {self._find_obstacle(job, taker) for taker in self.takers}
        if None in obstacles:
            return None
        return next((obstacle for obstacle in reversed(JobObstacle) if obstacle in obstacles), JobObstacle.NO_RUNNER)

    def list_takers_lacking(self, job: Job, obstacle: JobObstacle | None) -> list[Taker]:
        """List the connected runners that are there for ``job``, but that ``obstacle`` keeps from it."""
        if obstacle in (None, JobObstacle.NO_RUNNER):
            return []
        return [taker for taker in self.takers if self._find_obstacle(job, taker) is obstacle]

    def is_turn_of(self, taker: Taker, job: Job, now: Instant) -> bool:
        """Return whether ``taker`` gets ``job`` now. An agent does one job of each kind at a time."""
        if find_job_obstacle(job, taker) or not _is_ready_for(job, taker) or self.find_lease(job.subject):
            return False
        if any((lease.job.kind, lease.taker.agent) == (job.kind, taker.agent) for lease in self.leases.values()):
            return False
        owners = (other for other in self.takers if other.agent in job.owners)
        if taker.agent not in job.owners and any(self._find_obstacle(job, owner) is None for owner in owners):
            return False
        if (last := self._find_last_try(taker, job)) is None:
            return True
        pause = job.pause or compute_backoff(MIN_PAUSE, last.repeats, MAX_PAUSE)
        return not 0 <= now - last.ended_at < pause

    def has_failed(self, taker: Taker, job: Job) -> bool:
        """Return whether ``taker`` has tried ``job`` in vain. A job with a fixed pause only waits for something."""
        return job.pause is None and self._find_last_try(taker, job) is not None

    def add_lease(self, lease: Lease) -> None:
        self.leases[lease.token] = lease
        self.on_change()

    def note_activity(self, lease: Lease, activity: object) -> None:
        self.activity_count += activity != lease.activity
        lease.activity = activity

    def remove_lease(self, lease: Lease) -> None:
        self.leases.pop(lease.token, None)

    def end_try(self, lease: Lease, now: Instant, *, has_fault: bool = False) -> None:
        """End ``lease`` for its runner. If the job is not done, that runner pauses before its next try."""
        self.remove_lease(lease)
        last_tries = self._get_last_tries(lease.taker)
        last = last_tries.get(lease.job.key)
        # A long wait with a fixed pause, as for a release, must not delay the try after a first failure.
        is_only_waiting = lease.job.pause is not None and not has_fault
        if last is None or last.version != lease.job.version or is_only_waiting:
            last_tries[lease.job.key] = _LastTry(lease.job.version, 0, int(has_fault), now)
        else:
            faults = last.faults + 1 if has_fault else 0
            last_tries[lease.job.key] = _LastTry(lease.job.version, last.repeats + 1, faults, now)

    def mark_lost(self, lease: Lease) -> None:
        """Take ``lease`` from a runner that is gone, so that its job goes to another."""
        if lease.is_lost:
            return
        lease.is_lost = True
        if posted := lease.posted:
            posted.lost_runners += 1
            if posted.lost_runners > MAX_LOST_RUNNERS:
                posted.end(CrewFault.AGENT_STOPPED)
        self.on_lease_lost()

    def check(self) -> None:
        """Count one more check, and give up the runners, leases and posted jobs that have been silent for too many."""
        for connection in [*self._connections.values()]:
            connection.absent_checks += 1
            if connection.absent_checks > MAX_ABSENT_CHECKS:
                self.disconnect(connection.taker)
        for lease in self.leases.values():
            lease.silent_checks += 1
            if lease.silent_checks > MAX_SILENT_CHECKS:
                self.mark_lost(lease)
        for posted in [*self.posted]:
            posted.checks += 1
            if posted.checks > 1:  # The first one may come at once.
                posted.job = replace(posted.job, readiness=Readiness.READY)
            obstacle = self.explain_wait(posted.job)
            is_waiting_for_person = obstacle is JobObstacle.NOT_ALLOWED and posted.waits_for_consent
            posted.idle_checks = posted.idle_checks + 1 if obstacle and not is_waiting_for_person else 0
            if posted.idle_checks > (MAX_SILENT_CHECKS if posted.waits_for_runner or self.wake_runner else 0):
                posted.end(CrewFault.AGENT_STOPPED if posted.agent else CrewFault.NO_RUNNER)


def _is_ready_for(job: Job, taker: Taker) -> bool:
    match job.readiness:
        case Readiness.BETTER_LATER:
            return not taker.stays
        case Readiness.RESERVED:
            return job.subject in taker.only
        case readiness:
            return readiness is Readiness.READY
