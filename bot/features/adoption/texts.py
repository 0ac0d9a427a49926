"""The reply in the thread, and the sentence of `ecos why`."""

from typing import ClassVar

from bot.features.adoption.facts import Adopted, AdoptionStopped
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.kind import kind
from bot.record.leaving import RepliesKept, ThreadLeft
from bot.record.message import Message
from bot.text.templates import Texts


@kind("adoption-confirmed")
class AdoptionConfirmed(Message):
    """``news`` is false if ecos was adopted there already."""

    news: bool = True


@kind("adoption-ended")
class AdoptionEnded(Message):
    """``news`` is false if ecos was not adopted there."""

    news: bool
    everywhere: bool


@kind("stop-refused")
class StopRefused(Message):
    """The policy lists the owner as adopted."""

    failed: ClassVar[bool] = True


TEXTS = Texts(__file__)

WORDINGS = (
    MessageRenderer(
        AdoptionEnded,
        lambda message, to: TEXTS[to.language].adoption_ended(
            news=message.news, everywhere=message.everywhere
        ),
    ),
    MessageRenderer(StopRefused, lambda _, to: TEXTS[to.language].stop_refused()),
    MessageRenderer(
        AdoptionConfirmed,
        lambda message, audience: TEXTS[audience.language].adoption_confirmed(
            news=message.news, everywhere=audience.where is None
        ),
    ),
)


def _adopted(fact: Adopted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} allowed ecos to write by itself in installation {fact.installation}"


def _stopped(fact: AdoptionStopped, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} stopped ecos from writing by itself in installation {fact.installation}"


SENTENCES = (
    LogDescription(Adopted, _adopted),
    LogDescription(AdoptionStopped, _stopped),
    LogDescription(
        ThreadLeft, lambda one, log: f"the operator had ecos leave {log.format_item(one.item)}"
    ),
    LogDescription(
        RepliesKept, lambda one, _: f"replies that a person edited stay: {len(one.replies)}"
    ),
)
