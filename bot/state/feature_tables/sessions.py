"""What the log says about sessions. ``features/sessions`` writes this table; ``bot/features/sessions/yjs`` has their
documents."""

from collections.abc import Callable, Iterable
from datetime import UTC, datetime

from bot.frozen import dataclass, replace
from bot.record.session import TASK_KINDS, Erasure, Note, NoteKind, SessionId, Strategy
from bot.record.text import Span
from bot.state.feature_tables.claims import Holder
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId, TextId

OPEN_FOR, KEPT_FOR, WARNED_FOR = Duration(90 * DAY), Duration(90 * DAY), Duration(14 * DAY)
"""How long a session stays open, how long it is kept after that, and how long before both ecos warns."""
NOTE_SIZE = 4_000
"""Characters."""
MOST_LOGGED = 2_000
"""Notes of one session that go through the log."""
MOST_SESSIONS = 20
"""Of one issue, the closed ones included."""
MOST_REPLICAS = 100
MOST_PARTICIPANTS = 200
MOST_EDITORS = 1_000
"""Yjs client ids of one participant in one session."""
WARNING_SHARE = 0.8
"""Of a limit."""


@dataclass(frozen=True, slots=True)
class Logged:
    """A note that went through the log: each one of a strong session, and those from comments."""

    by: str
    at: Instant
    kind: NoteKind
    words: Span

    def note(self, words: Callable[[TextId], str | None]) -> Note | None:
        """``None`` if it is erased."""
        span, text = self.words, words(self.words.text)
        if text is None:
            return None
        text = text[span.start : span.end].encode(errors="replace").decode()
        return Note(
            self.at, f"{self.by}/{span.text[-16:]}{span.start:06}", self.by, self.kind, text
        )


@dataclass(frozen=True, slots=True)
class Participant:
    """``editors``: the Yjs client ids under which only this participant may write."""

    name: str
    since: Instant
    editors: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class Source:
    """A restored session began as a copy of ``session``, as it was ``at`` a time."""

    session: SessionId
    at: Instant


@dataclass(frozen=True, slots=True)
class Session:
    """``index``: the entry that opened it. ``replicas``: how many copies its creator asked for, at least.

    ``logged`` and ``erasures`` only grow, at their ends. ``closer`` is absent if it closed by itself. ``warned``: its
    thread was told that it will.
    """

    item: IssueId
    strategy: Strategy
    replicas: int
    index: Index
    opened: Instant
    participants: tuple[Participant, ...] = ()
    logged: tuple[Logged, ...] = ()
    erasures: tuple[Erasure, ...] = ()
    source: Source | None = None
    closed: Instant | None = None
    closer: Holder | None = None
    warned: bool = False

    @property
    def ends(self) -> Instant:
        """When it closes by itself; once it is closed, when it is deleted."""
        return Instant(self.opened + OPEN_FOR if self.closed is None else self.closed + KEPT_FOR)

    def is_expired(self, now: Instant) -> bool:
        """Whether it is to be deleted."""
        return self.closed is not None and now >= self.ends


SESSIONS = FeatureTable(
    "sessions",
    SessionId,
    Session,
    lambda _, session: session.item,
    moved=lambda session, item, to: replace(session, item=to) if session.item == item else session,
)


@dataclass(frozen=True, slots=True)
class Contents:
    """A session as one replica has it. ``notes``: the oldest first. ``filled``: the used share of the document's limit.

    ``unheard``: how many replicas may have more.
    """

    notes: tuple[Note, ...] = ()
    pad: str = ""
    filled: float = 0.0
    unheard: int = 0


def sessions_at(item: IssueId, state: State) -> list[tuple[SessionId, Session]]:
    """The open ones first, and of each sort the newest. The first is "the session of the issue"."""
    found = [(name, one) for name, one in SESSIONS.of(state).items() if one.item == item]
    return sorted(found, key=lambda pair: (pair[1].closed is not None, -pair[1].index, pair[0]))


def last_opened(
    sessions: Iterable[tuple[SessionId, Session]], until: Instant
) -> tuple[SessionId, Session] | None:
    begun = (pair for pair in sessions if pair[1].opened <= until)
    return max(begun, key=lambda pair: pair[1].index, default=None)


def instant_in(words: str) -> Instant | None:
    """A time in ISO 8601; UTC unless it names a zone."""
    try:
        time = datetime.fromisoformat(words.strip().upper())
    except ValueError:
        return None
    return Instant(round(time.replace(tzinfo=time.tzinfo or UTC).timestamp() * 1000))


def logged_notes(
    logged: Iterable[Logged], words: Callable[[TextId], str | None]
) -> tuple[Note, ...]:
    return tuple(filter(None, (one.note(words) for one in logged)))


def task_name(text: str) -> str:
    return " ".join(text.casefold().split())


def board(notes: Iterable[Note]) -> list[Note]:
    """The last note about each task, in the order in which the tasks were added."""
    return [*{task_name(one.text): one for one in notes if one.kind in TASK_KINDS}.values()]
