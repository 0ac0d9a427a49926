"""The expiry of sessions: ecos announces the end of a session, then closes it, and later deletes it."""

from bot.basics.vocabulary import Duration, Instant, TextId
from bot.features.agents.sessions.facts import SessionClosed, SessionDeleted, SessionWarned
from bot.features.agents.sessions.inbounds import SessionCalled, SessionDue
from bot.features.agents.sessions.messages import SessionEnding
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.action import Reply
from bot.record.inbound import Inbound
from bot.record.payload import Received, TextsErased
from bot.record.session import SessionId
from bot.state.feature_tables.sessions import SESSION_WARNING_LEAD_TIME, SESSIONS, SessionRecord, list_item_sessions
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State

EXPIRY_CHECK_INTERVAL = Duration(60_000)
"""The interval between two checks of all sessions."""


def advance_session_expiry(inbound: Inbound, situation: Situation) -> Decision:
    """Take the expiry step that is due for a session: announce its end, close it, or delete it."""
    if not isinstance(inbound, SessionDue):
        return EMPTY_DECISION
    item = inbound.item
    session_id = inbound.session
    state = situation.known
    now = situation.now
    session = SESSIONS.of(state).get(session_id)
    if session is None or session.item != item or now < _compute_next_expiry_step_time(session):
        return EMPTY_DECISION
    if session.closed is not None:
        return Decision((SessionDeleted(item, session_id),))
    if session.warned:
        return Decision((SessionClosed(item, session_id),))
    may_write = is_adopted(item.repo, state) and get_silence_end(item, state) <= now
    notice = Reply(item, (SessionEnding(item, session_id, session.mark_warned(now).ends_at),))
    return Decision((SessionWarned(item, session_id),), (notice,) if may_write else ())


def _compute_next_expiry_step_time(session: SessionRecord) -> Instant:
    unwarned = session.closed is None and not session.warned
    return Instant(session.ends_at - SESSION_WARNING_LEAD_TIME) if unwarned else session.ends_at


def _list_unshared_texts(session: SessionRecord, state: State, now: Instant) -> tuple[TextId, ...]:
    """Return the texts of the session's logged notes that no unexpired copy of it shares.

    The texts of comments, in which a note follows its command, are left out.
    """
    unexpired_sessions = (other for _, other in list_item_sessions(session.item, state) if not other.is_expired(now))
    shared_texts = {note.words.text for other in unexpired_sessions for note in other.logged}
    return tuple(sorted({note.words.text for note in session.logged if not note.words.start} - shared_texts))


class AgeWatcher(FeatureWorker):
    """The worker that logs when a session is due to be warned about, closed or deleted."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(SESSIONS.of)
        while True:
            for session_id in sorted(SESSIONS.of(context.state)):
                await self._propose_expiry_if_due(session_id)
            if SESSIONS.of(context.state):
                await context.scheduler.sleep_until(Instant(context.now + EXPIRY_CHECK_INTERVAL))
            await changed.wait(
                min(map(_compute_next_expiry_step_time, SESSIONS.of(context.state).values()), default=None)
            )

    async def _propose_expiry_if_due(self, session_id: SessionId) -> None:
        """Log that the next expiry step of a session is due, if it is, and erase the texts of an expired session.

        The texts are erased before the session is deleted, since after that the next leader would not find
        them.
        """
        context = self._context
        state = self._context.state
        now = self._context.now
        session = SESSIONS.of(state).get(session_id)
        if session is None or now < _compute_next_expiry_step_time(session) or self._has_pending_decision(session_id):
            return
        if session.closed is None and context.contact.is_offline:
            return  # The time of a warning would run before anybody can read it.
        cause = f"session:{session_id}@{state.applied_index}"
        if session.is_expired(now) and (texts := _list_unshared_texts(session, state, now)):
            await context.propose(TextsErased(texts, "the session was deleted"), cause)
        await context.propose(Received(SessionDue(session.item, session_id)), cause)

    def _has_pending_decision(self, session_id: SessionId) -> bool:
        """Return whether a decision on the session's expiry, or on making a copy of it, is pending."""
        return any(
            (isinstance(inbound, SessionDue) and inbound.session == session_id)
            or (isinstance(inbound, SessionCalled) and inbound.source and inbound.source.session == session_id)
            for inbound in self._context.inbounds.values()
        )
