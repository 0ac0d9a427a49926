"""Renders the replies to ``/ecos adopt``."""

from typing import ClassVar

from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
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

    def render(self, audience: Audience) -> str:
        texts = TEXTS[audience.language]
        if not self.has_installation:
            return texts.adoption_lacks_installation()
        return texts.adoption_confirmed(news=self.news, everywhere=audience.where is None)


@kind("adoption-ended")
class AdoptionEnded(Message):
    """The reply which confirms that an adoption has ended."""

    news: bool
    """False if ecos was not adopted there."""
    everywhere: bool
    """Whether the command was for all installations."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].adoption_ended(news=self.news, everywhere=self.everywhere)


@kind("stop-refused")
class StopRefused(Message):
    """The reply which refuses to end an adoption, because the policy lists the owner as adopted."""

    failed: ClassVar[bool] = True

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].stop_refused()


TEXTS = MessageTemplates(__file__)
