"""What the log says about requests to merge, and how that changes the state."""

from bot.frozen import replace
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, PinnedPull
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Index, Instant, IssueId

LASTS = DAY
"""How long a request holds, from when it was written."""
KEPT = Duration(7 * DAY)
"""How long its result is shown."""


@kind("merge-called")
class MergeCalled(FeatureInbound):
    """Somebody asks to merge on the terminal or the dashboard. Without a ``request``, they cancel.

    ``pulls``: the pull requests of ``item``, for a cancellation.
    """

    item: IssueId
    request: MergeRequest | None
    pulls: tuple[IssueId, ...] = ()


@kind("merge-step-due")
class MergeStepDue(FeatureInbound):
    """``pull`` of the request for ``item`` from ``at`` has come to ``stage``.

    With ``WAITING``, it is time to merge it, or to mark it as ready if it ``is_draft``. That was so at ``judged_at``.
    """

    item: IssueId
    at: Instant
    pull: IssueId
    stage: MergeStage
    is_draft: bool = False
    judged_at: Instant = Instant(0)


@kind("merge-report-due")
class MergeReportDue(FeatureInbound):
    """Nothing of the request for ``item`` waits any more."""

    item: IssueId


@kind("merge-requested")
class MergeRequested(Fact):
    item: IssueId
    request: MergeRequest


@kind("merge-ended")
class MergeEnded(Fact):
    """``pull`` of the request for ``item`` no longer waits."""

    item: IssueId
    pull: IssueId
    stage: MergeStage


@kind("merge-reported")
class MergeReported(Fact):
    item: IssueId


def find_pinned(item: IssueId, at: Instant, pull: IssueId, state: State) -> PinnedPull | None:
    """Find ``pull`` in the request for ``item``, unless another one has replaced that from ``at``."""
    request = MERGE_REQUESTS.of(state).get(item)
    if request is None or request.at != at:
        return None
    return next((pinned for pinned in request.pulls if pinned.pull == pull), None)


def store_pinned(branch: State, item: IssueId, changed: PinnedPull, index: Index) -> None:
    """Replace one pull request in the request for ``item``."""
    request = MERGE_REQUESTS.of(branch)[item]
    pulls = tuple(changed if pinned.pull == changed.pull else pinned for pinned in request.pulls)
    MERGE_REQUESTS.put(branch, item, replace(request, pulls=pulls), index)


def _store_request(branch: State, fact: MergeRequested, index: Index, now: Instant) -> None:
    for item, request in list(MERGE_REQUESTS.of(branch).items()):
        if request.is_reported and request.at + KEPT < now:
            MERGE_REQUESTS.drop(branch, item, index)
    MERGE_REQUESTS.put(branch, fact.item, replace(fact.request, entry=index), index)


def _store_stage(branch: State, fact: MergeEnded, index: Index, now: Instant) -> None:
    request = MERGE_REQUESTS.of(branch).get(fact.item)
    if request is None:
        return
    for pinned in request.waiting_pulls:
        if pinned.pull == fact.pull:
            store_pinned(branch, fact.item, replace(pinned, stage=fact.stage), index)


def _note_report(branch: State, fact: MergeReported, index: Index, now: Instant) -> None:
    if request := MERGE_REQUESTS.of(branch).get(fact.item):
        MERGE_REQUESTS.put(branch, fact.item, replace(request, is_reported=True), index)


FOLDS = (
    Fold(MergeRequested, _store_request),
    Fold(MergeEnded, _store_stage),
    Fold(MergeReported, _note_report),
)
