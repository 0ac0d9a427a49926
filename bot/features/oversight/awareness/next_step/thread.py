"""Gives the report of a merge its last sentence. Pure."""

from collections.abc import Collection

from bot.basics.vocabulary import IssueId
from bot.features.oversight.awareness.next_step.finder import find_step_without_runners
from bot.features.oversight.awareness.next_step.step import StepKind
from bot.features.oversight.awareness.next_step.wording import render_step
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.orchestrator.say.audience import Audience


def render_step_in_thread(
    item: IssueId, audience: Audience, prediction: MergePrediction | None, advised: Collection[IssueId]
) -> str:
    step = find_step_without_runners(item, audience, prediction=prediction)
    if step.kind is StepKind.REPAIR and step.item in advised:
        return ""
    return str(render_step(step, audience, audience.language))
