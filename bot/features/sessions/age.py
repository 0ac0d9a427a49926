"""The expiry of sessions: a session's end is announced, it closes, and it is deleted."""

from bot.features.sessions.facts import SessionClosed, SessionDeleted, SessionWarned
from bot.features.sessions.inbounds import SessionCalled, SessionDue
from bot.features.sessions.messages import SessionEnding
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.inbound import Inbound
from bot.record.payload import Erased, Received
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import (
    SESSION_WARNING_LEAD_TIME,
    SESSIONS,
    Session,
    list_item_sessions,
)
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.vocabulary import Duration, Instant, TextId

PAUSE = Duration(60_000)
"""The interval between two checks of all sessions."""


def aged(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, SessionDue):
        return EMPTY_DECISION
    item = inbound.item
    name = inbound.session
    state = situation.known
    now = situation.now
    session = SESSIONS.of(state).get(name)
    if session is None or session.item != item or now < _next_time(session):
        return EMPTY_DECISION
    if session.closed is not None:
        return Decision((SessionDeleted(item, name),))
    if now >= session.ends_at:
        return Decision((SessionClosed(item, name),))
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    notice = Reply(item, (SessionEnding(item, name, session.ends_at),))
    return Decision((SessionWarned(item, name),), (notice,) if may_write else ())


def _next_time(session: Session) -> Instant:
    unwarned = session.closed is None and not session.warned
    return Instant(session.ends_at - SESSION_WARNING_LEAD_TIME) if unwarned else session.ends_at


def _own_texts(session: Session, state: State, now: Instant) -> tuple[TextId, ...]:
    """The texts of notes that no unexpired copy shares. Comments, where a note follows its command, are left out."""
    kept = (one for _, one in list_item_sessions(session.item, state) if not one.is_expired(now))
    shared = {note.words.text for one in kept for note in one.logged}
    return tuple(sorted({one.words.text for one in session.logged if not one.words.start} - shared))


class AgeWatcher(FeatureWorker):
    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(SESSIONS.of)
        while True:
            for name in sorted(SESSIONS.of(context.state)):
                await self._look_at(name)
            if SESSIONS.of(context.state):
                await context.scheduler.sleep_until(Instant(context.now + PAUSE))
            await changed.wait(
                min(map(_next_time, SESSIONS.of(context.state).values()), default=None)
            )

    async def _look_at(self, name: SessionId) -> None:
        """Texts are erased before the session is deleted: after that, the next leader would not find them."""
        context = self._context
        state = self._context.state
        now = self._context.now
        session = SESSIONS.of(state).get(name)
        if session is None or now < _next_time(session) or self._is_awaited(name):
            return
        cause = f"session:{name}@{state.applied}"
        if session.is_expired(now) and (texts := _own_texts(session, state, now)):
            await context.propose(Erased(texts, "the session was deleted"), cause)
        await context.propose(Received(SessionDue(session.item, name)), cause)

    def _is_awaited(self, name: SessionId) -> bool:
        """Whether a decision on the session's age, or on a copy of it, is pending."""
        return any(
            (isinstance(one, SessionDue) and one.session == name)
            or (isinstance(one, SessionCalled) and one.source and one.source.session == name)
            for one in self._context.inbounds.values()
        )
