"""Produces the events that a session was opened, joined or closed. Notes have none, since many never reach the log."""

from collections.abc import Iterator

from bot.features.agents.sessions.facts import SessionClosed, SessionJoined, SessionOpened
from bot.record.payload import Decided
from bot.state.events import Change, EventSource, StateTransition
from bot.state.feature_tables.sessions import SESSIONS

OPENED, JOINED, CLOSED = TYPES = ("session.opened", "session.joined", "session.closed")


def _list_session_events(step: StateTransition) -> Iterator[Change]:
    if not isinstance(step.payload, Decided):
        return
    for fact in step.payload.facts:
        if not isinstance(fact, (SessionOpened, SessionJoined, SessionClosed)):
            continue
        data = {"session": fact.session, "by": str(fact.by) if fact.by else None}
        before = SESSIONS.of(step.before).get(fact.session)
        if isinstance(fact, SessionOpened):
            data["sync_strategy"] = fact.strategy.value
            data["source"] = fact.source.session if fact.source else None
            yield Change(OPENED, fact.item, data=data)
        elif isinstance(fact, SessionClosed):
            yield Change(CLOSED, fact.item, data=data)
        elif before is None or all(participant.name != data["by"] for participant in before.participants):
            yield Change(JOINED, fact.item, data=data)


EVENTS = (EventSource(TYPES, _list_session_events),)
