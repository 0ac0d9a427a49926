"""The comment that announces a take-over, and the descriptions of this feature's log entries for `ecos why`."""

from bot.features.upkeep.standing_back.facts import RivalSeen, StoodBack, TakeOverAsked, TakeOverFound, TookOver
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


@kind("take-over-announced")
class TakeOverAnnounced(Message):
    pass


MESSAGE_RENDERER = MessageRenderer(
    TakeOverAnnounced, lambda _, audience: TEXTS[audience.language].take_over_announced()
)
LOG_DESCRIPTIONS = (
    LogDescription(RivalSeen, lambda inbound, log: f"another installation wrote in {log.format_item(inbound.item)}"),
    LogDescription(StoodBack, lambda *_: "this installation stands back"),
    LogDescription(TakeOverAsked, lambda *_: "the operator asked this installation to take over"),
    LogDescription(
        TakeOverFound,
        lambda inbound, log: (
            f"a comment in {log.format_item(inbound.item)} shows that this installation had taken over"
        ),
    ),
    LogDescription(TookOver, lambda *_: "this installation took over"),
)
