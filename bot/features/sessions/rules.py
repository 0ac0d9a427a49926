"""The facts that follow from a call on a session. Pure; callers (comments, agents, terminal) check the rights."""

from bot.features.sessions.facts import (
    SessionClosed,
    SessionErased,
    SessionJoined,
    SessionNoted,
    SessionOpened,
)
from bot.features.sessions.inbounds import SessionCalled, SessionVerb
from bot.features.sessions.messages import Reason, SessionRefused
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import Inbound
from bot.state.feature_tables.sessions import (
    MAX_EDITORS_PER_PARTICIPANT,
    MAX_LOGGED_NOTES,
    MAX_NOTE_CHARACTERS,
    MAX_SESSION_PARTICIPANTS,
    MAX_SESSIONS_PER_ISSUE,
    SESSIONS,
    Participant,
    Session,
    list_item_sessions,
)
from bot.state.model import State
from bot.vocabulary import Instant

Outcome = tuple[Fact, ...] | Reason


def called(inbound: Inbound, situation: Situation) -> Decision:
    """Answer a call; an answer without a message says that it was done."""
    if not isinstance(inbound, SessionCalled):
        return EMPTY_DECISION
    done = act(inbound, situation.known, situation.now)
    if isinstance(done, SessionRefused):
        return Decision((OperatorAnswered((done,)),))
    return Decision((*done, OperatorAnswered(())))


def act(call: SessionCalled, state: State, now: Instant) -> tuple[Fact, ...] | SessionRefused:
    """The facts that follow from ``call``; none if it changes nothing."""
    done = _open(call, state, now) if call.verb is SessionVerb.OPEN else _change(call, state)
    return SessionRefused(call.item, done) if isinstance(done, Reason) else done


def _open(call: SessionCalled, state: State, now: Instant) -> Outcome:
    if call.item not in state.items:
        return Reason.NO_ITEM
    known = list_item_sessions(call.item, state)
    if call.source is None and known and known[0][1].closed is None:
        return _join(replace(call, session=known[0][0]), known[0][1].participants)
    old = dict(known).get(call.source.session) if call.source else None
    if call.source and (old is None or old.is_expired(now)):
        return Reason.NO_SESSION
    if call.session in SESSIONS.of(state):
        return Reason.ID_TAKEN
    if len(known) >= MAX_SESSIONS_PER_ISSUE:
        return Reason.SESSIONS_FULL
    strategy = old.strategy if old else call.strategy
    opened = SessionOpened(
        item=call.item,
        session=call.session,
        by=call.by,
        strategy=strategy,
        replicas=call.replicas,
        source=call.source,
    )
    joined = _join(call, old.participants if old else ())
    return joined if isinstance(joined, Reason) else (opened, *joined)


def _change(call: SessionCalled, state: State) -> Outcome:
    session = SESSIONS.of(state).get(call.session)
    if session is None or session.item != call.item:
        return Reason.NO_SESSION
    if call.verb is SessionVerb.ERASE:
        new = tuple(sorted({*call.erasures} - {*session.erasures}))
        return (SessionErased(call.item, call.session, new),) if new else ()
    if session.closed is not None:
        return Reason.CLOSED
    if call.verb is SessionVerb.CLOSE:
        return (SessionClosed(call.item, call.session, call.by),)
    if call.verb is SessionVerb.NOTE:
        return _note(call, session)
    return _join(call, session.participants)


def _join(call: SessionCalled, everybody: tuple[Participant, ...]) -> Outcome:
    known = next((one for one in everybody if one.name == str(call.by)), None)
    had = known.editors if known else ()
    new = {*call.editors}.difference(had)
    if known and not new:
        return ()
    if known is None and len(everybody) >= MAX_SESSION_PARTICIPANTS:
        return Reason.PARTICIPANTS_FULL
    if any(new.intersection(one.editors) for one in everybody):
        return Reason.EDITOR_TAKEN
    if len(had) + len(new) > MAX_EDITORS_PER_PARTICIPANT:
        return Reason.EDITORS_FULL
    return (SessionJoined(call.item, call.session, call.by, tuple(sorted(new))),)


def _note(call: SessionCalled, session: Session) -> Outcome:
    words = call.words
    if words is None or words.end <= words.start:
        return Reason.EMPTY
    if words.end - words.start > MAX_NOTE_CHARACTERS:
        return Reason.TOO_LONG
    if len(session.logged) >= MAX_LOGGED_NOTES:
        return Reason.NOTES_FULL
    joined = _join(call, session.participants)
    noted = SessionNoted(call.item, call.session, call.by, call.note_kind, words)
    return joined if isinstance(joined, Reason) else (*joined, noted)
