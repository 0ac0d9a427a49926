"""The comment about a take-over, and the sentences of `ecos why`."""

from bot.features.standing_back.facts import (
    RivalSeen,
    StoodBack,
    TakeOverAsked,
    TakeOverFound,
    TookOver,
)
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription
from bot.record.kind import kind
from bot.record.message import Message
from bot.text.templates import Texts

TEXTS = Texts(__file__)


@kind("take-over-announced")
class TakeOverAnnounced(Message):
    pass


WORDING = MessageRenderer(
    TakeOverAnnounced, lambda _, audience: TEXTS[audience.language].take_over_announced()
)
SENTENCES = (
    LogDescription(
        RivalSeen, lambda seen, log: f"another installation wrote in {log.format_item(seen.item)}"
    ),
    LogDescription(StoodBack, lambda *_: "this installation stands back"),
    LogDescription(TakeOverAsked, lambda *_: "the operator asked this installation to take over"),
    LogDescription(
        TakeOverFound,
        lambda found, log: (
            f"a comment in {log.format_item(found.item)} shows that this installation had taken over"
        ),
    ),
    LogDescription(TookOver, lambda *_: "this installation took over"),
)
