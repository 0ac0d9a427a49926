"""Renders the replies to ``/ecos adopt``, and describes the log entries of adoption for `ecos why`."""

from typing import ClassVar

from bot.features.upkeep.adoption.facts import AdoptionStopped, InstallationAdopted
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.kind import kind
from bot.record.leaving import EditedRepliesKept, LeaveThreadRequested
from bot.record.message import Message
from bot.text.templates import MessageTemplates


@kind("adoption-confirmed")
class AdoptionConfirmed(Message):
    """The reply which confirms that ecos is adopted."""

    news: bool = True
    """False if ecos was adopted there already."""
    has_installation: bool = True
    """False if ecos knew no installation in which it could be adopted."""

    @property
    def failed(self) -> bool:  # type: ignore[override]
        """Whether the command came too early, and must be given again."""
        return not self.has_installation


@kind("adoption-ended")
class AdoptionEnded(Message):
    """The reply which confirms that an adoption has ended."""

    news: bool
    """False if ecos was not adopted there."""
    everywhere: bool
    """Whether the command was for all installations."""


@kind("stop-refused")
class StopRefused(Message):
    """The reply which refuses to end an adoption, because the policy lists the owner as adopted."""

    failed: ClassVar[bool] = True


TEXTS = MessageTemplates(__file__)


def _render_confirmation(message: AdoptionConfirmed, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    if not message.has_installation:
        return texts.adoption_lacks_installation()
    return texts.adoption_confirmed(news=message.news, everywhere=audience.where is None)


MESSAGE_RENDERERS = (
    MessageRenderer(
        AdoptionEnded,
        lambda message, audience: TEXTS[audience.language].adoption_ended(
            news=message.news, everywhere=message.everywhere
        ),
    ),
    MessageRenderer(StopRefused, lambda _, audience: TEXTS[audience.language].stop_refused()),
    MessageRenderer(AdoptionConfirmed, _render_confirmation),
)


def _describe_adopted(fact: InstallationAdopted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} allowed ecos to write by itself in installation {fact.installation}"


def _describe_adoption_stopped(fact: AdoptionStopped, log: LogFormatter) -> str:
    return (
        f"{format_provenance(fact.provenance)} stopped ecos from writing by itself in installation {fact.installation}"
    )


LOG_DESCRIPTIONS = (
    LogDescription(InstallationAdopted, _describe_adopted),
    LogDescription(AdoptionStopped, _describe_adoption_stopped),
    LogDescription(
        LeaveThreadRequested, lambda inbound, log: f"the operator had ecos leave {log.format_item(inbound.item)}"
    ),
    LogDescription(EditedRepliesKept, lambda detail, _: f"replies that a person edited stay: {len(detail.replies)}"),
)
