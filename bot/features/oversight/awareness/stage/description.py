"""Words the position of a plan for pages and the terminal: its stage, its headline, and the next step."""

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.split.batches.left_out import describe_left_out_repositories
from bot.features.oversight.awareness.stage.finder import StageFinder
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

TEXTS = MessageTemplates(__file__)


@dataclass(frozen=True, slots=True)
class StageDescription:
    """Where a plan is, in plain text."""

    stage: PlanStage
    condition: PlanCondition
    is_held: bool
    """Whether a person must remove an obstacle."""
    label: str
    """The condition in a few words, such as "Agents at work"."""
    headline: str
    """Such as "3 of 3 ready for review"."""
    details: tuple[str, ...]
    """What the headline leaves out, such as "1 dropped"."""
    counts: StageCounts
    next_text: str
    """The words on the next button. They are empty if there is nothing to press."""
    next_path: str
    """The page of the dashboard to which that button leads."""


def describe_plan_stage(plan: IssueId, finder: StageFinder, language: Language) -> StageDescription | None:
    """Describe where ``plan`` is, or return None if it has no stage, as when only people work on it."""
    position = finder.find_position(plan)
    return describe_position(plan, position, finder.audience, language) if position else None


def describe_position(
    plan: IssueId, position: PlanPosition, audience: Audience, language: Language
) -> StageDescription:
    texts = TEXTS[language]
    condition = position.condition
    stage = STAGE_BY_CONDITION[condition]
    counts = position.counts
    next_path = _find_next_path(plan, position, audience)
    awaited = audience.render_short_name(position.awaited) if position.awaited else ""
    return StageDescription(
        stage=stage,
        condition=condition,
        is_held=condition in OBSTRUCTED_CONDITIONS,
        label=str(texts.label(condition=condition.value, awaited=awaited)),
        headline=str(texts.headline(condition=condition.value, stage=stage.value, counts=counts)),
        details=(
            *str(texts.details(stage=stage.value, counts=counts)).splitlines(),
            *map(strip_markdown, describe_left_out_repositories(plan, audience, language)),
        ),
        counts=counts,
        next_text=str(texts.next_button(condition=condition.value)) if next_path else "",
        next_path=next_path,
    )


def _find_next_path(plan: IssueId, position: PlanPosition, audience: Audience) -> str:
    item = position.merge or position.awaited or plan
    target = f"{audience.state.repositories[item.repo].snapshot.name}/{item.number}"
    match position.condition:
        case PlanCondition.PLANNING | PlanCondition.FILING:
            return ""
        case PlanCondition.PROPOSED:
            return f"/drafts/{position.proposal}"
        case PlanCondition.AT_WORK | PlanCondition.WAITING:
            return "/runs"
        case PlanCondition.STANDS_STILL | PlanCondition.BRANCH_HARMED:
            return f"/masters/{target}#needs" if plan in audience.work.masters else "/"
        case PlanCondition.AFTER_OTHER_WORK:
            return f"/issues/{target}"
        case PlanCondition.REVIEW | PlanCondition.WORKFLOWS:
            return f"/review/{target}"
        case _:
            return f"/merge/{target}" if audience.is_open(plan) else ""
