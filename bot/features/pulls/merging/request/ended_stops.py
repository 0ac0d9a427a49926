"""Decides which stops of an ended request to merge still hold. No other code decides that. Pure.

The judge says what a new request would do. A stop whose cause a prediction cannot show, such as a failed test of
a library's user, holds until a push.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.request.prediction_data import MergePrediction, OmissionReason
from bot.state.feature_tables.merges import (
    MergeCause,
    MergeNote,
    MergeRequest,
    MergeStage,
    RequestedPull,
    StopRecheck,
    drop_outdated_stop,
    find_merge_request,
)
from bot.state.feature_tables.pull_tests import find_pin_obstacle
from bot.state.model import State
from bot.work.graph import find_reachable

NO_STOP = StopRecheck(MergeStage.WAITING)

_UNPREDICTABLE_STAGES = (
    MergeStage.NEW_COMMIT,
    MergeStage.RETARGETED,
    MergeStage.DRAFT,
    MergeStage.CHANGES_REQUESTED,
    MergeStage.REFUSED,
    MergeStage.CANCELLED,
    MergeStage.MOVED,
)
"""The stages that a person's word has caused, or that only an attempt to merge shows."""
_UNPREDICTABLE_CAUSES = (
    MergeCause.TEST_DUE,
    MergeCause.TEST_FAULT,
    MergeCause.TEST_CONFLICT,
    MergeCause.PINS_CHANGED,
    MergeCause.BRANCH_UNTESTED,
    MergeCause.NO_WRITE_RIGHT,
    MergeCause.NO_WORKFLOW_RIGHT,
    MergeCause.GITHUB_REFUSED,
)
_PREDICTABLE_CAUSES = (MergeCause.REPAIR_PENDING, MergeCause.REMOVED_COMMIT, MergeCause.REMOVED_COMMIT_AND_MERGES)
"""The causes that a prediction shows, although their stages are among the unpredictable ones."""
_WAITS_FOR_OTHERS = (MergeCause.TURN, MergeCause.DEPENDENT_PENDING)
_STAGES_ABOUT_CHECKS = (MergeStage.CHECKS_FAILED, MergeStage.PROTECTED, MergeStage.EXPIRED)
_STAGES_ENDED_BY_ASKING = (
    MergeStage.NEW_COMMIT,
    MergeStage.RETARGETED,
    MergeStage.CLOSED,
    MergeStage.DRAFT,
    MergeStage.CHANGES_REQUESTED,
    MergeStage.MOVED,
    MergeStage.TURNED_OFF,
)
_CAUSES_ENDED_BY_ASKING = (
    # The next list shows what the last one did not.
    MergeCause.PINS_CHANGED,
    MergeCause.BRANCH_UNTESTED,
    # A prediction shows these if they still hold.
    MergeCause.TEST_FAILED,
    MergeCause.DEPENDENCY_STOPPED,
    MergeCause.DEPENDENT_STOPPED,
)


def ends_by_asking_again(requested: RequestedPull) -> bool:
    """Return whether a new request gets past the stop of ``requested``, unless a prediction shows otherwise."""
    note = requested.note
    if note is None or requested.stage in _STAGES_ENDED_BY_ASKING:
        return requested.stage in _STAGES_ENDED_BY_ASKING
    is_shown_by_list = note.gap is not None or note.has_doubts
    return not note.users and (note.cause in _CAUSES_ENDED_BY_ASKING or is_shown_by_list)


def can_recheck(requested: RequestedPull) -> bool:
    """Return whether a prediction can show that the cause for which ``requested`` has stopped is gone."""
    cause = requested.note.cause if requested.note else None
    if cause in _PREDICTABLE_CAUSES:
        return True
    has_own_pins_failed = cause is MergeCause.PINS_FAILED and requested.stage is MergeStage.CHECKS_FAILED
    has_user_failed = requested.note is not None and bool(requested.note.users)
    is_github_only = requested.note is not None and requested.note.github_only is not None
    is_unpredictable = requested.stage in _UNPREDICTABLE_STAGES or (
        cause in _UNPREDICTABLE_CAUSES and not is_github_only
    )
    return not (is_unpredictable or has_own_pins_failed or has_user_failed)


