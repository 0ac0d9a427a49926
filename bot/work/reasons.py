"""Defines the seven statuses of an item, and the reasons that lead to each.

An item with several reasons has the first status, in the order of ``Status``, that one of them gives.
"""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.text import Span
from bot.state.feature_tables.claims import TakenReason
from bot.vocabulary import IssueId


class Status(StrEnum):
    """The status of an issue or pull request. An earlier member takes precedence over a later one."""

    DONE = "done"
    DROPPED = "dropped"
    ON_HOLD = "on hold"
    BLOCKED = "blocked"
    IN_REVIEW = "in review"
    IN_PROGRESS = "in progress"
    READY = "ready"


TAKEN_STATUSES = (Status.IN_PROGRESS, Status.IN_REVIEW)
"""The statuses that are counted together as "taken"."""


class ReasonKind(StrEnum):
    """The kinds of reasons for which an item has its status."""

    COMPLETED = "completed"
    MERGED = "merged"
    NOT_PLANNED = "not-planned"
    UNMERGED = "unmerged"
    REPLACED = "replaced"
    """The item was closed as a duplicate."""
    QUESTION = "question"
    DROP_PROPOSED = "drop-proposed"
    GIVEN_BACK = "given-back"
    STOPPED = "stopped"
    PULL_CLOSED = "pull-closed"
    """The pull request of the issue's joint run was closed. Another issue of that run has the question about it."""
    WORK_REMOVED = "work-removed"
    """The issue's work was taken out of its pull request."""
    LABEL = "label"
    DUPLICATE = "duplicate"
    PARENT_DROPPED = "parent-dropped"
    ARCHIVED = "archived"
    MANUAL_STEP = "manual-step"
    """The issue is a step for a person, and its turn has come."""
    WAITS = "waits"
    WAITS_FOR_DROPPED = "waits-for-dropped"
    ORDER = "order"
    """The order of a plan puts open work before the item."""
    UNRESOLVED = "unresolved"
    """A text names a blocker that is missing, or hidden from the viewer."""
    LATER_MANUAL_STEP = "later-manual-step"
    """The issue is a step for a person, and is still blocked."""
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
    ReasonKind.COMPLETED: Status.DONE,
    ReasonKind.MERGED: Status.DONE,
    ReasonKind.NOT_PLANNED: Status.DROPPED,
    ReasonKind.UNMERGED: Status.DROPPED,
    ReasonKind.REPLACED: Status.DROPPED,
    ReasonKind.QUESTION: Status.ON_HOLD,
    ReasonKind.DROP_PROPOSED: Status.ON_HOLD,
    ReasonKind.GIVEN_BACK: Status.ON_HOLD,
    ReasonKind.STOPPED: Status.ON_HOLD,
    ReasonKind.PULL_CLOSED: Status.ON_HOLD,
    ReasonKind.WORK_REMOVED: Status.ON_HOLD,
    ReasonKind.LABEL: Status.ON_HOLD,
    ReasonKind.DUPLICATE: Status.ON_HOLD,
    ReasonKind.PARENT_DROPPED: Status.ON_HOLD,
    ReasonKind.ARCHIVED: Status.ON_HOLD,
    ReasonKind.MANUAL_STEP: Status.ON_HOLD,
    ReasonKind.WAITS: Status.BLOCKED,
    ReasonKind.WAITS_FOR_DROPPED: Status.BLOCKED,
    ReasonKind.ORDER: Status.BLOCKED,
    ReasonKind.UNRESOLVED: Status.BLOCKED,
    ReasonKind.LATER_MANUAL_STEP: Status.BLOCKED,
    ReasonKind.OPEN_PULL: Status.IN_REVIEW,
    ReasonKind.SIDE_BRANCH: Status.IN_REVIEW,
    ReasonKind.HAS_PULL: Status.IN_REVIEW,
    ReasonKind.IMPLEMENTED: Status.IN_REVIEW,
    ReasonKind.IMPLEMENTATION_MERGED: Status.IN_REVIEW,
    ReasonKind.TAKEN: Status.IN_PROGRESS,
    ReasonKind.OPEN_PARTS: Status.IN_PROGRESS,
    ReasonKind.MASTER: Status.IN_PROGRESS,
    ReasonKind.PARTS_DONE: Status.IN_PROGRESS,
    ReasonKind.DISCUSSION: Status.IN_PROGRESS,
    ReasonKind.STANDING_LIST: Status.IN_PROGRESS,
    ReasonKind.BARE_LIST: Status.IN_PROGRESS,
    ReasonKind.DIGEST: Status.IN_PROGRESS,
    ReasonKind.UPSTREAM: Status.IN_PROGRESS,
}
"""The status that each kind of reason leads to, in order of precedence."""


@dataclass(frozen=True, slots=True)
class StatusReason:
    """One reason for an item's status, with the details that are needed to explain it."""

    why: ReasonKind
    items: tuple[IssueId, ...] = ()
    """The blockers, parts, pull request, parent or original that the reason is about."""
    through: IssueId | None = None
    """The ancestor that has the dependency, if the item only inherits it."""
    taken: TakenReason | None = None
    """Who works on the item, if the reason is that it is taken."""
    label: str = ""
    """The label that puts the item on hold or marks it as manual, spelled as in the configuration."""
    plan: IssueId | None = None
    """The plan whose entry states the dependency."""
    asker: str = ""
    """The name of whoever asked the open question."""
    quotes: tuple[Span, ...] = ()
    """The passages in people's texts that the reason is about."""


@dataclass(frozen=True, slots=True)
class ExplainedStatus:
    """The status of an item together with the reasons for it."""

    status: Status
    reasons: tuple[StatusReason, ...] = ()
    """All reasons that apply, beginning with those that lead to ``status``. A ready item has none."""
