"""Gives pages the stage of a plan with its time and cost, for ``plan/stage.html``."""

from dataclasses import dataclass

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.dashboard.cache import PageCache
from bot.dashboard.controls import may_take_step
from bot.dashboard.page import BotParts, Viewer
from bot.dashboard.runs.rows import UsageRow
from bot.dashboard.runs.usage import may_see_cost
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.plan_stage import describe_plan_stage
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.stage.description import StageDescription
from bot.features.oversight.awareness.stage.usage import PlanUsage, sum_plan_usage
from bot.features.oversight.review.data import NamedItem


@dataclass(frozen=True, slots=True)
class StageCard:
    """Where a plan is, and what it has used. A plan on which only people work has neither."""

    stage: StageDescription | None = None
    usage: UsageRow | None = None


async def build_stage_card(viewer: Viewer, parts: BotParts, plan: IssueId) -> StageCard:
    def compute(reader: Viewer) -> tuple[StageDescription, StepKind, PlanUsage] | None:
        audience = reader.audience
        finder = StepFinder(audience, reader.live)
        stage = describe_plan_stage(plan, finder, audience.state.policy.language)
        return (stage, finder.find_step(plan).kind, sum_plan_usage(plan, audience.work)) if stage else None

    cached = await parts.get_shared(PageCache).get_or_compute(plan, viewer, compute, "stage")
    if cached is None:
        return StageCard()
    stage, step, usage = cached
    offered = await remove_forbidden_step(stage, step, viewer.describe_item(plan), viewer)
    return StageCard(offered, await _describe_usage(viewer, usage))


async def remove_forbidden_step(
    stage: StageDescription, step: StepKind, plan: NamedItem, viewer: Viewer
) -> StageDescription:
    """Return ``stage``, without the button of the next ``step`` if the viewer may not take that."""
    return stage if await may_take_step(step, plan, viewer) else replace(stage, next_text="", next_path="")


async def _describe_usage(viewer: Viewer, usage: PlanUsage) -> UsageRow | None:
    if not (usage.seconds or usage.dollars):
        return None
    if not await may_see_plan_cost(viewer, usage):
        return UsageRow(seconds=usage.seconds, dollars=None, estimated=False)
    return UsageRow(seconds=usage.seconds, dollars=usage.dollars, estimated=usage.is_cost_estimated)


async def may_see_plan_cost(viewer: Viewer, usage: PlanUsage) -> bool:
    """Return whether the viewer may see the cost of each part of the sum."""
    item_by_repo = {item.repo: item for item in usage.items}
    return all([await may_see_cost(viewer, item) for item in item_by_repo.values()])
