"""The log entries about requests to merge, and how they change the state."""

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId
from bot.features.pulls.merging.request.landing_facts import store_landing
from bot.record.detail import FeatureDetail
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    MergeNote,
    MergeRequest,
    MergeStage,
    RequestedPull,
    StopRecheck,
)
from bot.state.fold.facts import FactFold
from bot.state.model import State

REQUEST_LIFETIME = DAY
"""How long a request to merge is valid, from when it was written."""
RESULT_RETENTION = Duration(7 * DAY)
"""How long the result of a request to merge is kept and shown."""


@kind("merge-outcome")
class MergeOutcome(FeatureDetail):
    """Records the stage in which a write left its pull request, such as merged or in conflict."""

    stage: MergeStage
    note: MergeNote | None = None
    merge_commit: str = ""


@kind("merge-called")
class MergeCalled(FeatureInbound):
    """Reports that somebody asked for a merge, or cancelled one, on the terminal or the dashboard."""

    item: IssueId
    request: MergeRequest | None
    """The request, or ``None`` for a cancellation."""
    pulls: tuple[IssueId, ...] = ()
    """The pull requests of ``item``, for a cancellation."""


@kind("merge-step-due")
class MergeStepDue(FeatureInbound):
    """Reports the next step for one pull request of the request to merge ``item``."""

    item: IssueId
    at: Instant
    """The time of the request, which tells it from other requests for ``item``."""
    pull: IssueId
    stage: MergeStage
    """The stage that ``pull`` has reached. ``WAITING`` means that it is time to merge it."""
    is_draft: bool = False
    """Whether ``pull`` is a draft, which is to be marked as ready instead of merged."""
    judged_at: Instant = Instant(0)
    """When ecos found that it is time to merge ``pull`` or to mark it as ready."""
    new_head: str = ""
    """The new head of ``pull``, if the step is to let the request cover that commit."""
    merges_base: bool = False
    """Whether ``new_head`` merges the base. Otherwise it moves pins."""
    old_head: str = ""
    """The commit that ``new_head`` merges the base into, if ecos found that only after its request had ended."""
    is_behind: bool = False
    """Whether the branch of ``pull`` is to be updated instead of merged."""
    note: MergeNote | None = None
    base_commit: str = ""
    """The newest commit of the base, if it is time to merge ``pull``."""
    merge_commit: str = ""


@kind("merge-wait-changed")
class MergeWaitChanged(FeatureInbound):
    """Reports that ``pull`` of the request that was made for ``item`` at the time ``at`` waits for something else."""

    item: IssueId
    at: Instant
    pull: IssueId
    note: MergeNote | None
    recheck: StopRecheck | None = None
    """What a new request would find, if ``pull`` has stopped."""


@kind("merge-report-due")
class MergeReportDue(FeatureInbound):
    """Reports that no pull request of the request for ``item`` waits any more, so its result can be posted."""

    item: IssueId


@kind("merge-requested")
class MergeRequested(Fact):
    """Records a request to merge the plan or pull request ``item``."""

    item: IssueId
    request: MergeRequest


@kind("merge-head-moved")
class MergeHeadMoved(Fact):
    """Records that the request for ``item`` covers the commit ``head`` of ``pull``, which its list announced."""

    item: IssueId
    pull: IssueId
    head: str
    merges_base: bool = False
    """Whether the commit merges the base. Otherwise it moves pins."""


@kind("merge-ended")
class MergeEnded(Fact):
    """Records that ``pull`` of the request for ``item`` no longer waits, and the ``stage`` in which it ended."""

    item: IssueId
    pull: IssueId
    stage: MergeStage
    note: MergeNote | None = None
    merge_commit: str = ""


@kind("merge-wait-noted")
class MergeWaitNoted(Fact):
    """Records what ``pull`` of the request for ``item`` waits for."""

    item: IssueId
    pull: IssueId
    note: MergeNote | None
    recheck: StopRecheck | None = None
    """What a new request would find, if ``pull`` has stopped."""


@kind("merge-cleared")
class MergeCleared(Fact):
    """Records that ``pull`` of the request for ``item`` may be merged into the commit ``base_commit``."""

    item: IssueId
    pull: IssueId
    base_commit: str


