"""Schedules imports: one repository at a time in each installation, with lower priority than webhooks.

The items of all repositories are listed before any text is read. The next entry is proposed when the last one is
decided, so a person's command waits for at most one page of each installation.
"""

from collections.abc import Callable, Iterable, Iterator

from msgspec import Struct, field

from bot.basics.backoff import compute_backoff
from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Duration, Index, InstallationId, Instant, RepoId
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.import_pages import Importer, ListProgress
from bot.orchestrator.sync.repository_import import IMPORT_CAUSE_PREFIX, ImportTask, RepositoryImport
from bot.record.inbound import Inbound, InstallationChanged, ItemDeleted, ItemTransferred, RepositorySnapshot
from bot.state.backlog import format_import_name
from bot.state.imports import ITEM_LIST_NAME
from bot.state.reachability import find_unreachable_repos, is_cause_out_of_reach
from bot.state.visibility import may_readers_know

MAX_UNDECIDED_CAUSES = 8
"""An import pauses while more than this many other causes are undecided."""
MAX_FAILURES_WITH_PRIORITY = 3
"""An import that has failed more often than this is scheduled after all others."""
NEVER = Instant(2**53)
REFUSED_LIST_TIMEOUT_MS = Duration(10_000)
"""Once GitHub has refused a list for this long, imports continue without it.

They wait at first because GitHub may not show all of a new repository at once.
"""
STALL_TIMEOUT_MS = Duration(60_000)
"""Once an import has made no progress for this long, nothing waits for its end."""


class _ImportCancelled(Exception):
    """Raised to stop an import whose repository was removed, is out of reach, or was added again."""


class _ImportProgress(Struct):
    """The progress of an import, which is kept from one try to the next."""

    lists: ListProgress = field(default_factory=ListProgress)
    failures: int = 0
    ends: int = 0
    """How often the import has ended with some lists missing."""
    again: Instant = Instant(0)
    """The earliest time of the next try."""


