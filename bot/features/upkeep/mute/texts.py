"""What ecos says about mutes: the replies to the commands, and the descriptions for `ecos why`."""

from bot.basics.vocabulary import FOREVER, Instant
from bot.features.upkeep.mute.facts import ThreadMuted, ThreadUnmuted
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance, format_timestamp
from bot.orchestrator.say.wording import format_end_time
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("mute-confirmed")
class MuteConfirmed(Message):
    """The reply that confirms that a thread is muted, and says until when."""

    until: Instant = FOREVER


@kind("unmute-confirmed")
class UnmuteConfirmed(Message):
    """The reply to ``/ecos unmute``."""

    news: bool = True
    """Whether the thread was muted before the command."""


def _render_mute_reply(message: MuteConfirmed, audience: Audience) -> Markdown:
    return TEXTS[audience.language].mute_confirmed(until=format_end_time(message.until))


def _render_unmute_reply(message: UnmuteConfirmed, audience: Audience) -> Markdown:
    return TEXTS[audience.language].unmute_confirmed(was_muted=message.news)


MESSAGE_RENDERERS = (
    MessageRenderer(MuteConfirmed, _render_mute_reply),
    MessageRenderer(UnmuteConfirmed, _render_unmute_reply),
)


def _describe_mute(fact: ThreadMuted, log: LogFormatter) -> str:
    end = "" if fact.until == FOREVER else f" until {format_timestamp(fact.until)}"
    return f"{format_provenance(fact.provenance)} muted {log.format_item(fact.item)}{end}"


def _describe_unmute(fact: ThreadUnmuted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} unmuted {log.format_item(fact.item)}"


LOG_DESCRIPTIONS = (LogDescription(ThreadMuted, _describe_mute), LogDescription(ThreadUnmuted, _describe_unmute))
