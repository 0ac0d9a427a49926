"""Schedules imports: one repository at a time in each installation, with lower priority than webhooks.

The items of all repositories are listed before any text is read. The next entry is proposed when the last one is
decided, so a person's command waits for at most one page of each installation.
"""

from collections.abc import Callable, Iterable, Iterator

from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park
from bot.orchestrator.runtime.limits import MOST_DOUBLINGS
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.import_pages import Importer, Lists
from bot.orchestrator.sync.import_piece import IMPORTED, Import, Job
from bot.record.inbound import (
    Inbound,
    InstallationChanged,
    ItemDeleted,
    ItemTransferred,
    RepositorySnapshot,
)
from bot.state.backlog import format_import_name
from bot.state.imports import ITEM_LIST_NAME
from bot.state.reach import find_unreachable_repos, is_cause_out_of_reach
from bot.state.visibility import may_readers_know
from bot.vocabulary import DAY, Duration, Index, InstallationId, Instant, RepoId

FEW = 8
"""An import pauses while more than this many other causes are undecided."""
RETRIES = 3
NEVER = Instant(2**53)
TIMEOUT = Duration(10_000)
"""After this time, imports continue without a refused list. GitHub may not show all of a new repository at once."""
STALLED = Duration(60_000)
"""Once an import has made no progress for this long, nothing waits for its end."""


class _Unwanted(Exception):
    """The repository was removed, or added again."""


@dataclass(slots=True)
class _Progress:
    """The progress of an import between two tries.

    ``ends``: how often it ended with some lists missing. ``again``: when to retry.
    """

    lists: Lists = field(default_factory=Lists)
    failures: int = 0
    ends: int = 0
    again: Instant = Instant(0)


