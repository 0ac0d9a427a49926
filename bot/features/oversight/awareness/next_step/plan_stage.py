"""Describes the stage of a plan together with the button of its next step."""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Language
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.next_step.wording import describe_step
from bot.features.oversight.awareness.stage.description import StageDescription, describe_position
from bot.orchestrator.say.suggestions import render_waiting_count


def describe_plan_stage(plan: IssueId, finder: StepFinder, language: Language) -> StageDescription | None:
    """Describe where ``plan`` is, or return None if it has no stage, as when only people work on it."""
    position = finder.stages.find_position(plan)
    if position is None:
        return None
    step = describe_step(finder.find_step(plan), finder.audience, language)
    stage = describe_position(plan, position, finder.audience, language)
    waiting = str(render_waiting_count(plan, finder.audience, language))
    details = (*stage.details, waiting) if waiting else stage.details
    return replace(stage, details=details, next_text=step.button, next_path=step.path)
