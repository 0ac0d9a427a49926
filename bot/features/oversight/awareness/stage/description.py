"""Words the position of a plan for pages and the terminal: its stage and its headline."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.batches.left_out import describe_left_out_repositories
from bot.features.oversight.awareness.stage.position import (
    OBSTRUCTED_CONDITIONS,
    STAGE_BY_CONDITION,
    PlanCondition,
    PlanPosition,
    PlanStage,
    StageCounts,
)
from bot.orchestrator.say.audience import Audience
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import MessageTemplates
from bot.work.count import PlanCount, count_plan
from bot.work.revert_states import RevertState, list_revert_notices
from bot.work.texts import render_also_open

TEXTS = MessageTemplates(__file__)
_STAGES_OF_MERGE = (PlanStage.MERGING, PlanStage.MERGED)


class StageDescription(Record):
    """Where a plan is, in plain text."""

    stage: PlanStage
    condition: PlanCondition
    is_held: bool
    """Whether a person must remove an obstacle."""
    has_work_left: bool
    """Whether the plan is merged, but something of it is still open."""
    label: str
    """The condition in a few words, such as "Agents at work"."""
    headline: str
    """Such as "3 of 3 ready for review", or "3 issues ready for review" if the plan's count has another total."""
    details: tuple[str, ...]
    """What the headline leaves out, such as "1 dropped"."""
    counts: StageCounts
    revert: RevertState | None = None
    """What reverts do to its merged work, unless ``condition`` says that all of it is reverted."""
    next_text: str = ""
    """The words on the button of the next step, which ``describe_plan_stage`` adds. Without any, there is none."""
    next_path: str = ""
    """The page of the dashboard to which that button leads."""


def describe_position(
    plan: IssueId, position: PlanPosition, audience: Audience, language: Language
) -> StageDescription:
    texts = TEXTS[language]
    condition = position.condition
    stage = STAGE_BY_CONDITION[condition]
    counts = position.counts
    awaited = audience.render_short_name(position.awaited) if position.awaited else ""
    plan_count = count_plan(plan, audience.work)
    has_work_left = stage is PlanStage.MERGED and _has_work_left(counts, plan_count)
    # A reader must never see two totals, so the headline has one only if it is that of the plan's count.
    # Before a merge, the headline leaves out the issues that are done.
    covers_all_issues = stage in _STAGES_OF_MERGE or not counts.done
    has_total = covers_all_issues and counts.total == plan_count.total and not has_work_left
    details = []
    to_come = counts.total - counts.done - counts.held - (0 if stage in _STAGES_OF_MERGE else counts.ready)
    if to_come and not has_total:
        details.append(str(texts.to_come(count=to_come)))
    shows_plan_count = bool(counts.total and plan_count.total and (plan_count.also_open or not has_total))
    if shows_plan_count:
        also_open = render_also_open(plan_count.also_open, language)
        details.append(str(texts.plan_count(done=plan_count.done, total=plan_count.total, also_open=also_open)))
    shows_tasks = not shows_plan_count or counts.tasks > plan_count.also_open
    details += str(texts.details(counts=counts, shows_tasks=shows_tasks)).splitlines()
    details += map(strip_markdown, describe_left_out_repositories(plan, audience, language))
    revert = next((notice.state for notice in list_revert_notices(plan, audience.work)), None)
    if revert and condition in (PlanCondition.MERGED, PlanCondition.REVERTED):
        label = texts.revert_label(state=revert.value)
    else:
        label = texts.label(condition=condition.value, awaited=awaited, has_work_left=has_work_left)
    return StageDescription(
        stage=stage,
        condition=condition,
        is_held=condition in OBSTRUCTED_CONDITIONS,
        has_work_left=has_work_left,
        label=str(label),
        headline=str(texts.headline(condition=condition.value, stage=stage.value, counts=counts, has_total=has_total)),
        details=tuple(details),
        counts=counts,
        revert=revert,
    )


def _has_work_left(counts: StageCounts, plan_count: PlanCount) -> bool:
    """Return whether anything is open in a plan whose issues are all merged."""
    return bool(counts.unclosed or plan_count.also_open or counts.manual_steps or counts.tasks)
