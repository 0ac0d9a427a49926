"""Tracks whether each repository is fresh: read again since the last start, sleep or outage, with its changes decided.

All code that hands out or publishes work asks here before it proposes anything. No rule does, so a replay
needs none of this.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Protocol

from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, InstallationId, Instant, RepoId, Term
from bot.log.port import Fence
from bot.orchestrator.runtime.github_contact import GitHubContact
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.scheduler import Scheduler
from bot.orchestrator.say.wording import format_minute
from bot.state.imports import get_import_progress
from bot.state.model import State

MAX_WAIT_FOR_POLLING = Duration(200_000)
"""How long roll-ups wait for polling, and how long a repository may fail before nobody waits for it any more."""
NOT_READ_REASON = "not read again yet"


class StalenessSummary(Record):
    """A summary of why ecos's state of some repositories may be out of date."""

    message: str
    """A sentence that says which repositories are stale, and why."""
    is_lasting: bool = False
    """Whether these repositories keep failing, so that nobody should wait for them."""


class LeaderReport(Record):
    """The report in which the leader of ``term`` tells the other members of a group which repositories are stale."""

    term: Term | None = None
    reasons: tuple[tuple[RepoId, str], ...] = ()
    """Each stale repository, with the reason."""
    lasting: tuple[RepoId, ...] = ()
    """The stale repositories that keep failing."""
    partly_imported: tuple[RepoId, ...] = ()
    """The repositories whose import is still open, but has read all that GitHub shows."""


class _ImportFailure(Record):
    """Records that the import of a repository is failing, since when, and why."""

    began: Index
    """The index of the log entry that started the import."""
    since: Instant
    why: str


class FreshnessContext(Protocol):
    """The parts of the replica's ``WorkerContext`` that ``FreshnessTracker`` needs."""

    state: State
    active_since: Instant
    fence: Fence | None
    has_surveyed: bool
    contact: GitHubContact
    limits: ReplicaLimits
    scheduler: Scheduler
    on_caught_up: Callable[[], None]

    @property
    def now(self) -> Instant: ...

    def notify_watchers(self) -> None: ...

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant: ...


