"""Whether a repository was read again since the last start, sleep or outage, and its changes are decided.

Whatever gives out or publishes work asks here before it proposes anything. No rule does, so a replay needs none of it.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Protocol

from bot.frozen import dataclass
from bot.log.port import Fence
from bot.orchestrator.runtime.contact import Contact
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.scheduler import Scheduler
from bot.orchestrator.say.wording import minute
from bot.state.imports import get_import_progress
from bot.state.model import State
from bot.vocabulary import Duration, Index, InstallationId, Instant, RepoId, Term

PATIENCE = Duration(200_000)
"""How long roll-ups wait for polling, and how long a repository may fail before nobody waits for it any more."""
UNREAD = "not read again yet"


@dataclass(frozen=True, slots=True)
class Staleness:
    """``message``: which repositories are stale, and why. ``is_lasting``: they keep failing, so nobody waits."""

    message: str
    is_lasting: bool = False


@dataclass(frozen=True, slots=True)
class LeaderReport:
    """What the leader of ``term`` tells the other members of a group: why repositories are stale.

    ``partly_imported``: those whose import has read all that GitHub shows.
    """

    term: Term | None = None
    reasons: tuple[tuple[RepoId, str], ...] = ()
    lasting: tuple[RepoId, ...] = ()
    partly_imported: tuple[RepoId, ...] = ()


@dataclass(frozen=True, slots=True)
class _ImportFailure:
    """The import that entry ``began`` started has been failing ``since`` then."""

    began: Index
    since: Instant
    why: str


class Surroundings(Protocol):
    """What is needed of the replica's ``Context``."""

    state: State
    since: Instant
    fence: Fence | None
    surveyed: bool
    contact: Contact
    limits: Limits
    scheduler: Scheduler
    caught_up: Callable[[], None]

    @property
    def now(self) -> Instant: ...

    def recorded(self) -> None: ...

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant: ...


