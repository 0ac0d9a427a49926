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

OPEN_FOR = Duration(90 * DAY)
KEPT_FOR = Duration(90 * DAY)
WARNED_FOR = Duration(14 * DAY)
"""How long a session stays open, how long it is then kept, and how early ecos warns of each end."""
NOTE_SIZE = 4_000
"""The maximum length of a note, in characters."""
MOST_LOGGED = 2_000
"""The maximum number of logged notes in one session."""
MOST_SESSIONS = 20
"""The maximum per issue, closed sessions included."""
MOST_REPLICAS = 100
MOST_PARTICIPANTS = 200
MOST_EDITORS = 1_000
"""Yjs client ids of one participant in one session."""
WARNING_SHARE = 0.8
"""The share of a limit at which ecos warns."""


@dataclass(frozen=True, slots=True)
class Logged:
    """A note in the log. All notes of a strong session are logged, and so are notes from comments."""

    by: str
    at: Instant
    kind: NoteKind
    words: Span

    def note(self, words: Callable[[TextId], str | None]) -> Note | None:
        """The note with its text; ``None`` if the text was erased."""
        span = self.words
        text = words(self.words.text)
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
    """``index``: the entry that opened the session. ``replicas``: the minimum number of copies that was asked for.

    ``logged`` and ``erasures`` are append-only. ``closer`` is ``None`` if the session closed automatically. ``warned``:
    its thread was warned of that.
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
        """When the session closes automatically or, once it is closed, when it is deleted."""
        return Instant(self.opened + OPEN_FOR if self.closed is None else self.closed + KEPT_FOR)

    def is_expired(self, now: Instant) -> bool:
        """Whether the session is due for deletion."""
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
    """One replica's copy of a session. ``notes``: oldest first. ``filled``: the used share of the size limit.

    ``unheard``: how many replicas may have updates that this one lacks.
    """

    notes: tuple[Note, ...] = ()
    pad: str = ""
    filled: float = 0.0
    unheard: int = 0


def sessions_at(item: IssueId, state: State) -> list[tuple[SessionId, Session]]:
    """The sessions of ``item``: open before closed, then newest first. The first is "the session of the issue"."""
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
