"""Words where a plan is for ``ecos status``."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.cli.client.ledger import LedgerView
from bot.cli.output.summary import quote_command
from bot.cli.output.times import format_duration
from bot.cli.plans.next_step import build_step_finder
from bot.features.agents.runs.turn import Mover
from bot.features.oversight.awareness.next_step.plan_stage import describe_plan_stage
from bot.features.oversight.awareness.stage.description import StageDescription, describe_position
from bot.features.oversight.awareness.stage.position import PlanCondition
from bot.features.oversight.awareness.stage.usage import PlanUsage
from bot.orchestrator.why.bot_report import BotReport
from bot.state.views import get_issue_ref

_CONDITIONS_NAMED_BY_HEADLINE = (
    PlanCondition.PLANNING,
    PlanCondition.PROPOSED,
    PlanCondition.REVIEW,
    PlanCondition.MERGED,
    PlanCondition.REVERTED,
)


def find_stage(ledger: LedgerView, report: BotReport | None, plan: IssueId) -> StageDescription | None:
    """Describe the stage of ``plan``. A view of the past has no ``report``, no turns, and so no stage."""
    if report is None or plan not in ledger.state.items:
        return None
    finder = build_step_finder(ledger, report)
    return describe_plan_stage(plan, finder, finder.audience.language)


def describe_plans_awaiting_person(ledger: LedgerView, report: BotReport) -> Iterator[str]:
    """Yield a line for each open plan that goes on only once a person has decided or removed an obstacle."""
    finder = build_step_finder(ledger, report)
    audience = finder.audience
    for plan in sorted(plan for plan in audience.work.masters if plan in ledger.state.items and audience.is_open(plan)):
        position = finder.stages.find_position(plan)
        if position and finder.find_step(plan).mover is Mover.PERSON:
            stage = describe_position(plan, position, audience, audience.language)
            name = str(get_issue_ref(ledger.state, plan))
            yield f"Your turn in {name}: {_label_headline(stage)}.\n  What to do: {quote_command('plan', name)}"


def _label_headline(stage: StageDescription) -> str:
    """Return the headline, after the plan's condition unless the headline says that itself."""
    return stage.headline if stage.condition in _CONDITIONS_NAMED_BY_HEADLINE else f"{stage.label}: {stage.headline}"


def format_headline(stage: StageDescription, usage: PlanUsage) -> str:
    """Return a line such as "3 of 3 ready for review · 18 min of agent time · $1.50"."""
    return " · ".join(filter(None, (_label_headline(stage), *stage.details, format_usage(usage))))


def format_usage(usage: PlanUsage) -> str:
    """Return words such as "18 min of agent time · $1.50", or nothing if no agent has worked."""
    parts = []
    if usage.seconds:
        parts.append(f"{format_duration(usage.seconds)} of agent time")
    if usage.dollars:
        parts.append(f"{'at most ' if usage.is_cost_estimated else ''}${usage.dollars:.2f}")
    return " · ".join(parts)
