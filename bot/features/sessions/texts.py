"""The refusals, for threads and for agents, and the sentences of `ecos why`."""

from bot.features.sessions import facts
from bot.features.sessions.inbounds import SessionCalled, SessionDue
from bot.features.sessions.messages import Reason, SessionRefused
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.state.feature_tables import sessions
from bot.text.templates import Markdown, Texts
from bot.vocabulary import Language

TEXTS = Texts(__file__)
LIMITS = {
    Reason.BAD_REPLICAS: sessions.MAX_SESSION_REPLICAS,
    Reason.TOO_LONG: sessions.MAX_NOTE_CHARACTERS,
    Reason.NOTES_FULL: sessions.MAX_LOGGED_NOTES,
    Reason.SESSIONS_FULL: sessions.MAX_SESSIONS_PER_ISSUE,
    Reason.PARTICIPANTS_FULL: sessions.MAX_SESSION_PARTICIPANTS,
    Reason.EDITORS_FULL: sessions.MAX_EDITORS_PER_PARTICIPANT,
}


def refusal(message: SessionRefused, language: Language = Language.ENGLISH) -> Markdown:
    return TEXTS[language].refused(reason=message.reason.value, most=LIMITS.get(message.reason, 0))


def _opened(one: facts.SessionOpened, log: LogFormatter) -> str:
    copy = f", a copy of {one.source.session}" if one.source else ""
    return f"{one.by} opened session {one.session} of {log.format_item(one.item)} ({one.strategy}){copy}"


SENTENCES = (
    LogDescription(
        SessionCalled,
        lambda one, log: f"{one.by} called session {one.verb} for {log.format_item(one.item)}",
    ),
    LogDescription(SessionDue, lambda one, log: f"session {one.session} has reached an age limit"),
    LogDescription(facts.SessionOpened, _opened),
    LogDescription(facts.SessionJoined, lambda one, log: f"{one.by} joined session {one.session}"),
    LogDescription(
        facts.SessionNoted,
        lambda one, log: f"{one.by} wrote in session {one.session}: {one.note_kind}",
    ),
    LogDescription(
        facts.SessionErased, lambda one, log: f"a part of session {one.session} is erased"
    ),
    LogDescription(facts.SessionWarned, lambda one, log: f"session {one.session} closes soon"),
    LogDescription(
        facts.SessionClosed, lambda one, log: f"{one.by or 'ecos'} closed session {one.session}"
    ),
    LogDescription(facts.SessionDeleted, lambda one, log: f"session {one.session} is deleted"),
)
