"""Arranges the prediction of a merge for ``/ecos plan`` and the review, and words it. Pure."""

from collections.abc import Collection

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, Language
from bot.features.pulls.merging.guards.check_guard import CHECK_CAUSES
from bot.features.pulls.merging.request.prediction_data import MergePrediction, OmissionReason
from bot.features.pulls.merging.request.selection import find_open_pulls, list_pulls_in_cycle
from bot.features.pulls.merging.texts import TEXTS, explain_cycle, explain_halt, explain_omission
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import MergeSequence, MergeStep, compute_merge_sequence_around, is_pull
from bot.state.feature_tables.merges import MergeStage, find_merge_request
from bot.text.advice import fit_on_one_line
from bot.text.templates import Markdown


class ExplainedSequence(Record):
    """The merge order around an item, in which only what will merge is free."""

    sequence: MergeSequence
    remarks: dict[IssueId, Markdown]
    """What halts a pull request, unless the list of its dependencies says it all."""
    merged: tuple[MergeStep, ...]
    """The pull requests that ecos has merged, but not read since. They are not in ``sequence``."""
    needing_own_request: frozenset[IssueId]
    """The pull requests that the plan's merge does not take, although a request of their own may merge them."""


def explain_sequence(
    item: IssueId, prediction: MergePrediction, audience: Audience, language: Language
) -> ExplainedSequence:
    """Arrange the pull requests of a plan, or those around a pull request, as ``prediction`` says."""
    inferred = [row for row in prediction.left_out if row.inferred_issue and audience.can_see_item(row.pull)]
    sequence = compute_merge_sequence_around(item, audience, (row.pull for row in inferred))
    steps = {step.item: step for step in (*sequence.free, *sequence.stopped)}
    merged = tuple(steps.pop(pull) for pull in [*steps] if _is_merged_by_request(pull, audience))
    refused = [row for row in prediction.left_out if row.why is not OmissionReason.WAITS or row.unreadable]
    remarks = {row.pull: explain_omission(row, audience, language, "") for row in (*refused, *inferred)}
    needing_own_request = {row.pull for row in (*refused, *inferred) if row.needs_own_request}
    if is_pull(item, audience):
        listed = [step.item for step in sequence.free if step.item in steps and step.item not in remarks]
    else:
        listed = [pull for pull in prediction.listed if pull in steps]
        elsewhere = TEXTS[language].omission(why="elsewhere", names="", command="")
        outside_plan = steps.keys() - find_open_pulls(item, audience) - remarks.keys()
        remarks |= dict.fromkeys(outside_plan, elsewhere)
        needing_own_request |= outside_plan
    remarks |= {
        halted.pull: explain_halt(halted, item, audience, language) for halted in prediction.halted if halted.is_notable
    }
    free = [pull for pull in listed if not prediction.will_stop(pull)]
    stopped = tuple(step for pull, step in steps.items() if pull not in free)
    return ExplainedSequence(
        sequence=replace(sequence, free=tuple(steps[pull] for pull in free), stopped=stopped),
        remarks=remarks,
        merged=merged,
        needing_own_request=frozenset(needing_own_request),
    )


def describe_merge_condition(pulls: Collection[IssueId], prediction: MergePrediction, language: Language) -> Markdown:
    """Return the words that follow "can merge" if one of ``pulls``, which will not stop, must wait first."""
    waits = [halted for halted in prediction.halted if halted.pull in pulls and halted.is_notable]
    is_for_checks = all(wait.note and wait.note.cause in CHECK_CAUSES for wait in waits)
    return TEXTS[language].merge_condition(is_for_checks=is_for_checks) if waits else Markdown("")


def _is_merged_by_request(pull: IssueId, audience: Audience) -> bool:
    found = find_merge_request(pull, audience.state)
    return found is not None and found[1].stage is MergeStage.MERGED


def explain_stop(
    pull: IssueId, explained: ExplainedSequence, audience: Audience, language: Language
) -> Markdown | None:
    """Say why ``pull`` will not merge, unless the list of its dependencies says it all."""
    cycle = list_pulls_in_cycle(pull, explained.sequence, audience)
    return explained.remarks.get(pull) or (fit_on_one_line(explain_cycle(cycle, audience, language)) if cycle else None)
