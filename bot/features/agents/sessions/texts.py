"""The texts of refusals, for threads and for agents, and the descriptions of session entries for `ecos why`."""

from bot.basics.vocabulary import Language
from bot.features.agents.sessions import facts
from bot.features.agents.sessions.inbounds import SessionCalled, SessionDue, SessionNotesCopied
from bot.features.agents.sessions.messages import SessionRefusalReason, SessionRefused
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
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


def _describe_session_opened(fact: facts.SessionOpened, log: LogFormatter) -> str:
    copy = f", a copy of {fact.source.session}" if fact.source else ""
    return f"{fact.by} opened session {fact.session} of {log.format_item(fact.item)} ({fact.strategy}){copy}"


LOG_DESCRIPTIONS = (
    LogDescription(
        SessionCalled, lambda call, log: f"{call.by} called session {call.verb} for {log.format_item(call.item)}"
    ),
    LogDescription(SessionDue, lambda inbound, log: f"session {inbound.session} has reached an age limit"),
    LogDescription(
        SessionNotesCopied,
        lambda inbound, log: f"session notes of {log.format_item(inbound.item)} were copied after a transfer",
    ),
    LogDescription(
        facts.SessionNotesMoved, lambda fact, log: f"the sessions of {log.format_item(fact.item)} keep their notes"
    ),
    LogDescription(facts.SessionOpened, _describe_session_opened),
    LogDescription(facts.SessionJoined, lambda fact, log: f"{fact.by} joined session {fact.session}"),
    LogDescription(
        facts.SessionNoted, lambda fact, log: f"{fact.by} wrote in session {fact.session}: {fact.note_kind}"
    ),
    LogDescription(facts.SessionErased, lambda fact, log: f"a part of session {fact.session} is erased"),
    LogDescription(facts.SessionWarned, lambda fact, log: f"session {fact.session} closes soon"),
    LogDescription(facts.SessionClosed, lambda fact, log: f"{fact.by or 'ecos'} closed session {fact.session}"),
    LogDescription(facts.SessionDeleted, lambda fact, log: f"session {fact.session} is deleted"),
)