def list_stops(request: MergeRequest, state: State) -> list[RequestedPull]:
    """List the open pull requests that ``request`` has stopped, and that have had no push or other request since."""
    stops = []
    for requested in request.pulls:
        last = find_merge_request(requested.pull, state)
        is_last = last is not None and last[0].entry == request.entry
        is_open = requested.pull in state.items and state.items[requested.pull].is_open_pull
        has_push = drop_outdated_stop(requested, request, state).stage is MergeStage.NEW_COMMIT
        if requested.has_stopped and is_last and is_open and not has_push:
            stops.append(requested)
    return stops


def recheck_stops(request: MergeRequest, prediction: MergePrediction, state: State) -> dict[IssueId, StopRecheck]:
    """Say for each stop of ``request`` what would stop a new request there. One that is not known is left out."""
    stops = list_stops(request, state)
    found = {requested.pull: _recheck_own_stop(requested, prediction, state) for requested in stops}
    standing = [requested.pull for requested in stops if not found[requested.pull] and requested.recheck != NO_STOP]
    rechecks = {}
    for requested in stops:
        recheck = found[requested.pull]
        if recheck == NO_STOP:
            recheck = _find_stop_for_others(requested, standing, request) or NO_STOP
        if recheck:
            rechecks[requested.pull] = recheck
    return rechecks


def _recheck_own_stop(requested: RequestedPull, prediction: MergePrediction, state: State) -> StopRecheck | None:
    """Return where ``prediction`` stops ``requested``, or None if it does not show whether the old cause is gone."""
    pull = requested.pull
    if not can_recheck(requested) or not state.policy.merge:
        return None
    if pull not in prediction.listed:
        lacks_dependency = any(row.pull == pull and row.why is OmissionReason.WAITS for row in prediction.left_out)
        return StopRecheck(MergeStage.DEPENDENCY) if lacks_dependency else None
    # A new request tries the pins again, so the prediction shows no obstacle of theirs.
    may_be_for_pins = requested.note is None and requested.stage in (MergeStage.DEPENDENCY, MergeStage.EXPIRED)
    if may_be_for_pins and find_pin_obstacle(pull, requested.head, state):
        return None
    halted = next((halted for halted in prediction.halted if halted.pull == pull), None)
    if halted and halted.stage is not MergeStage.WAITING:
        return StopRecheck(halted.stage, replace(halted.note, is_tested_again=False) if halted.note else None)
    has_own_wait = halted and halted.note and halted.note.cause not in _WAITS_FOR_OTHERS
    # A check that runs again may fail again, and one that is awaited may never come.
    return None if has_own_wait and requested.stage in _STAGES_ABOUT_CHECKS else NO_STOP


def _find_stop_for_others(
    requested: RequestedPull, standing: list[IssueId], request: MergeRequest
) -> StopRecheck | None:
    """Return the stop of ``requested`` for those of the ``standing`` stops that it cannot merge without."""
    dependents = {other.pull: other.dependents for other in request.pulls if other.stage is not MergeStage.MERGED}

    def list_neighbours(pull: IssueId) -> list[IssueId]:
        return [other for other in dependents if other in dependents[pull] or pull in dependents[other]]

    family = {*find_reachable(requested.pull, list_neighbours)}
    related = [pull for pull in standing if pull in family]
    if not related:
        return None
    if held_dependents := [pull for pull in related if pull in requested.dependents]:
        return StopRecheck(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_STOPPED, items=(held_dependents[0],)))
    needed = [pull for pull in dependents if requested.pull in dependents[pull]]
    if not needed:  # It is held through a dependent that also needs one of the related.
        waiting = next(pull for pull in requested.dependents if pull in dependents)
        return StopRecheck(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENT_STOPPED, items=(waiting,)))
    named = [pull for pull in needed if pull in related] or needed
    return StopRecheck(MergeStage.DEPENDENCY, MergeNote(MergeCause.DEPENDENCY_STOPPED, items=tuple(named)))
