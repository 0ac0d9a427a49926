"""Defines the seven statuses of an item, and the reasons that lead to each.

An item with several reasons has the first status, in the order of ``WorkStatus``, that one of them gives.
"""

from enum import StrEnum

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.record.text import Span
from bot.state.feature_tables.claims import TakenReason


class WorkStatus(StrEnum):
    """The status of an issue or pull request. An earlier member takes precedence over a later one."""

    DONE = "done"
    DROPPED = "dropped"
    ON_HOLD = "on hold"
    BLOCKED = "blocked"
    IN_REVIEW = "in review"
    IN_PROGRESS = "in progress"
    READY = "ready"


TAKEN_STATUSES = (WorkStatus.IN_PROGRESS, WorkStatus.IN_REVIEW)
"""The statuses that are counted together as "taken"."""


class ReasonKind(StrEnum):
    """The kinds of reasons for which an item has its status."""

    COMPLETED = "completed"
    MERGED = "merged"
    NOT_PLANNED = "not-planned"
    UNMERGED = "unmerged"
    REVERTED = "reverted"
    """A revert has undone the pull request, or all merged work of the issue."""
    REPLACED = "replaced"
    """The item was closed as a duplicate."""
    LEFT_OUT_ARCHIVED = "left-out-archived"
    """The item is open on GitHub, but its batch goes on without it, since its repository is archived."""
    LEFT_OUT_NO_PULLS = "left-out-no-pulls"
    """The same, since its repository has pull requests turned off."""
    PULL_REVERTED = "pull-reverted"
    """A person has reverted the pull request on GitHub, so it counts as open."""
    SOLUTION_REVERTED = "solution-reverted"
    """The same for all that had solved the issue. It is still closed on GitHub."""
    IMPLEMENTATION_REVERTED = "implementation-reverted"
    """The same for an issue that was never closed."""
    QUESTION = "question"
    DROP_PROPOSED = "drop-proposed"
    GIVEN_BACK = "given-back"
    STOPPED = "stopped"
    PULL_CLOSED = "pull-closed"
    """The pull request of the issue's shared run was closed. Another issue of that run has the question about it."""
    WORK_REMOVED = "work-removed"
    """The issue's work was taken out of its pull request."""
    WORKFLOWS = "workflows"
    """The finished work on the issue changes a workflow, which nobody has approved yet."""
    LABEL = "label"
    DUPLICATE = "duplicate"
    PLAN_ON_HOLD = "plan-on-hold"
    """A plan that contains the issue, at any depth, is on hold."""
    PARENT_DROPPED = "parent-dropped"
    ARCHIVED = "archived"
    MANUAL_STEP = "manual-step"
    """The issue is a manual task, and its turn has come."""
    WAITS = "waits"
    WAITS_FOR_DROPPED = "waits-for-dropped"
    ORDER = "order"
    """The order of a plan puts open work before the item."""
    UNRESOLVED = "unresolved"
    """A text names a blocker that is missing, or hidden from the viewer."""
    LATER_MANUAL_STEP = "later-manual-step"
    """The issue is a manual task, and is still blocked."""
    OPEN_PULL = "open-pull"
    SIDE_BRANCH = "side-branch"
    """The pull request was merged into a branch that has not reached the default branch yet."""
    HAS_PULL = "has-pull"
    IMPLEMENTED = "implemented"
    """An open pull request implements the issue, and would not close it."""
    IMPLEMENTATION_MERGED = "implementation-merged"
    """A pull request that implements the issue without closing it was merged. A person decides whether work is left."""
    TAKEN = "taken"
    OPEN_PARTS = "open-parts"
    MASTER = "master"
    PARTS_DONE = "parts-done"
    DISCUSSION = "discussion"
    STANDING_LIST = "standing-list"
    BARE_LIST = "bare-list"
    DIGEST = "digest"
    UPSTREAM = "upstream"