class Freshness:
    """The poller reports what it has read; with webhooks, the worker that fetches the missed ones does.

    ``listeners`` are called when a repository may have become fresh. ``trouble``: why missed webhooks cannot be listed.
    ``is_exempt``: this replica neither reads nor gives out work, as one that only decides in a PBFT group.
    """

    def __init__(self, context: Surroundings, machine: Callable[[], Instant]) -> None:
        self.listeners: list[Callable[[], None]] = []
        self.trouble: str | None = None
        self.is_exempt = False
        self._of_leader = LeaderReport()
        self._partly_imported: dict[RepoId, Index] = {}
        self._import_failures: dict[RepoId, _ImportFailure] = {}
        self._context = context
        self._machine = machine
        self._machine_ahead: int | None = None
        self._resumed = Instant(0)
        self._has_released = False
        self._restart(Instant(0))

    @property
    def since(self) -> Instant:
        """When the last start, sleep or outage ended. Asking notices a sleep that no worker has seen yet."""
        self._notice_sleep()
        if self._context.since != self._resumed:
            self._resumed = self._context.since
            self._restart(self._resumed)
        return self._since

    def why_stale(self, repo: RepoId) -> str | None:
        """Say why the state of ``repo`` may be out of date; ``None`` if it is not."""
        context = self._context
        contact = self._context.contact
        if self.is_exempt or not can_change(repo, context.state):
            return None
        if self._awaits_import(repo):
            failure = self._find_import_failure(repo)
            return f"being imported: {failure.why}" if failure else "being imported"
        if context.fence is None:
            is_current = self._of_leader.term == context.state.term
            return dict(self._of_leader.reasons).get(repo) if is_current else UNREAD
        if contact.offline:
            return self._explain_limit(repo) or contact.unreachable
        if contact.polls and repo in contact.failing:
            return contact.failing[repo]
        if not self.is_read(repo) or contact.is_paused():
            return self._explain_limit(repo) or self.trouble or UNREAD
        return "its changes are being processed" if repo in self._undecided else None

    def find_staleness(
        self, repos: Iterable[RepoId], visible: Collection[RepoId] | None = None
    ) -> Staleness | None:
        """Sum up :meth:`why_stale` for ``repos``. The message names only those that are ``visible``."""
        state = self._context.state
        reasons = {repo: why for repo in repos if (why := self.why_stale(repo))}
        if not reasons:
            is_leading = self._context.fence is not None and not self.is_exempt
            is_unknown = is_leading and not (state.repositories or self._context.surveyed)
            return Staleness("ecos has not listed the repositories yet.") if is_unknown else None
        is_lasting = all(map(self._keeps_failing, reasons))
        named = [repo for repo in reasons if visible is None or repo in visible]
        if not named:
            return Staleness("ecos has not caught up with GitHub.", is_lasting)
        first = min(named, key=lambda repo: (repo not in self._context.contact.failing, repo))
        name = state.repositories[first].snapshot.name
        more = f" and {len(named) - 1} more" if named[1:] else ""
        return Staleness(
            f"ecos has not caught up with {name} ({reasons[first]}){more}.", is_lasting
        )

    def find_end_of_hold(self) -> Instant | None:
        """Until when at most roll-ups, labels and checks wait for polling. Each may show any repository."""
        context = self._context
        end = Instant(self.since + PATIENCE)
        if not context.contact.polls or self._has_released or context.now >= end:
            return None
        self._has_released = all(
            repo in context.contact.failing or (repo in self._read and repo not in self._undecided)
            for repo in context.state.repositories
            if can_change(repo, context.state)
        )
        return None if self._has_released else end

    def is_read(self, repo: RepoId | None) -> bool:
        """Whether the log has what changed in ``repo`` before :attr:`since`. ``None`` stands for all repositories."""
        _ = self.since  # forgets what was read before a sleep
        return repo in self._read or None in self._read

    def fall_behind(self) -> None:
        """Note that polling goes on after a pause."""
        _ = self.since
        self._restart(self._context.now)

    def note_read(self, repo: RepoId | None, began: Instant) -> None:
        """Note that the log has all that changed in ``repo`` before ``began``. ``None`` stands for all repositories."""
        if began < self.since or self.is_read(repo):
            return
        self._read.add(repo)
        state = self._context.state
        read = state.repositories if repo is None else (repo,)
        changing = {candidate for candidate in read if can_change(candidate, state)}
        for cause, waiting in state.waiting.items():
            if waiting.repo is not None and waiting.repo in changing:
                self._undecided[waiting.repo].append(cause)
        self.note_decisions()
        self.announce()

    def note_unlisted(self, repo: RepoId) -> None:
        """Note that GitHub does not list ``repo``. If it returns, it is stale until it is read again."""
        self._read.discard(repo)

    def note_partly_imported(self, repo: RepoId, began: Index) -> None:
        """Note that an import has read all that GitHub shows. It stays open for the other lists, but no work waits."""
        self._partly_imported[repo] = began
        self.announce()

    def note_import_failed(self, repo: RepoId, began: Index, why: str) -> None:
        earlier = self._find_import_failure(repo)
        since = earlier.since if earlier else self._context.now
        self._import_failures[repo] = _ImportFailure(began, since, why)

    def note_decisions(self) -> None:
        """Forget the changes that are decided or parked by now."""
        waiting = self._context.state.waiting
        for repo, causes in [*self._undecided.items()]:
            while causes and (causes[-1] not in waiting or waiting[causes[-1]].parked is not None):
                causes.pop()
            if not causes:
                del self._undecided[repo]
                self.announce()

    def report_to_members(self) -> LeaderReport:
        state = self._context.state
        reasons = tuple((repo, why) for repo in state.repositories if (why := self.why_stale(repo)))
        lasting = tuple(repo for repo, _ in reasons if self._keeps_failing(repo))
        partly_imported = tuple(repo for repo in state.imports if not self._awaits_import(repo))
        return LeaderReport(state.term, reasons, lasting, partly_imported)

    def hear_leader(self, report: LeaderReport) -> None:
        if report != self._of_leader:
            self._of_leader = report
            self.announce()

    def announce(self) -> None:
        """Have all who wait for a repository look again."""
        self._context.caught_up()
        for listener in self.listeners:
            listener()

    def _explain_limit(self, repo: RepoId) -> str | None:
        """Say until when a rate limit holds up the reading of ``repo``, or the listing that comes before it."""
        context = self._context
        installation = context.state.repositories[repo].installation
        end = max(context.find_end_of_limit(installation), context.find_end_of_limit(None))
        if end <= context.now:
            return None
        return f"GitHub's rate limit lets ecos read again at {minute(end)}"

    def _restart(self, since: Instant) -> None:
        self._since = since
        self._read: set[RepoId | None] = set()
        self._undecided = defaultdict[RepoId, list[str]](list)
        self._has_released = False

    def _notice_sleep(self) -> None:
        """Reading the time notices most sleeps. If ecos's own clock stood still, only the machine's has jumped."""
        context = self._context
        now = context.now
        before = self._machine_ahead
        self._machine_ahead = self._machine() - now
        asleep = context.limits.asleep
        if asleep and before is not None and self._machine_ahead - max(before, 0) > asleep:
            context.since = now
            context.scheduler.soon(context.recorded)

    def _awaits_import(self, repo: RepoId) -> bool:
        began = self._context.state.imports.get(repo)
        if began is None:
            return False
        if self._context.fence is None:
            return repo not in self._of_leader.partly_imported
        return self._partly_imported.get(repo) != began

    def _find_import_failure(self, repo: RepoId) -> _ImportFailure | None:
        """Find why the present import failed, unless it has read a page since."""
        state = self._context.state
        failure = self._import_failures.get(repo)
        if failure is None or failure.began != state.imports.get(repo):
            return None
        read = get_import_progress(state, repo)
        return None if read is not None and read.at > failure.since else failure

    def _keeps_failing(self, repo: RepoId) -> bool:
        contact = self._context.contact
        if self._context.fence is None:
            return repo in self._of_leader.lasting
        if contact.offline:
            return False
        if self._awaits_import(repo) and (failure := self._find_import_failure(repo)):
            return self._context.now >= max(self.since, failure.since) + PATIENCE
        if not contact.polls or repo not in contact.failing:
            return False
        last_read = contact.polled().get(repo, Instant(0))
        return self._context.now >= max(self.since, last_read) + PATIENCE


def can_change(repo: RepoId, state: State) -> bool:
    """Whether ``repo`` is served, and neither cut off nor archived. Only these are read again."""
    home = state.repositories.get(repo)
    if home is None or home.installation is None:
        return False
    return not (state.is_inaccessible(home) or home.snapshot.archived)