class _RunningImport:
    """One try of an import on a server. It implements ``ImportPacing``, and pauses while webhooks are waiting."""

    def __init__(
        self,
        worker: ImportWorker,
        around: GatherDependencies,
        installation: InstallationId,
        repo: RepoId,
        progress: _ImportProgress,
    ) -> None:
        context = worker.context
        self._worker = worker
        self._context = context
        self._installation = installation
        self.progress = progress
        since = context.state.imports[repo]
        changed = context.state.import_changes_since.get(repo)
        self.repo_import = RepositoryImport(
            repo=repo, since=since, changed=changed, context=context, around=around, way=self
        )
        self._importer = Importer(self.repo_import, progress.lists)
        self.load_changed = WakeSignal(context.scheduler)
        """Wakes a paused import. It is set when the number of undecided causes drops."""
        self.last_progress_at = context.now

    async def run(self) -> bool:
        """List the items or, if they are listed already, import the rest. Return whether the import reached its end."""
        importer = self._importer
        lists = self.progress.lists
        try:
            await self.yield_to_other_work()
            if ITEM_LIST_NAME not in lists.read:
                await importer.list_items()
                if ITEM_LIST_NAME in lists.read and self.repo_import.changed is None:
                    return False
            await importer.resolve_links()
            await importer.finish_import()
        except _ImportCancelled:
            return False  # It goes on if its repository was only out of reach.
        finally:
            self.repo_import.around.rights.pop(self.repo_import.repo, None)
        return True

    async def send(self, call: Call) -> Outcome:
        outcome = await self._context.send(call, background=True)
        await self.yield_to_other_work()
        return outcome

    async def run_import_tasks(self, *tasks: ImportTask) -> None:
        """Run ``tasks`` one after another, since GitHub asks Apps not to send concurrent requests."""
        for task in tasks:
            await task()

    async def prefetch_named_repositories(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Do nothing, since the survey has already found all repositories that ``texts`` may name."""

    def should_skip_refused_list(self, what: str) -> bool:
        return self._worker.note_refused_list(self.repo_import.repo, what)

    async def yield_to_other_work(self) -> None:
        while self._is_still_needed() and not self._worker.is_load_low():
            await self.load_changed.wait()
        if not self._is_still_needed():
            raise _ImportCancelled
        self.last_progress_at = self._context.now

    def _is_still_needed(self) -> bool:
        """Return whether the repository is still reachable through this installation, and no newer import of
        it has begun.
        """
        state = self._context.state
        repo = self.repo_import.repo
        repository = state.repositories.get(repo)
        is_same_installation = repository is not None and repository.installation == self._installation
        return (
            is_same_installation
            and not state.is_out_of_reach(repo)
            and state.imports.get(repo) == self.repo_import.since
        )


class ImportWorker:
    """Runs the pending imports, one at a time for each installation."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        self.context = context
        self.on_progress: Callable[[], None] = lambda: None
        """A callback that is called when an import ends or makes progress."""
        self._around = around
        self._running_imports: dict[InstallationId, _RunningImport] = {}
        self._undecided_causes: set[str] = set()
        for cause in context.state.waiting_causes:
            self.track_cause(cause)
        self._active_installations: set[InstallationId] = set()
        self._sleepers: dict[InstallationId, WakeSignal] = {}
        """For each installation whose import keeps failing, the signal that ends its wait for the next try."""
        self._progress: dict[tuple[RepoId, Index], _ImportProgress] = {}
        self._first_refused_at: dict[str, Instant] = {}
        self._missing_list_notices: set[str] = set()
        self._wake_up = context.watch_state(lambda state: state.imports)
        context.watch_state(lambda state: state.repositories, self._wake_up)

    async def run(self) -> None:
        """Start a task for each installation that has pending imports, whenever the state changes or a retry is due."""
        while True:
            self._report_refused_lists()
            if find_unreachable_repos(self.context.state):
                for cause in sorted(self._undecided_causes):
                    self.track_cause(cause)
            for installation in sorted({*map(self._get_installation, self.context.state.imports)}):
                if installation not in self._active_installations:
                    self._active_installations.add(installation)
                    # Register the first import at once, since updates on GitHub must wait for it.
                    first_import = self._register_next_import(installation)
                    self.context.scheduler.start(self._run_installation_imports(installation, first_import))
                elif installation in self._sleepers and self._has_untried_import(installation):
                    self._sleepers[installation].set()
            retry_times = (progress.again for progress in self._progress.values())
            future_retry_times = (retry_at for retry_at in retry_times if self.context.now < retry_at < NEVER)
            await self._wake_up.wait(min(future_retry_times, default=None))

    async def _run_installation_imports(self, installation: InstallationId, current: _RunningImport | None) -> None:
        """Import the pending repositories of ``installation`` one after another, beginning with ``current``."""
        freshness = self.context.freshness
        while current is not None:
            repo = current.repo_import.repo
            start_index = current.repo_import.since
            try:
                has_ended = await current.run()
            except Outage as outage:
                del self._running_imports[installation]
                freshness.note_import_failed(repo, start_index, str(outage))
                await self._back_off(installation, repo, current.progress, str(outage))
            except Exception as error:  # noqa: BLE001 whatever it is, the other imports go on
                del self._running_imports[installation]
                park_failed_work(self.context, error, "importing", repo=repo)
                freshness.note_import_failed(repo, start_index, "a bug in ecos, see `ecos parked`")
                current.progress.again = NEVER
            else:
                del self._running_imports[installation]
                if has_ended:
                    self._schedule_retry_if_incomplete(repo, current.progress)
                if has_ended and current.progress.lists.unread:
                    freshness.note_partly_imported(repo, start_index)
            current = self._register_next_import(installation)
            self._notify_progress()
        self._active_installations.remove(installation)

    def _register_next_import(self, installation: InstallationId) -> _RunningImport | None:
        """Choose the next import of ``installation``, register it as running, and return it; None if none is due.

        Repositories whose items are not listed yet go first, unless they keep failing.
        """
        fresh_progress = _ImportProgress()
        candidates = (
            (
                earlier.failures > MAX_FAILURES_WITH_PRIORITY,
                ITEM_LIST_NAME in earlier.lists.read,
                earlier.failures,
                repo,
                since,
            )
            for repo, since in self.context.state.imports.items()
            if self._get_installation(repo) == installation
            and not self.context.state.is_out_of_reach(repo)
            and (earlier := self._progress.get((repo, since), fresh_progress)).again <= self.context.now
        )
        first = min(candidates, default=None)
        if first is None:
            return None
        *_, repo, since = first
        progress = self._progress.setdefault((repo, since), fresh_progress)
        running_import = self._running_imports[installation] = _RunningImport(
            self, self._around, installation, repo, progress
        )
        return running_import

    def _schedule_retry_if_incomplete(self, repo: RepoId, progress: _ImportProgress) -> None:
        """Schedule another try of an import that ended with lists missing.

        A later try may succeed, since a server may be updated or a permission granted.
        """
        now = self.context.now
        unread = progress.lists.unread
        progress.again = NEVER
        if unread:
            pause = compute_backoff(self.context.limits.suspended, progress.ends, DAY)
            progress.ends += 1
            progress.again = Instant(now + pause)
            reason = f"not complete: {'; '.join(unread.values())}"
            self.context.delays.record_delay(format_import_name(repo), reason, progress.again, now, planned=True)
            self._report_refused_lists()
            self._wake_up.set()

    def _report_refused_lists(self) -> None:
        """Report each list once per account while GitHub refuses it for some of the account's repositories."""
        imports = self.context.state.imports
        self._progress = {
            (repo, since): progress for (repo, since), progress in self._progress.items() if imports.get(repo) == since
        }
        unread = {
            self._format_notice_name(repo, list_name): reason
            for (repo, _), progress in self._progress.items()
            for list_name, reason in progress.lists.unread.items()
        }
        for notice_name in self._missing_list_notices | unread.keys():
            self.context.notices.record_availability(notice_name, unread.get(notice_name))
        self._missing_list_notices = {*unread}

    def note_refused_list(self, repo: RepoId, list_name: str) -> bool:
        """Note that GitHub refused a list, and return whether the import should go on without it.

        It should once the list is reported as missing, or has been refused for
        :data:`REFUSED_LIST_TIMEOUT_MS`.
        """
        notice_name = self._format_notice_name(repo, list_name)
        now = self.context.now
        return (
            notice_name in self._missing_list_notices
            or now >= self._first_refused_at.setdefault(notice_name, now) + REFUSED_LIST_TIMEOUT_MS
        )

    def _format_notice_name(self, repo: RepoId, list_name: str) -> str:
        """Return the name under which a refused list appears in notices."""
        return f"import of {list_name} for {self.context.state.repositories[repo].snapshot.name.owner}"

    async def _back_off(
        self, installation: InstallationId, repo: RepoId, progress: _ImportProgress, reason: str
    ) -> None:
        """Record that the import of ``repo`` is delayed by an outage, and sleep until its retry or a new import."""
        self._notify_progress()
        name = f"import of {self.context.state.repositories[repo].snapshot.name}"
        retry_at = self.context.postpone_work(format_import_name(repo), reason, progress.failures, name)
        progress.failures += 1
        if progress.failures <= MAX_FAILURES_WITH_PRIORITY:
            await self.context.wait_for_retry(retry_at)
        elif not self._has_untried_import(installation):
            self._sleepers[installation] = WakeSignal(self.context.scheduler)
            await self.context.contact.wait_or_reconnect(self._sleepers[installation], retry_at)
            del self._sleepers[installation]

    def _has_untried_import(self, installation: InstallationId) -> bool:
        state = self.context.state
        untried = (repo for repo, since in state.imports.items() if (repo, since) not in self._progress)
        return any(self._get_installation(repo) == installation and not state.is_out_of_reach(repo) for repo in untried)

    def _notify_progress(self) -> None:
        """Wake the paused imports, and call ``on_progress``."""
        for running_import in self._running_imports.values():
            running_import.load_changed.set()
        self.on_progress()

    def _get_installation(self, repo: RepoId) -> InstallationId:
        installation = self.context.state.repositories[repo].installation
        assert installation is not None, "only what is installed is imported"
        return installation

    def on_inbound_received(self, inbound: Inbound) -> None:
        """Remember the items that are deleted or transferred during an import, so that a list does not bring them back.

        After a change of an installation, which may grant permissions, incomplete imports are tried again.
        """
        if isinstance(inbound, InstallationChanged):
            self._first_refused_at.clear()
            for progress in self._progress.values():
                if progress.again != NEVER:
                    progress.ends = 0
                    progress.again = Instant(0)
            self._wake_up.set()
        if isinstance(inbound, (ItemDeleted, ItemTransferred)):
            for running_import in self._running_imports.values():
                if running_import.repo_import.repo == inbound.item.repo:
                    running_import.repo_import.gone.add(inbound.item)

    def track_cause(self, cause: str) -> None:
        """Update the set of undecided causes after a log entry for ``cause``.

        The entry may say that the cause was received, decided, superseded, parked or retried.
        """
        waiting = self.context.state.waiting_causes.get(cause)
        was_load_low = self.is_load_low()
        is_open = waiting and waiting.parked is None and not is_cause_out_of_reach(waiting, self.context.state)
        if is_open and not cause.startswith(IMPORT_CAUSE_PREFIX):
            self._undecided_causes.add(cause)
        else:
            self._undecided_causes.discard(cause)
        if self._running_imports and was_load_low is not self.is_load_low():
            self._notify_progress()

    def is_load_low(self) -> bool:
        """Return whether so few other causes are undecided that imports may continue. Webhooks have priority."""
        return len(self._undecided_causes) <= MAX_UNDECIDED_CAUSES

    def should_delay_refresh(self, repo: RepoId) -> bool:
        """Return whether a running import may change what ``repo`` shows, so that its refreshes should wait
        for the end.

        Once ``repo`` itself is imported, it does not wait for imports of repositories that are hidden from
        its readers.
        """
        state = self.context.state
        repository = state.repositories.get(repo)
        installation = repository.installation if repository is not None else None
        running_import = self._running_imports.get(installation) if installation is not None else None
        return (
            running_import is not None
            and self.is_load_low()
            and self.context.now < running_import.last_progress_at + STALL_TIMEOUT_MS
            and (repo in state.imports or may_readers_know(state, running_import.repo_import.repo, repo))
        )

    def list_stall_deadlines(self) -> Iterator[Instant]:
        """Return the future times at which each running import counts as stalled, unless it makes progress before."""
        deadlines = (
            Instant(running_import.last_progress_at + STALL_TIMEOUT_MS)
            for running_import in self._running_imports.values()
        )
        return (deadline for deadline in deadlines if deadline > self.context.now)
