"""The replies in the thread, and the sentences of `ecos why`."""

from bot.features.mute.facts import ThreadMuted, ThreadUnmuted
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogText, when, who
from bot.orchestrator.say.wording import end_of
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import Texts
from bot.vocabulary import FOREVER, Instant


@kind("mute-confirmed")
class MuteConfirmed(Message):
    until: Instant = FOREVER


@kind("unmute-confirmed")
class UnmuteConfirmed(Message):
    """``news`` is false if the thread was not muted."""

    news: bool = True


TEXTS = Texts(__file__)

WORDINGS = (
    MessageRenderer(
        MuteConfirmed,
        lambda message, audience: TEXTS[audience.language].mute_confirmed(
            until=end_of(message.until)
        ),
    ),
    MessageRenderer(
        UnmuteConfirmed,
        lambda message, audience: TEXTS[audience.language].unmute_confirmed(news=message.news),
    ),
)


def _muted(fact: ThreadMuted, log: LogText) -> str:
    end = "" if fact.until == FOREVER else f" until {when(fact.until)}"
    return f"{who(fact.provenance)} muted {log.item(fact.item)}{end}"


def _unmuted(fact: ThreadUnmuted, log: LogText) -> str:
    return f"{who(fact.provenance)} unmuted {log.item(fact.item)}"


SENTENCES = (LogDescription(ThreadMuted, _muted), LogDescription(ThreadUnmuted, _unmuted))