STATUS_BY_REASON = {
    ReasonKind.COMPLETED: WorkStatus.DONE,
    ReasonKind.MERGED: WorkStatus.DONE,
    ReasonKind.NOT_PLANNED: WorkStatus.DROPPED,
    ReasonKind.UNMERGED: WorkStatus.DROPPED,
    ReasonKind.REVERTED: WorkStatus.DROPPED,
    ReasonKind.REPLACED: WorkStatus.DROPPED,
    ReasonKind.LEFT_OUT_ARCHIVED: WorkStatus.DROPPED,
    ReasonKind.LEFT_OUT_NO_PULLS: WorkStatus.DROPPED,
    ReasonKind.PULL_REVERTED: WorkStatus.ON_HOLD,
    ReasonKind.SOLUTION_REVERTED: WorkStatus.ON_HOLD,
    ReasonKind.IMPLEMENTATION_REVERTED: WorkStatus.ON_HOLD,
    ReasonKind.QUESTION: WorkStatus.ON_HOLD,
    ReasonKind.DROP_PROPOSED: WorkStatus.ON_HOLD,
    ReasonKind.GIVEN_BACK: WorkStatus.ON_HOLD,
    ReasonKind.STOPPED: WorkStatus.ON_HOLD,
    ReasonKind.PULL_CLOSED: WorkStatus.ON_HOLD,
    ReasonKind.WORK_REMOVED: WorkStatus.ON_HOLD,
    ReasonKind.WORKFLOWS: WorkStatus.ON_HOLD,
    ReasonKind.LABEL: WorkStatus.ON_HOLD,
    ReasonKind.DUPLICATE: WorkStatus.ON_HOLD,
    ReasonKind.PLAN_ON_HOLD: WorkStatus.ON_HOLD,
    ReasonKind.PARENT_DROPPED: WorkStatus.ON_HOLD,
    ReasonKind.ARCHIVED: WorkStatus.ON_HOLD,
    ReasonKind.MANUAL_STEP: WorkStatus.ON_HOLD,
    ReasonKind.WAITS: WorkStatus.BLOCKED,
    ReasonKind.WAITS_FOR_DROPPED: WorkStatus.BLOCKED,
    ReasonKind.ORDER: WorkStatus.BLOCKED,
    ReasonKind.UNRESOLVED: WorkStatus.BLOCKED,
    ReasonKind.LATER_MANUAL_STEP: WorkStatus.BLOCKED,
    ReasonKind.OPEN_PULL: WorkStatus.IN_REVIEW,
    ReasonKind.SIDE_BRANCH: WorkStatus.IN_REVIEW,
    ReasonKind.HAS_PULL: WorkStatus.IN_REVIEW,
    ReasonKind.IMPLEMENTED: WorkStatus.IN_REVIEW,
    ReasonKind.IMPLEMENTATION_MERGED: WorkStatus.IN_REVIEW,
    ReasonKind.TAKEN: WorkStatus.IN_PROGRESS,
    ReasonKind.OPEN_PARTS: WorkStatus.IN_PROGRESS,
    ReasonKind.MASTER: WorkStatus.IN_PROGRESS,
    ReasonKind.PARTS_DONE: WorkStatus.IN_PROGRESS,
    ReasonKind.DISCUSSION: WorkStatus.IN_PROGRESS,
    ReasonKind.STANDING_LIST: WorkStatus.IN_PROGRESS,
    ReasonKind.BARE_LIST: WorkStatus.IN_PROGRESS,
    ReasonKind.DIGEST: WorkStatus.IN_PROGRESS,
    ReasonKind.UPSTREAM: WorkStatus.IN_PROGRESS,
}
"""The status that each kind of reason leads to, in order of precedence."""


class RedoTarget(StrEnum):
    """What a reverted pull request was for."""

    ISSUE = "issue"
    TASK = "task"
    """A task or another passage of a plan."""


class StatusReason(Record):
    """One reason for an item's status, with the details that are needed to explain it."""

    why: ReasonKind
    items: tuple[IssueId, ...] = ()
    """The blockers, parts, pull request, parent or original that the reason is about."""
    through: IssueId | None = None
    """The ancestor that has the dependency, if the item only inherits it."""
    taken: TakenReason | None = None
    """Who works on the item, if the reason is that it is taken."""
    label: str = ""
    """The label that puts the item or its plan on hold, or marks it as manual, spelled as in the configuration."""
    plan: IssueId | None = None
    """The plan whose entry states the dependency."""
    asker: str = ""
    """The name of whoever asked the open question."""
    unlinks: tuple[str, ...] = ()
    """The comments that would end the reason. Each names its items in full, so it means the same in every thread."""
    quotes: tuple[Span, ...] = ()
    """The passages in people's texts that the reason is about."""
    is_past_limit: bool = False
    """Whether the blockers are unresolved because their text names too many."""
    are_pulls: bool = False
    """Whether the open parts are only pull requests that implement the item, which people do not call its parts."""
    redo_target: RedoTarget | None = None
    """What another pull request must be for to take the place of the reverted item."""


class ExplainedStatus(Record):
    """The status of an item together with the reasons for it."""

    status: WorkStatus
    reasons: tuple[StatusReason, ...] = ()
    """All reasons that apply, beginning with those that lead to ``status``. A ready item has none."""
