"""The table of what the log records about sessions, in which agents and people share notes on an issue.

``features/agents/sessions`` writes this table. ``bot/features/agents/sessions/yjs`` has the documents of the sessions.
"""

from collections.abc import Callable, Iterable
from datetime import UTC, datetime

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId, TextId
from bot.record.session import TASK_KINDS, Note, NoteConsistencyStrategy, NoteKind, SessionId, YjsRangeErasure
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.model import State
from bot.state.tables import FeatureTable

SESSION_OPEN_DURATION = Duration(90 * DAY)
"""How long a session stays open before it closes automatically."""
CLOSED_SESSION_RETENTION = Duration(90 * DAY)
"""How long a closed session is kept before it is deleted."""
SESSION_WARNING_LEAD_TIME = Duration(14 * DAY)
"""How long before a session closes, or is deleted, ecos warns of that."""
MAX_NOTE_CHARACTERS = 4_000
"""The maximum length of a note, in characters."""
MAX_LOGGED_NOTES = 2_000
"""The maximum number of logged notes in one session."""
MAX_SESSIONS_PER_ISSUE = 20
"""The maximum number of sessions of one issue, including closed ones."""
MAX_SESSION_REPLICAS = 100
MAX_SESSION_PARTICIPANTS = 200
MAX_EDITORS_PER_PARTICIPANT = 1_000
"""The maximum number of Yjs client ids that one participant may have in one session."""
LIMIT_WARNING_FRACTION = 0.8
"""ecos warns when a session has used this fraction of a limit."""


class LoggedNote(Record):
    """A note of a session that is stored in the log.

    All notes of a session with the strong strategy are logged, and so are notes that come from comments.
    """

    by: str
    at: Instant
    kind: NoteKind
    words: Span
    original_key: str | None = None
    """The key that the note had before a transfer copied its words. So the note keeps its id and its order."""

    @property
    def key(self) -> str:
        return self.original_key or f"{self.by}/{self.words.text[-16:]}{self.words.start:06}"

    def move_to_copy(self, copy: TextId) -> LoggedNote:
        """Return the same note with its words in the text ``copy``, which contains nothing else."""
        words = Span(copy, 0, self.words.end - self.words.start)
        return replace(self, words=words, original_key=self.key)

    def load_note(self, get_text: Callable[[TextId], str | None]) -> Note | None:
        """Return the note with its text, which ``get_text`` looks up, or None if the text was erased."""
        span = self.words
        text = get_text(self.words.text)
        if text is None:
            return None
        text = text[span.start : span.end].encode(errors="replace").decode()
        return Note(self.at, self.key, self.by, self.kind, text)


class SessionParticipant(Record):
    """An agent or person who takes part in a session."""

    name: str
    since: Instant
    editors: tuple[int, ...] = ()
    """The Yjs client ids under which only this participant may write."""


class RestoreSource(Record):
    """The origin of a restored session: it began as a copy of ``session``, as that was at the time ``at``."""

    session: SessionId
    at: Instant


class SessionRecord(Record):
    """What the log records about one session of shared notes on an issue."""

    item: IssueId
    strategy: NoteConsistencyStrategy
    replicas: int
    """The minimum number of copies that was asked for."""
    index: Index
    """The index of the log entry that opened the session."""
    opened: Instant
    participants: tuple[SessionParticipant, ...] = ()
    logged: tuple[LoggedNote, ...] = ()
    """The notes that are stored in the log. Notes are only ever appended."""
    erasures: tuple[YjsRangeErasure, ...] = ()
    """The erasures of the session's contents. They are only ever appended."""
    source: RestoreSource | None = None
    closed: Instant | None = None
    closer: ClaimHolder | None = None
    """Who closed the session, or None if it is open or closed automatically."""
    warned: bool = False
    """Whether the session's thread was warned that the session will close automatically."""
    warned_at: Instant = Instant(0)
    """When that warning was given. A late warning postpones the closing."""

    @property
    def ends_at(self) -> Instant:
        """When the session closes automatically or, once it is closed, when it is deleted."""
        if self.closed is not None:
            return Instant(self.closed + CLOSED_SESSION_RETENTION)
        usual_end = self.opened + SESSION_OPEN_DURATION
        return Instant(max(usual_end, self.warned_at + SESSION_WARNING_LEAD_TIME))

    def mark_warned(self, now: Instant) -> SessionRecord:
        """Return the session as it is after the warning about its closing was given at ``now``."""
        return replace(self, warned=True, warned_at=now)

    def is_expired(self, now: Instant) -> bool:
        """Whether the session is due for deletion."""
        return self.closed is not None and now >= self.ends_at


SESSIONS = FeatureTable(
    "sessions",
    SessionId,
    SessionRecord,
    lambda _, session: session.item,
    moved=lambda session, item, to: replace(session, item=to) if session.item == item else session,
)


class SessionContents(Record):
    """One replica's copy of the contents of a session."""

    notes: tuple[Note, ...] = ()
    """The notes, oldest first."""
    pad: str = ""
    filled: float = 0.0
    """The fraction of the size limit that is used."""
    unheard: int = 0
    """How many replicas may have updates that this replica lacks."""


def list_item_sessions(item: IssueId, state: State) -> list[tuple[SessionId, SessionRecord]]:
    """List the sessions of ``item`` with their ids: open ones before closed ones, and then the newest first.

    The first one is what is called "the session of the issue".
    """
    sessions = [(session_id, session) for session_id, session in SESSIONS.of(state).items() if session.item == item]
    return sorted(sessions, key=lambda pair: (pair[1].closed is not None, -pair[1].index, pair[0]))


def find_last_opened_session(
    sessions: Iterable[tuple[SessionId, SessionRecord]], until: Instant
) -> tuple[SessionId, SessionRecord] | None:
    """Return the session that was opened last, at or before ``until``, with its id, or None if there is none."""
    candidates = (pair for pair in sessions if pair[1].opened <= until)
    return max(candidates, key=lambda pair: pair[1].index, default=None)


def parse_iso_time(text: str) -> Instant | None:
    """Parse a time in ISO 8601, or return None if ``text`` is not one. The time is in UTC unless it names a zone."""
    try:
        time = datetime.fromisoformat(text.strip().upper())
    except ValueError:
        return None
    return Instant(round(time.replace(tzinfo=time.tzinfo or UTC).timestamp() * 1000))


def load_logged_notes(logged: Iterable[LoggedNote], get_text: Callable[[TextId], str | None]) -> tuple[Note, ...]:
    """Return the ``logged`` notes with their texts, leaving out those whose text was erased."""
    return tuple(filter(None, (logged_note.load_note(get_text) for logged_note in logged)))


def normalize_task_name(text: str) -> str:
    return " ".join(text.casefold().split())


def build_task_board(notes: Iterable[Note]) -> list[Note]:
    """Return the last note about each task, in the order in which the tasks were added."""
    return [*{normalize_task_name(note.text): note for note in notes if note.kind in TASK_KINDS}.values()]
