"""The comment that announces a take-over."""

from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("take-over-announced")
class TakeOverAnnounced(Message):
    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].take_over_announced()