class _Work:
    """One running import. ``moved``: the time of its last progress. ``calm`` is set when the load drops."""

    def __init__(
        self,
        importing: "ImportWorker",
        around: GatherDependencies,
        installation: InstallationId,
        repo: RepoId,
        progress: _Progress,
    ) -> None:
        context = importing.context
        self._importing = importing
        self._context = context
        self._installation = installation
        self.progress = progress
        since = context.state.imports[repo]
        changed = context.state.changed.get(repo)
        self.of = Import(
            repo=repo, since=since, changed=changed, context=context, around=around, way=self
        )
        self._importer = Importer(self.of, progress.lists)
        self.calm = Signal(context.scheduler)
        self.moved = context.now

    async def run(self) -> bool:
        """List the items, or do the rest if they are listed. Returns whether it came to its end."""
        importer = self._importer
        lists = self.progress.lists
        try:
            await self.turn()
            if ITEM_LIST_NAME not in lists.read:
                await importer.list_items()
                if ITEM_LIST_NAME in lists.read and self.of.changed is None:
                    return False
            await importer.resolve()
            await importer.end()
        except _Unwanted:
            return False  # It goes on if its repository was only out of reach.
        finally:
            self.of.around.rights.pop(self.of.repo, None)
        return True

    async def send(self, call: Call) -> Outcome:
        outcome = await self._context.send(call, background=True)
        await self.turn()
        return outcome

    async def run_all(self, *jobs: Job) -> None:
        """One after another, as GitHub asks of Apps."""
        for job in jobs:
            await job()

    async def prepare(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Nothing to do: the survey has found all repositories that ``texts`` may name."""

    def believes(self, what: str) -> bool:
        return self._importing.refused(self.of.repo, what)

    async def turn(self) -> None:
        while self._is_wanted() and not self._importing.is_calm():
            await self.calm.wait()
        if not self._is_wanted():
            raise _Unwanted
        self.moved = self._context.now

    def _is_wanted(self) -> bool:
        state = self._context.state
        repo = self.of.repo
        known = state.repositories.get(repo)
        mine = known is not None and known.installation == self._installation
        return mine and not state.is_out_of_reach(repo) and state.imports.get(repo) == self.of.since


class ImportWorker:
    """The imports in progress, one for each installation. ``moved`` is called when one ends or makes progress."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        self.context = context
        self.moved: Callable[[], None] = lambda: None
        self._around = around
        self._works: dict[InstallationId, _Work] = {}
        self._undecided: set[str] = set()
        for cause in context.state.waiting:
            self.noted(cause)
        self._homes: set[InstallationId] = set()
        self._progress: dict[tuple[RepoId, Index], _Progress] = {}
        self._refused: dict[str, Instant] = {}
        self._missing: set[str] = set()
        self._wanted = context.watch(lambda state: state.imports)
        context.watch(lambda state: state.repositories, self._wanted)

    async def run(self) -> None:
        while True:
            self._name_missing()
            if find_unreachable_repos(self.context.state):
                for cause in sorted(self._undecided):
                    self.noted(cause)
            for installation in sorted({*map(self._home, self.context.state.imports)}):
                if installation not in self._homes:
                    self._homes.add(installation)
                    # Register the first import at once, since updates on GitHub must wait for it.
                    first = self._next(installation)
                    self.context.scheduler.start(self._import_all(installation, first))
            times = (one.again for one in self._progress.values())
            later = (at for at in times if self.context.now < at < NEVER)
            await self._wanted.wait(min(later, default=None))

    async def _import_all(self, installation: InstallationId, work: _Work | None) -> None:
        """Import one repository after another."""
        freshness = self.context.freshness
        while work is not None:
            repo = work.of.repo
            began = work.of.since
            try:
                ended = await work.run()
            except Outage as outage:
                del self._works[installation]
                freshness.note_import_failed(repo, began, str(outage))
                await self._pause(repo, work.progress, str(outage))
            except Exception as error:  # noqa: BLE001 whatever it is, the other imports go on
                del self._works[installation]
                park(self.context, error, "importing", repo=repo)
                freshness.note_import_failed(repo, began, "a bug in ecos, see `ecos parked`")
                work.progress.again = NEVER
            else:
                del self._works[installation]
                if ended:
                    self._ended(repo, work.progress)
                if ended and work.progress.lists.unread:
                    freshness.note_partly_imported(repo, began)
            work = self._next(installation)
            self._moved()
        self._homes.remove(installation)

    def _next(self, installation: InstallationId) -> _Work | None:
        """The next import. Repositories whose items are not listed yet go first, unless they keep failing."""
        new = _Progress()
        todo = (
            (
                known.failures > RETRIES,
                ITEM_LIST_NAME in known.lists.read,
                known.failures,
                repo,
                since,
            )
            for repo, since in self.context.state.imports.items()
            if self._home(repo) == installation
            and not self.context.state.is_out_of_reach(repo)
            and (known := self._progress.get((repo, since), new)).again <= self.context.now
        )
        first = min(todo, default=None)
        if first is None:
            return None
        *_, repo, since = first
        progress = self._progress.setdefault((repo, since), new)
        work = self._works[installation] = _Work(self, self._around, installation, repo, progress)
        return work

    def _ended(self, repo: RepoId, progress: _Progress) -> None:
        """Try an incomplete import again later: a server may be updated, or a permission granted."""
        now = self.context.now
        unread = progress.lists.unread
        progress.again = NEVER
        if unread:
            pause = min(self.context.limits.suspended << min(progress.ends, MOST_DOUBLINGS), DAY)
            progress.ends += 1
            progress.again = Instant(now + pause)
            why = f"not complete: {'; '.join(unread.values())}"
            self.context.delays.note(
                format_import_name(repo), why, progress.again, now, planned=True
            )
            self._name_missing()
            self._wanted.set()

    def _name_missing(self) -> None:
        """Report each list once per account while GitHub refuses it for some of the account's repositories."""
        imports = self.context.state.imports
        self._progress = {
            (repo, since): one
            for (repo, since), one in self._progress.items()
            if imports.get(repo) == since
        }
        unread = {
            self._name(repo, what): why
            for (repo, _), one in self._progress.items()
            for what, why in one.lists.unread.items()
        }
        for name in self._missing | unread.keys():
            self.context.notices.note(name, unread.get(name))
        self._missing = {*unread}

    def refused(self, repo: RepoId, what: str) -> bool:
        """Note that GitHub refused a list. Returns whether to go on without it, as after :data:`TIMEOUT`."""
        name = self._name(repo, what)
        now = self.context.now
        return name in self._missing or now >= self._refused.setdefault(name, now) + TIMEOUT

    def _name(self, repo: RepoId, what: str) -> str:
        """What a list is called in notices."""
        return f"import of {what} for {self.context.state.repositories[repo].snapshot.name.owner}"

    async def _pause(self, repo: RepoId, progress: _Progress, reason: str) -> None:
        self._moved()
        name = f"import of {self.context.state.repositories[repo].snapshot.name}"
        again = self.context.put_off(format_import_name(repo), reason, progress.failures, name)
        progress.failures += 1
        await self.context.rest(again)

    def _moved(self) -> None:
        for work in self._works.values():
            work.calm.set()
        self.moved()

    def _home(self, repo: RepoId) -> InstallationId:
        installation = self.context.state.repositories[repo].installation
        assert installation is not None, "only what is installed is imported"
        return installation

    def received(self, inbound: Inbound) -> None:
        """Remember what is deleted or transferred while it is listed, so that the list does not bring it back.

        After a change of an installation, which may grant permissions, incomplete imports are tried again.
        """
        if isinstance(inbound, InstallationChanged):
            self._refused.clear()
            for one in self._progress.values():
                if one.again != NEVER:
                    one.ends = 0
                    one.again = Instant(0)
            self._wanted.set()
        if isinstance(inbound, (ItemDeleted, ItemTransferred)):
            for work in self._works.values():
                if work.of.repo == inbound.item.repo:
                    work.of.gone.add(inbound.item)

    def noted(self, cause: str) -> None:
        """The log has an entry for ``cause``: it was received, decided, superseded, parked or retried."""
        waiting = self.context.state.waiting.get(cause)
        calm = self.is_calm()
        is_open = (
            waiting
            and waiting.parked is None
            and not is_cause_out_of_reach(waiting, self.context.state)
        )
        if is_open and not cause.startswith(IMPORTED):
            self._undecided.add(cause)
        else:
            self._undecided.discard(cause)
        if self._works and calm is not self.is_calm():
            self._moved()

    def is_calm(self) -> bool:
        """Whether few other causes are undecided. Webhooks go first."""
        return len(self._undecided) <= FEW

    def busy(self, repo: RepoId) -> bool:
        """Whether a running import may change what ``repo`` shows, so that its refreshes should wait for the end.

        Once ``repo`` itself is imported, it does not wait for imports of repositories that are hidden from its readers.
        """
        state = self.context.state
        known = state.repositories.get(repo)
        at = known.installation if known is not None else None
        work = self._works.get(at) if at is not None else None
        return (
            work is not None
            and self.is_calm()
            and self.context.now < work.moved + STALLED
            and (repo in state.imports or may_readers_know(state, work.of.repo, repo))
        )

    def stalls(self) -> Iterator[Instant]:
        """When to stop waiting for each import that makes no progress."""
        ends = (Instant(work.moved + STALLED) for work in self._works.values())
        return (end for end in ends if end > self.context.now)
