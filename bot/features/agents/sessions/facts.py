"""The facts about sessions, and how they change the state."""

from abc import abstractmethod
from itertools import takewhile

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.session import NoteConsistencyStrategy, NoteKind, SessionId, YjsRangeErasure
from bot.record.text import Span
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.sessions import (
    SESSIONS,
    LoggedNote,
    RestoreSource,
    SessionParticipant,
    SessionRecord,
    list_item_sessions,
)
from bot.state.model import State


@kind("session-opened")
class SessionOpened(Fact):
    item: IssueId
    session: SessionId
    by: ClaimHolder
    strategy: NoteConsistencyStrategy
    replicas: int
    source: RestoreSource | None = None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        """Add the opened session to the state, as a copy of its source if it has one, unless its id is taken.

        A decision sees only the sessions of its own items, so a session of another item may have the id.
        """
        sessions = SESSIONS.of(branch)
        source = self.source
        if self.session in sessions:
            return
        session = SessionRecord(self.item, self.strategy, self.replicas, index, now, source=source)
        if source and (original := sessions.get(source.session)):
            logged = tuple(takewhile(lambda note: note.at <= source.at, original.logged))
            session = replace(session, participants=original.participants, logged=logged, erasures=original.erasures)
        SESSIONS.put(branch, self.session, session, index)

    def describe(self, log: LogFormatter) -> str:
        copy = f", a copy of {self.source.session}" if self.source else ""
        return f"{self.by} opened session {self.session} of {log.format_item(self.item)} ({self.strategy}){copy}"


class _SessionUpdate(Fact):
    """The base class of the facts that change a session, if that belongs to their item."""

    item: IssueId
    session: SessionId

    @abstractmethod
    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        """Return ``session`` as it is after this fact."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        session = SESSIONS.of(branch).get(self.session)
        if session is not None and session.item == self.item:
            SESSIONS.put(branch, self.session, self.update_session(session, now), index)


@kind("session-joined")
class SessionJoined(_SessionUpdate):
    """The fact that ``by`` joins the session."""

    by: ClaimHolder
    editors: tuple[int, ...] = ()
    """The Yjs client ids that are added to those of the participant."""

    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        name = str(self.by)
        participants = {participant.name: participant for participant in session.participants}
        joining = participants.get(name, SessionParticipant(name, now))
        participants[name] = replace(joining, editors=joining.editors + self.editors)
        return replace(session, participants=tuple(participants.values()))

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} joined session {self.session}"


@kind("session-noted")
class SessionNoted(_SessionUpdate):
    """The fact that ``by`` wrote a note that goes through the log."""

    by: ClaimHolder
    note_kind: NoteKind
    words: Span

    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        return replace(session, logged=(*session.logged, LoggedNote(str(self.by), now, self.note_kind, self.words)))

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by} wrote in session {self.session}: {self.note_kind}"


@kind("session-notes-moved")
class SessionNotesMoved(Fact):
    """The fact that logged notes of ``item``'s sessions use copies of their words from now on."""

    item: IssueId
    copies: tuple[tuple[Span, TextId], ...]
    """The words of each note, paired with the id of their copy."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        copies = dict(self.copies)
        for session_id, session in list_item_sessions(self.item, branch):
            logged = tuple(
                note.move_to_copy(copies[note.words]) if note.words in copies else note for note in session.logged
            )
            SESSIONS.put(branch, session_id, replace(session, logged=logged), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the sessions of {log.format_item(self.item)} keep their notes"


@kind("session-erased")
class SessionErased(_SessionUpdate):
    """The fact that parts of the session's Yjs document are to be erased."""

    erasures: tuple[YjsRangeErasure, ...]

    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        return replace(session, erasures=session.erasures + self.erasures)

    def describe(self, log: LogFormatter) -> str:
        return f"a part of session {self.session} is erased"


@kind("session-warned")
class SessionWarned(_SessionUpdate):
    """The fact that the warning about the session's end has been dealt with."""

    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        return session.mark_warned(now)

    def describe(self, log: LogFormatter) -> str:
        return f"session {self.session} closes soon"


@kind("session-closed")
class SessionClosed(_SessionUpdate):
    """The fact that a session was closed."""

    by: ClaimHolder | None = None
    """Who closed the session, or ``None`` if it expired."""

    def update_session(self, session: SessionRecord, now: Instant) -> SessionRecord:
        return replace(session, closed=now, closer=self.by)

    def describe(self, log: LogFormatter) -> str:
        return f"{self.by or 'ecos'} closed session {self.session}"


@kind("session-deleted")
class SessionDeleted(Fact):
    item: IssueId
    session: SessionId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        SESSIONS.drop(branch, self.session, index)

    def describe(self, log: LogFormatter) -> str:
        return f"session {self.session} is deleted"
