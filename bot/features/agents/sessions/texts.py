"""The texts of refusals, for threads and for agents."""

from bot.basics.vocabulary import Language
from bot.features.agents.sessions.messages import SessionRefusalReason, SessionRefused
from bot.state.feature_tables import sessions
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)
LIMITS_BY_REASON = {
    SessionRefusalReason.BAD_REPLICAS: sessions.MAX_SESSION_REPLICAS,
    SessionRefusalReason.TOO_LONG: sessions.MAX_NOTE_CHARACTERS,
    SessionRefusalReason.NOTES_FULL: sessions.MAX_LOGGED_NOTES,
    SessionRefusalReason.SESSIONS_FULL: sessions.MAX_SESSIONS_PER_ISSUE,
    SessionRefusalReason.PARTICIPANTS_FULL: sessions.MAX_SESSION_PARTICIPANTS,
    SessionRefusalReason.EDITORS_FULL: sessions.MAX_EDITORS_PER_PARTICIPANT,
}


def render_refusal(message: SessionRefused, language: Language = Language.ENGLISH) -> Markdown:
    return TEXTS[language].refused(reason=message.reason.value, most=LIMITS_BY_REASON.get(message.reason, 0))
