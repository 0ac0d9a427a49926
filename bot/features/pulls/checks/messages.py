"""Defines the replies to ``/ecos waive`` and ``/ecos unwaive``, and how `ecos why` describes the facts about checks."""

from bot.features.pulls.checks.facts import (
    CheckWanted,
    CycleShown,
    DependenciesWaived,
    QueueChanged,
    ResultShown,
    WaiverWithdrawn,
)
from bot.features.pulls.checks.rendering import TEXTS
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.kind import kind
from bot.record.message import Message


@kind("waive-confirmed")
class WaiveConfirmed(Message):
    """The reply that confirms ``/ecos waive``."""

    count: int = 0
    """The number of dependencies that are waived."""


@kind("unwaive-confirmed")
class UnwaiveConfirmed(Message):
    """The reply that confirms ``/ecos unwaive``."""

    news: bool = True
    """False if nothing had been waived."""


@kind("not-a-pull")
class NotAPull(Message):
    """The reply to a command for pull requests that was written on an issue."""


MESSAGE_RENDERERS = (
    MessageRenderer(WaiveConfirmed, lambda message, audience: TEXTS[audience.language].waived(count=message.count)),
    MessageRenderer(UnwaiveConfirmed, lambda message, audience: TEXTS[audience.language].unwaived(news=message.news)),
    MessageRenderer(NotAPull, lambda _, audience: TEXTS[audience.language].no_pull()),
)


def _describe_dependencies_waived(fact: DependenciesWaived, log: LogFormatter) -> str:
    reason = f", {log.quote_span(fact.reason)}" if fact.reason else ""
    names = ", ".join(map(log.format_item, fact.targets))
    return f"{format_provenance(fact.provenance)} lets {log.format_item(fact.item)} merge before {names}{reason}"


def _describe_queue_changed(fact: QueueChanged, log: LogFormatter) -> str:
    verb = "tries out" if fact.present else "no longer tries out"
    return f"the merge queue {verb} {log.format_item(fact.item)} as {fact.commit[:7]}"


LOG_DESCRIPTIONS = (
    LogDescription(DependenciesWaived, _describe_dependencies_waived),
    LogDescription(
        WaiverWithdrawn,
        lambda fact, log: f"{format_provenance(fact.provenance)} lets {log.format_item(fact.item)} wait again",
    ),
    LogDescription(CheckWanted, lambda fact, log: f"the check of {log.format_item(fact.item)} is written again"),
    LogDescription(QueueChanged, _describe_queue_changed),
    LogDescription(ResultShown, lambda ended, log: f"with the result {ended.conclusion}"),
    LogDescription(
        CycleShown,
        lambda ended, log: f"with {len(ended.path) - 1} items in a cycle" if ended.path else "without a cycle",
    ),
)
