"""The replies to the commands about mutes."""

from bot.basics.vocabulary import FOREVER, Instant
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import format_end_time
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import Markdown, MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("mute-confirmed")
class MuteConfirmed(Message):
    """The reply that confirms that a thread is muted, and says until when."""

    until: Instant = FOREVER

    def render(self, audience: Audience) -> Markdown:
        return TEXTS[audience.language].mute_confirmed(until=format_end_time(self.until))


@kind("unmute-confirmed")
class UnmuteConfirmed(Message):
    """The reply to ``/ecos unmute``."""

    news: bool = True
    """Whether the thread was muted before the command."""

    def render(self, audience: Audience) -> Markdown:
        return TEXTS[audience.language].unmute_confirmed(was_muted=self.news)