@kind("merge-reported")
class MergeReported(Fact):
    """Records that the result of the request for ``item`` has been reported."""

    item: IssueId


def find_requested_pull(item: IssueId, requested_at: Instant, pull: IssueId, state: State) -> RequestedPull | None:
    """Find ``pull`` in the request for ``item`` that was made at ``requested_at``, unless another has replaced it."""
    request = MERGE_REQUESTS.of(state).get(item)
    if request is None or request.at != requested_at:
        return None
    return next((requested for requested in request.pulls if requested.pull == pull), None)


def store_requested_pull(branch: State, item: IssueId, changed: RequestedPull, index: Index) -> None:
    """Replace one pull request in the request for ``item``."""
    request = MERGE_REQUESTS.of(branch)[item]
    pulls = tuple(changed if requested.pull == changed.pull else requested for requested in request.pulls)
    MERGE_REQUESTS.put(branch, item, replace(request, pulls=pulls), index)


def _store_request(branch: State, fact: MergeRequested, index: Index, now: Instant) -> None:
    for item, request in list(MERGE_REQUESTS.of(branch).items()):
        if request.is_reported and request.at + RESULT_RETENTION < now:
            MERGE_REQUESTS.drop(branch, item, index)
    pulls = []
    for requested in fact.request.pulls:
        # The merge of a request that this one replaces may be on its way to GitHub.
        earlier = _find_waiting_pull(fact.item, requested.pull, branch)
        pulls.append(replace(requested, judged_base=earlier.judged_base) if earlier else requested)
    MERGE_REQUESTS.put(branch, fact.item, replace(fact.request, pulls=tuple(pulls), entry=index), index)


def _find_waiting_pull(item: IssueId, pull: IssueId, state: State) -> RequestedPull | None:
    request = MERGE_REQUESTS.of(state).get(item)
    waiting = request.waiting_pulls if request else ()
    return next((requested for requested in waiting if requested.pull == pull), None)


def _store_stage(branch: State, fact: MergeEnded, index: Index, now: Instant) -> None:
    if requested := _find_waiting_pull(fact.item, fact.pull, branch):
        ended = replace(requested, stage=fact.stage, note=fact.note, merge_commit=fact.merge_commit)
        store_requested_pull(branch, fact.item, ended, index)
        store_landing(branch, fact.item, ended, index, now)


def _store_wait(branch: State, fact: MergeWaitNoted, index: Index, now: Instant) -> None:
    if requested := _find_waiting_pull(fact.item, fact.pull, branch):
        store_requested_pull(branch, fact.item, replace(requested, note=fact.note), index)
    elif fact.recheck and (request := MERGE_REQUESTS.of(branch).get(fact.item)):
        for stopped in request.pulls:
            if stopped.pull == fact.pull and stopped.has_stopped:
                store_requested_pull(branch, fact.item, replace(stopped, recheck=fact.recheck), index)


def _store_judged_base(branch: State, fact: MergeCleared, index: Index, now: Instant) -> None:
    if requested := _find_waiting_pull(fact.item, fact.pull, branch):
        store_requested_pull(branch, fact.item, replace(requested, judged_base=fact.base_commit), index)


def _store_head(branch: State, fact: MergeHeadMoved, index: Index, now: Instant) -> None:
    if requested := _find_waiting_pull(fact.item, fact.pull, branch):
        # The checks of the new commit need time to appear. A draft is still to be marked as ready.
        ready_at = now if requested.ready_at else requested.ready_at
        pins = requested.pins if fact.merges_base else ()
        moved = replace(requested, head=fact.head, pins=pins, ready_at=ready_at)
        store_requested_pull(branch, fact.item, moved, index)


def _mark_request_reported(branch: State, fact: MergeReported, index: Index, now: Instant) -> None:
    if request := MERGE_REQUESTS.of(branch).get(fact.item):
        MERGE_REQUESTS.put(branch, fact.item, replace(request, is_reported=True), index)


FOLDS = (
    FactFold(MergeRequested, _store_request),
    FactFold(MergeHeadMoved, _store_head),
    FactFold(MergeWaitNoted, _store_wait),
    FactFold(MergeCleared, _store_judged_base),
    FactFold(MergeEnded, _store_stage),
    FactFold(MergeReported, _mark_request_reported),
)