class FreshnessTracker:
    """Tells whether the state of a repository is up to date with GitHub, and if not, why.

    The poller reports here what it has read. With webhooks, the worker that fetches the missed webhooks does.
    """

    def __init__(self, context: FreshnessContext, machine_clock: Callable[[], Instant]) -> None:
        self.listeners: list[Callable[[], None]] = []
        """The callbacks to call when a repository may have become fresh."""
        self.listing_failure: str | None = None
        """Why the missed webhooks cannot be listed, or None."""
        self.is_exempt = False
        """Whether this replica neither reads nor hands out work, like one that only decides in a PBFT group."""
        self._leader_report = LeaderReport()
        self._partly_imported: dict[RepoId, Index] = {}
        self._import_failures: dict[RepoId, _ImportFailure] = {}
        self._context = context
        self._machine_clock = machine_clock
        self._machine_clock_offset: int | None = None
        self._resumed_at = Instant(0)
        self._has_ended_polling_wait = False
        self._reset_progress(Instant(0))

    @property
    def since(self) -> Instant:
        """The time at which the last start, sleep or outage ended.

        Reading this property also detects a sleep that no worker has noticed yet.
        """
        self._detect_sleep()
        if self._context.active_since != self._resumed_at:
            self._resumed_at = self._context.active_since
            self._reset_progress(self._resumed_at)
        return self._since

    def explain_staleness(self, repo: RepoId) -> str | None:
        """Return why the state of ``repo`` may be out of date, or None if it is fresh."""
        context = self._context
        contact = self._context.contact
        if self.is_exempt or not can_repo_change(repo, context.state):
            return None
        if self._is_waiting_for_import(repo):
            failure = self._find_import_failure(repo)
            return f"being imported: {failure.why}" if failure else "being imported"
        if context.fence is None:
            is_current = self._leader_report.term == context.state.term
            return dict(self._leader_report.reasons).get(repo) if is_current else NOT_READ_REASON
        if contact.is_offline:
            return self._explain_rate_limit(repo) or contact.outage_reason
        if contact.is_polling_only and repo in contact.poll_failures:
            return contact.poll_failures[repo]
        if not self.is_read(repo) or contact.is_paused():
            return self._explain_rate_limit(repo) or self.listing_failure or NOT_READ_REASON
        return "its changes are being processed" if repo in self._undecided_causes else None

    def find_staleness(
        self, repos: Iterable[RepoId], visible: Collection[RepoId] | None = None
    ) -> StalenessSummary | None:
        """Summarize why any of ``repos`` may be out of date, or return None if all are fresh.

        The message names only repositories that are in ``visible``, if that is given.
        """
        state = self._context.state
        reasons = {repo: reason for repo in repos if (reason := self.explain_staleness(repo))}
        if not reasons:
            is_leading = self._context.fence is not None and not self.is_exempt
            is_unknown = is_leading and not (state.repositories or self._context.has_surveyed)
            return StalenessSummary("ecos has not listed the repositories yet.") if is_unknown else None
        is_lasting = all(map(self._is_failing_persistently, reasons))
        visible_stale = [repo for repo in reasons if visible is None or repo in visible]
        if not visible_stale:
            return StalenessSummary("ecos has not caught up with GitHub.", is_lasting)
        first = min(visible_stale, key=lambda repo: (repo not in self._context.contact.poll_failures, repo))
        name = state.repositories[first].snapshot.name
        others_note = f" and {len(visible_stale) - 1} more" if visible_stale[1:] else ""
        return StalenessSummary(f"ecos has not caught up with {name} ({reasons[first]}){others_note}.", is_lasting)

    def is_unreadable(self, repo: RepoId) -> bool:
        """Return whether the import of ``repo`` fails, or its polls have failed for long, while GitHub is up."""
        has_failed_import = self._is_waiting_for_import(repo) and self._find_import_failure(repo) is not None
        return (has_failed_import and not self._context.contact.is_offline) or self._is_failing_persistently(repo)

    def find_end_of_polling_wait(self) -> Instant | None:
        """Return the latest time until which roll-ups, labels and checks wait for polling, or None if they
        need not wait.

        They wait for all repositories, since each of them may show any repository.
        """
        context = self._context
        end = Instant(self.since + MAX_WAIT_FOR_POLLING)
        if not context.contact.is_polling_only or self._has_ended_polling_wait or context.now >= end:
            return None
        self._has_ended_polling_wait = all(
            repo in context.contact.poll_failures or (repo in self._read_repos and repo not in self._undecided_causes)
            for repo in context.state.repositories
            if can_repo_change(repo, context.state)
        )
        return None if self._has_ended_polling_wait else end

    def is_read(self, repo: RepoId | None) -> bool:
        """Return whether the log has what changed in ``repo`` before :attr:`since`. None stands for all
        repositories.
        """
        _ = self.since  # forgets what was read before a sleep
        return repo in self._read_repos or None in self._read_repos

    def mark_all_stale(self) -> None:
        """Mark all repositories as not read yet, because polling continues after a pause."""
        _ = self.since
        self._reset_progress(self._context.now)

    def note_read(self, repo: RepoId | None, began: Instant) -> None:
        """Record that the log has all that changed in ``repo`` before ``began``. None stands for all repositories."""
        if began < self.since or self.is_read(repo):
            return
        self._read_repos.add(repo)
        state = self._context.state
        read_repos = state.repositories if repo is None else (repo,)
        changing = {candidate for candidate in read_repos if can_repo_change(candidate, state)}
        for cause, waiting in state.waiting_causes.items():
            if waiting.repo is not None and waiting.repo in changing:
                self._undecided_causes[waiting.repo].append(cause)
        self.drop_decided_causes()
        self.notify_listeners()

    def note_unlisted(self, repo: RepoId) -> None:
        """Note that GitHub does not list ``repo``. If it returns, it is stale until it is read again."""
        self._read_repos.discard(repo)

    def note_partly_imported(self, repo: RepoId, began: Index) -> None:
        """Record that the import of ``repo`` has read all that GitHub shows.

        The import stays open for the other lists, but no work waits for it.
        """
        self._partly_imported[repo] = began
        self.notify_listeners()

    def note_import_failed(self, repo: RepoId, began: Index, reason: str) -> None:
        earlier = self._find_import_failure(repo)
        since = earlier.since if earlier else self._context.now
        self._import_failures[repo] = _ImportFailure(began, since, reason)

    def drop_decided_causes(self) -> None:
        """Stop waiting for the causes that are decided or parked by now, and announce each repository that
        has none left.
        """
        waiting = self._context.state.waiting_causes
        for repo, causes in [*self._undecided_causes.items()]:
            while causes and (causes[-1] not in waiting or waiting[causes[-1]].parked is not None):
                causes.pop()
            if not causes:
                del self._undecided_causes[repo]
                self.notify_listeners()

    def build_leader_report(self) -> LeaderReport:
        state = self._context.state
        reasons = tuple((repo, reason) for repo in state.repositories if (reason := self.explain_staleness(repo)))
        lasting = tuple(repo for repo, _ in reasons if self._is_failing_persistently(repo))
        partly_imported = tuple(repo for repo in state.imports if not self._is_waiting_for_import(repo))
        return LeaderReport(state.term, reasons, lasting, partly_imported)

    def receive_leader_report(self, report: LeaderReport) -> None:
        if report != self._leader_report:
            self._leader_report = report
            self.notify_listeners()

    def notify_listeners(self) -> None:
        """Tell everything that waits for a fresh repository to check again."""
        self._context.on_caught_up()
        for listener in self.listeners:
            listener()

    def _explain_rate_limit(self, repo: RepoId) -> str | None:
        """Return a phrase that says until when a rate limit delays the reading of ``repo``, or None if none does.

        A limit on the listing of repositories, which comes before the reading, counts too.
        """
        context = self._context
        installation = context.state.repositories[repo].installation
        end = max(context.find_end_of_limit(installation), context.find_end_of_limit(None))
        if end <= context.now:
            return None
        return f"GitHub's rate limit lets ecos read again at {format_minute(end)}"

    def _reset_progress(self, since: Instant) -> None:
        """Forget which repositories were read, so that each must be read again after ``since``."""
        self._since = since
        self._read_repos: set[RepoId | None] = set()
        self._undecided_causes = defaultdict[RepoId, list[str]](list)
        self._has_ended_polling_wait = False

    def _detect_sleep(self) -> None:
        """Detect that the machine has slept, and if so, move the context's ``active_since`` to now.

        Reading the context's time detects most sleeps. If ecos's own clock stood still, only the machine's
        clock has jumped.
        """
        context = self._context
        now = context.now
        previous_offset = self._machine_clock_offset
        self._machine_clock_offset = self._machine_clock() - now
        sleep_threshold = context.limits.asleep
        if (
            sleep_threshold
            and previous_offset is not None
            and self._machine_clock_offset - max(previous_offset, 0) > sleep_threshold
        ):
            context.active_since = now
            context.scheduler.call_soon(context.notify_watchers)

    def _is_waiting_for_import(self, repo: RepoId) -> bool:
        began = self._context.state.imports.get(repo)
        if began is None:
            return False
        if self._context.fence is None:
            return repo not in self._leader_report.partly_imported
        return self._partly_imported.get(repo) != began

    def _find_import_failure(self, repo: RepoId) -> _ImportFailure | None:
        """Return the failure of the present import of ``repo``, unless the import has read a page since."""
        state = self._context.state
        failure = self._import_failures.get(repo)
        if failure is None or failure.began != state.imports.get(repo):
            return None
        import_progress = get_import_progress(state, repo)
        return None if import_progress is not None and import_progress.at > failure.since else failure

    def _is_failing_persistently(self, repo: RepoId) -> bool:
        """Return whether polling or importing ``repo`` has failed for so long that nobody should wait for it."""
        contact = self._context.contact
        if self._context.fence is None:
            return repo in self._leader_report.lasting
        if contact.is_offline:
            return False
        if self._is_waiting_for_import(repo) and (failure := self._find_import_failure(repo)):
            return self._context.now >= max(self.since, failure.since) + MAX_WAIT_FOR_POLLING
        if not contact.is_polling_only or repo not in contact.poll_failures:
            return False
        last_read = contact.get_poll_times().get(repo, Instant(0))
        return self._context.now >= max(self.since, last_read) + MAX_WAIT_FOR_POLLING


def can_repo_change(repo: RepoId, state: State) -> bool:
    """Return whether ``repo`` is served, and neither cut off nor archived. Only such repositories are read again."""
    repository = state.repositories.get(repo)
    if repository is None or repository.installation is None:
        return False
    return not (state.is_inaccessible(repository) or repository.snapshot.archived)
