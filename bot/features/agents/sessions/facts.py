"""The facts about sessions, and how they change the state."""

from collections.abc import Callable
from itertools import takewhile

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.record.kind import Fact, kind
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
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("session-opened")
class SessionOpened(Fact):
    item: IssueId
    session: SessionId
    by: ClaimHolder
    strategy: NoteConsistencyStrategy
    replicas: int
    source: RestoreSource | None = None


@kind("session-joined")
class SessionJoined(Fact):
    """The fact that ``by`` joins the session."""

    item: IssueId
    session: SessionId
    by: ClaimHolder
    editors: tuple[int, ...] = ()
    """The Yjs client ids that are added to those of the participant."""


@kind("session-noted")
class SessionNoted(Fact):
    """The fact that ``by`` wrote a note that goes through the log."""

    item: IssueId
    session: SessionId
    by: ClaimHolder
    note_kind: NoteKind
    words: Span


@kind("session-notes-moved")
class SessionNotesMoved(Fact):
    """The fact that logged notes of ``item``'s sessions use copies of their words from now on."""

    item: IssueId
    copies: tuple[tuple[Span, TextId], ...]
    """The words of each note, paired with the id of their copy."""


@kind("session-erased")
class SessionErased(Fact):
    """The fact that parts of the session's Yjs document are to be erased."""

    item: IssueId
    session: SessionId
    erasures: tuple[YjsRangeErasure, ...]


@kind("session-warned")
class SessionWarned(Fact):
    """The fact that the warning about the session's end has been dealt with."""

    item: IssueId
    session: SessionId


@kind("session-closed")
class SessionClosed(Fact):
    """The fact that a session was closed."""

    item: IssueId
    session: SessionId
    by: ClaimHolder | None = None
    """Who closed the session, or ``None`` if it expired."""


@kind("session-deleted")
class SessionDeleted(Fact):
    item: IssueId
    session: SessionId


def _store_new_session(branch: State, fact: SessionOpened, index: Index, now: Instant) -> None:
    """Add the opened session to the state, as a copy of its source if it has one, unless its id is taken.

    A decision sees only the sessions of its own items, so a session of another item may have the id.
    """
    sessions = SESSIONS.of(branch)
    source = fact.source
    if fact.session in sessions:
        return
    session = SessionRecord(fact.item, fact.strategy, fact.replicas, index, now, source=source)
    if source and (original := sessions.get(source.session)):
        logged = tuple(takewhile(lambda note: note.at <= source.at, original.logged))
        session = replace(session, participants=original.participants, logged=logged, erasures=original.erasures)
    SESSIONS.put(branch, fact.session, session, index)


def _add_participant(session: SessionRecord, fact: SessionJoined, now: Instant) -> SessionRecord:
    name = str(fact.by)
    participants = {participant.name: participant for participant in session.participants}
    joining = participants.get(name, SessionParticipant(name, now))
    participants[name] = replace(joining, editors=joining.editors + fact.editors)
    return replace(session, participants=tuple(participants.values()))


def _append_note(session: SessionRecord, fact: SessionNoted, now: Instant) -> SessionRecord:
    return replace(session, logged=(*session.logged, LoggedNote(str(fact.by), now, fact.note_kind, fact.words)))


def _move_notes(branch: State, fact: SessionNotesMoved, index: Index, now: Instant) -> None:
    copies = dict(fact.copies)
    for session_id, session in list_item_sessions(fact.item, branch):
        logged = tuple(
            note.move_to_copy(copies[note.words]) if note.words in copies else note for note in session.logged
        )
        SESSIONS.put(branch, session_id, replace(session, logged=logged), index)


def _make_update_fold[SessionUpdateFact: SessionJoined | SessionNoted | SessionErased | SessionWarned | SessionClosed](
    fact_type: type[SessionUpdateFact], update: Callable[[SessionRecord, SessionUpdateFact, Instant], SessionRecord]
) -> FactFold[SessionUpdateFact]:
    """Return a fold that applies ``update`` to the session that a fact names, if that session belongs to the
    fact's item.
    """

    def fold(branch: State, fact: SessionUpdateFact, index: Index, now: Instant) -> None:
        session = SESSIONS.of(branch).get(fact.session)
        if session is not None and session.item == fact.item:
            SESSIONS.put(branch, fact.session, update(session, fact, now), index)

    return FactFold(fact_type, fold)


FOLDS = (
    FactFold(SessionOpened, _store_new_session),
    _make_update_fold(SessionJoined, _add_participant),
    _make_update_fold(SessionNoted, _append_note),
    FactFold(SessionNotesMoved, _move_notes),
    _make_update_fold(
        SessionErased, lambda session, fact, now: replace(session, erasures=session.erasures + fact.erasures)
    ),
    _make_update_fold(SessionWarned, lambda session, fact, now: session.mark_warned(now)),
    _make_update_fold(SessionClosed, lambda session, fact, now: replace(session, closed=now, closer=fact.by)),
    FactFold(SessionDeleted, lambda branch, fact, index, now: SESSIONS.drop(branch, fact.session, index)),
)
