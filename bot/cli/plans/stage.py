"""Words where a plan is for ``ecos status``."""

from dataclasses import replace

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.client.service import read_live_facts
from bot.cli.output.times import format_duration
from bot.features.oversight.awareness.stage.description import StageDescription, describe_plan_stage
from bot.features.oversight.awareness.stage.finder import StageFinder
from bot.features.oversight.awareness.stage.position import PlanCondition
from bot.features.oversight.awareness.stage.usage import PlanUsage
from bot.orchestrator.why.bot_report import BotReport
from bot.system.clock import wall_clock

_CONDITIONS_NAMED_BY_HEADLINE = (
    PlanCondition.PLANNING,
    PlanCondition.PROPOSED,
    PlanCondition.REVIEW,
    PlanCondition.MERGED,
)


def find_stage(ledger: LedgerView, report: BotReport | None, plan: IssueId) -> StageDescription | None:
    """Describe the stage of ``plan``. A view of the past has no ``report``, no turns, and so no stage."""
    if report is None or plan not in ledger.state.items:
        return None
    audience = replace(ledger.build_audience(), now=max(ledger.state.recorded_at, wall_clock()))
    finder = StageFinder(audience, read_live_facts(report))
    return describe_plan_stage(plan, finder, audience.language)


def format_headline(stage: StageDescription, usage: PlanUsage) -> str:
    """Return a line such as "3 of 3 ready for review · 18 min · $1.50"."""
    label = "" if stage.condition in _CONDITIONS_NAMED_BY_HEADLINE else f"{stage.label}: "
    parts = [label + stage.headline, *stage.details]
    if usage.seconds:
        parts.append(format_duration(usage.seconds))
    if usage.dollars:
        parts.append(f"{'at most ' if usage.is_cost_estimated else ''}${usage.dollars:.2f}")
    return " · ".join(parts)
