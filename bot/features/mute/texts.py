"""What ecos says about mutes: the replies to the commands, and the descriptions for `ecos why`."""

from bot.features.mute.facts import ThreadMuted, ThreadUnmuted
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import (
    LogDescription,
    LogFormatter,
    format_provenance,
    format_timestamp,
)
from bot.orchestrator.say.wording import format_end_time
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import MessageTemplates
from bot.vocabulary import FOREVER, Instant


@kind("mute-confirmed")
class MuteConfirmed(Message):
    """The reply that confirms that a thread is muted, and says until when."""

    until: Instant = FOREVER


@kind("unmute-confirmed")
class UnmuteConfirmed(Message):
    """The reply to ``/ecos unmute``."""

    news: bool = True
    """False if the thread was not muted."""


TEXTS = MessageTemplates(__file__)

MESSAGE_RENDERERS = (
    MessageRenderer(
        MuteConfirmed,
        lambda message, audience: TEXTS[audience.language].mute_confirmed(
            until=format_end_time(message.until)
        ),
    ),
    MessageRenderer(
        UnmuteConfirmed,
        lambda message, audience: TEXTS[audience.language].unmute_confirmed(news=message.news),
    ),
)


def _describe_mute(fact: ThreadMuted, log: LogFormatter) -> str:
    end = "" if fact.until == FOREVER else f" until {format_timestamp(fact.until)}"
    return f"{format_provenance(fact.provenance)} muted {log.format_item(fact.item)}{end}"


def _describe_unmute(fact: ThreadUnmuted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} unmuted {log.format_item(fact.item)}"


LOG_DESCRIPTIONS = (
    LogDescription(ThreadMuted, _describe_mute),
    LogDescription(ThreadUnmuted, _describe_unmute),
)
