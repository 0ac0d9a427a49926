"""Defines the replies to ``/ecos waive`` and ``/ecos unwaive``."""

from bot.features.pulls.checks.rendering import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message


@kind("waive-confirmed")
class WaiveConfirmed(Message):
    """The reply that confirms ``/ecos waive``."""

    count: int = 0
    """The number of dependencies that are waived."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].waived(count=self.count)


@kind("unwaive-confirmed")
class UnwaiveConfirmed(Message):
    """The reply that confirms ``/ecos unwaive``."""

    news: bool = True
    """False if nothing had been waived."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].unwaived(news=self.news)


@kind("not-a-pull")
class NotAPull(Message):
    """The reply to a command for pull requests that was written on an issue."""

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].no_pull()
