"""The log entries about requests to merge, and how they change the state."""

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Index, Instant, IssueId
from bot.features.pulls.merging.request.landing_facts import store_landing
from bot.record.detail import FeatureDetail
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter, name_actor
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    MergeNote,
    MergeRequest,
    MergeStage,
    RequestedPull,
    StopRecheck,
)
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

    def describe(self, log: LogFormatter) -> str:
        if self.request is None:
            return f"somebody cancelled the merge of {log.format_item(self.item)}"
        return f"{name_actor(self.request.by)} asked to merge {log.format_item(self.item)}"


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

    def describe(self, log: LogFormatter) -> str:
        return f"the merge of {log.format_item(self.pull)} has a next step"


@kind("merge-wait-changed")
class MergeWaitChanged(FeatureInbound):
    """Reports that ``pull`` of the request that was made for ``item`` at the time ``at`` waits for something else."""

    item: IssueId
    at: Instant
    pull: IssueId
    note: MergeNote | None
    recheck: StopRecheck | None = None
    """What a new request would find, if ``pull`` has stopped."""

    def describe(self, log: LogFormatter) -> str:
        return f"ecos updated the reason why {log.format_item(self.pull)} is not merged yet"


@kind("merge-report-due")
class MergeReportDue(FeatureInbound):
    """Reports that no pull request of the request for ``item`` waits any more, so its result can be posted."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"nothing of {log.format_item(self.item)} waits to merge"


@kind("merge-requested")
class MergeRequested(Fact):
    """Records a request to merge the plan or pull request ``item``."""

    item: IssueId
    request: MergeRequest

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        for item, request in list(MERGE_REQUESTS.of(branch).items()):
            if request.is_reported and request.at + RESULT_RETENTION < now:
                MERGE_REQUESTS.drop(branch, item, index)
        pulls = []
        for requested in self.request.pulls:
            # The merge of a request that this one replaces may be on its way to GitHub.
            earlier = _find_waiting_pull(self.item, requested.pull, branch)
            pulls.append(replace(requested, judged_base=earlier.judged_base) if earlier else requested)
        MERGE_REQUESTS.put(branch, self.item, replace(self.request, pulls=tuple(pulls), entry=index), index)

    def describe(self, log: LogFormatter) -> str:
        pulls = (f"{log.format_item(requested.pull)} at {requested.head[:7]}" for requested in self.request.pulls)
        return f"ecos is to merge for {name_actor(self.request.by)}: {', '.join(pulls)}"


@kind("merge-head-moved")
class MergeHeadMoved(Fact):
    """Records that the request for ``item`` covers the commit ``head`` of ``pull``, which its list announced."""

    item: IssueId
    pull: IssueId
    head: str
    merges_base: bool = False
    """Whether the commit merges the base. Otherwise it moves pins."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if requested := _find_waiting_pull(self.item, self.pull, branch):
            # The checks of the new commit need time to appear. A draft is still to be marked as ready.
            ready_at = now if requested.ready_at else requested.ready_at
            pins = requested.pins if self.merges_base else ()
            moved = replace(requested, head=self.head, pins=pins, ready_at=ready_at)
            store_requested_pull(branch, self.item, moved, index)

    def describe(self, log: LogFormatter) -> str:
        return f"the merge of {log.format_item(self.pull)} covers {self.head[:7]}, as announced"


@kind("merge-ended")
class MergeEnded(Fact):
    """Records that ``pull`` of the request for ``item`` no longer waits, and the ``stage`` in which it ended."""

    item: IssueId
    pull: IssueId
    stage: MergeStage
    note: MergeNote | None = None
    merge_commit: str = ""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if requested := _find_waiting_pull(self.item, self.pull, branch):
            ended = replace(requested, stage=self.stage, note=self.note, merge_commit=self.merge_commit)
            store_requested_pull(branch, self.item, ended, index)
            store_landing(branch, self.item, ended, index, now)

    def describe(self, log: LogFormatter) -> str:
        return f"the merge of {log.format_item(self.pull)} has ended: {self.stage}"


@kind("merge-wait-noted")
class MergeWaitNoted(Fact):
    """Records what ``pull`` of the request for ``item`` waits for."""

    item: IssueId
    pull: IssueId
    note: MergeNote | None
    recheck: StopRecheck | None = None
    """What a new request would find, if ``pull`` has stopped."""

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if requested := _find_waiting_pull(self.item, self.pull, branch):
            store_requested_pull(branch, self.item, replace(requested, note=self.note), index)
        elif self.recheck and (request := MERGE_REQUESTS.of(branch).get(self.item)):
            for stopped in request.pulls:
                if stopped.pull == self.pull and stopped.has_stopped:
                    store_requested_pull(branch, self.item, replace(stopped, recheck=self.recheck), index)

    def describe(self, log: LogFormatter) -> str:
        subject = f"the merge of {log.format_item(self.pull)}"
        if self.recheck is None:
            return f"{subject} waits: {self.note.cause if self.note else 'a moment'}"
        is_fixed = self.recheck.stage is MergeStage.WAITING
        return f"what stopped {subject} is gone" if is_fixed else f"{subject} would now stop: {self.recheck.stage}"


@kind("merge-cleared")
class MergeCleared(Fact):
    """Records that ``pull`` of the request for ``item`` may be merged into the commit ``base_commit``."""

    item: IssueId
    pull: IssueId
    base_commit: str

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if requested := _find_waiting_pull(self.item, self.pull, branch):
            store_requested_pull(branch, self.item, replace(requested, judged_base=self.base_commit), index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.pull)} may be merged into {self.base_commit[:7]}"


@kind("merge-reported")
class MergeReported(Fact):
    """Records that the result of the request for ``item`` has been reported."""

    item: IssueId

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if request := MERGE_REQUESTS.of(branch).get(self.item):
            MERGE_REQUESTS.put(branch, self.item, replace(request, is_reported=True), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the merge of {log.format_item(self.item)} is reported"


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


def _find_waiting_pull(item: IssueId, pull: IssueId, state: State) -> RequestedPull | None:
    request = MERGE_REQUESTS.of(state).get(item)
    waiting = request.waiting_pulls if request else ()
    return next((requested for requested in waiting if requested.pull == pull), None)
