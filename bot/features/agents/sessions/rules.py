"""Pure rules for the facts that follow from a call on a session.

The callers (comments, agents and the terminal) check the rights.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import Instant
from bot.features.agents.sessions.facts import SessionClosed, SessionErased, SessionJoined, SessionNoted, SessionOpened
from bot.features.agents.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.agents.sessions.messages import SessionRefusalReason, SessionRefused
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.snapshots import Actor
from bot.state.feature_tables.consent import RequestKind, RequestNoted, WorkRequest
from bot.state.feature_tables.sessions import (
    MAX_EDITORS_PER_PARTICIPANT,
    MAX_LOGGED_NOTES,
    MAX_NOTE_CHARACTERS,
    MAX_SESSION_PARTICIPANTS,
    MAX_SESSIONS_PER_ISSUE,
    SESSIONS,
    SessionParticipant,
    SessionRecord,
    list_item_sessions,
)
from bot.state.model import State
from bot.state.own_texts import is_users_account

FactsOrRefusal = tuple[Fact, ...] | SessionRefusalReason


def answer_session_call(inbound: Inbound, situation: Situation) -> Decision:
    """Decide a call on a session, and answer the caller. An answer without a message says that the call was
    carried out.
    """
    if not isinstance(inbound, SessionCalled):
        return EMPTY_DECISION
    outcome = evaluate_session_call(inbound, situation.known, situation.now)
    if isinstance(outcome, SessionRefused):
        return Decision((TerminalCommandAnswered((outcome,)),))
    return Decision((*outcome, TerminalCommandAnswered(())))


def evaluate_session_call(call: SessionCalled, state: State, now: Instant) -> tuple[Fact, ...] | SessionRefused:
    """Return the facts that follow from ``call``, or its refusal. There are no facts if the call changes nothing."""
    outcome = _decide_open(call, state, now) if call.verb is SessionVerb.OPEN else _decide_change(call, state)
    if isinstance(outcome, SessionRefusalReason):
        return SessionRefused(call.item, outcome)
    writer = Actor(call.by.user, call.by.login)
    if call.verb is SessionVerb.NOTE and not (call.by.agent or writer.is_operator or is_users_account(writer, state)):
        # An agent reads the note like a comment, and its runner may not work for the writer.
        return (*outcome, RequestNoted(call.item, WorkRequest(RequestKind.FEEDBACK, writer, now, call.item)))
    return outcome


def _decide_open(call: SessionCalled, state: State, now: Instant) -> FactsOrRefusal:
    """Return the facts that open a new or copied session, or that join the item's open one, or the reason to refuse."""
    if call.item not in state.items:
        return SessionRefusalReason.NO_ITEM
    existing = list_item_sessions(call.item, state)
    if call.source is None and existing and existing[0][1].closed is None:
        return _decide_join(replace(call, session=existing[0][0]), existing[0][1].participants)
    original = dict(existing).get(call.source.session) if call.source else None
    if call.source and (original is None or original.is_expired(now)):
        return SessionRefusalReason.NO_SESSION
    if call.session in SESSIONS.of(state):
        return SessionRefusalReason.ID_TAKEN
    if len(existing) >= MAX_SESSIONS_PER_ISSUE:
        return SessionRefusalReason.SESSIONS_FULL
    strategy = original.strategy if original else call.strategy
    opened = SessionOpened(
        item=call.item, session=call.session, by=call.by, strategy=strategy, replicas=call.replicas, source=call.source
    )
    joined = _decide_join(call, original.participants if original else ())
    return joined if isinstance(joined, SessionRefusalReason) else (opened, *joined)


def _decide_change(call: SessionCalled, state: State) -> FactsOrRefusal:
    """Return the facts for a call that joins, writes in, erases from or closes a session, or the reason to refuse."""
    session = SESSIONS.of(state).get(call.session)
    if session is None or session.item != call.item:
        return SessionRefusalReason.NO_SESSION
    if call.verb is SessionVerb.ERASE:
        new_erasures = tuple(sorted({*call.erasures} - {*session.erasures}))
        return (SessionErased(call.item, call.session, new_erasures),) if new_erasures else ()
    if session.closed is not None:
        return SessionRefusalReason.CLOSED
    if call.verb is SessionVerb.CLOSE:
        return (SessionClosed(call.item, call.session, call.by),)
    if call.verb is SessionVerb.NOTE:
        return _decide_note(call, session)
    return _decide_join(call, session.participants)


def _decide_join(call: SessionCalled, participants: tuple[SessionParticipant, ...]) -> FactsOrRefusal:
    """Return the facts that add the caller and its new Yjs client ids to a session, or the reason to refuse."""
    existing = next((participant for participant in participants if participant.name == str(call.by)), None)
    own_editors = existing.editors if existing else ()
    new_editors = {*call.editors}.difference(own_editors)
    if existing and not new_editors:
        return ()
    if existing is None and len(participants) >= MAX_SESSION_PARTICIPANTS:
        return SessionRefusalReason.PARTICIPANTS_FULL
    if any(new_editors.intersection(participant.editors) for participant in participants):
        return SessionRefusalReason.EDITOR_TAKEN
    if len(own_editors) + len(new_editors) > MAX_EDITORS_PER_PARTICIPANT:
        return SessionRefusalReason.EDITORS_FULL
    return (SessionJoined(call.item, call.session, call.by, tuple(sorted(new_editors))),)


def _decide_note(call: SessionCalled, session: SessionRecord) -> FactsOrRefusal:
    """Return the facts that log a note and make its writer a participant, or the reason to refuse."""
    words = call.words
    if words is None or words.end <= words.start:
        return SessionRefusalReason.EMPTY
    if words.end - words.start > MAX_NOTE_CHARACTERS:
        return SessionRefusalReason.TOO_LONG
    if len(session.logged) >= MAX_LOGGED_NOTES:
        return SessionRefusalReason.NOTES_FULL
    joined = _decide_join(call, session.participants)
    noted = SessionNoted(call.item, call.session, call.by, call.note_kind, words)
    return joined if isinstance(joined, SessionRefusalReason) else (*joined, noted)
