"""The seven statuses, and the reasons that lead to each. An item has the first status that one of its reasons gives."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.text import Span
from bot.state.feature_tables.claims import Taken
from bot.vocabulary import IssueId


class Status(StrEnum):
    DONE = "done"
    DROPPED = "dropped"
    ON_HOLD = "on hold"
    BLOCKED = "blocked"
    IN_REVIEW = "in review"
    IN_PROGRESS = "in progress"
    READY = "ready"


TAKEN = (Status.IN_PROGRESS, Status.IN_REVIEW)


class Why(StrEnum):
    COMPLETED = "completed"
    MERGED = "merged"
    NOT_PLANNED = "not-planned"
    UNMERGED = "unmerged"
    REPLACED = "replaced"
    """Closed as a duplicate."""
    QUESTION = "question"
    DROP_PROPOSED = "drop-proposed"
    GIVEN_BACK = "given-back"
    STOPPED = "stopped"
    PULL_CLOSED = "pull-closed"
    """The pull request of its joint run was closed. Another of its issues has the question about that."""
    LABEL = "label"
    DUPLICATE = "duplicate"
    PARENT_DROPPED = "parent-dropped"
    ARCHIVED = "archived"
    WAITS = "waits"
    WAITS_FOR_DROPPED = "waits-for-dropped"
    ORDER = "order"
    """The order of a plan puts open work before it."""
    UNRESOLVED = "unresolved"
    """A text names a blocker that is missing, or hidden from the viewer."""
    OPEN_PULL = "open-pull"
    SIDE_BRANCH = "side-branch"
    """Merged into a branch that has not reached the default one."""
    HAS_PULL = "has-pull"
    IMPLEMENTED = "implemented"
    """An open pull request implements the issue, and would not close it."""
    IMPLEMENTATION_MERGED = "implementation-merged"
    """Such a pull request was merged. A person decides whether work is left."""
    TAKEN = "taken"
    OPEN_PARTS = "open-parts"
    MASTER = "master"
    PARTS_DONE = "parts-done"
    DISCUSSION = "discussion"
    STANDING_LIST = "standing-list"
    BARE_LIST = "bare-list"
    DIGEST = "digest"
    UPSTREAM = "upstream"


STATUS_OF = {
    Why.COMPLETED: Status.DONE,
    Why.MERGED: Status.DONE,
    Why.NOT_PLANNED: Status.DROPPED,
    Why.UNMERGED: Status.DROPPED,
    Why.REPLACED: Status.DROPPED,
    Why.QUESTION: Status.ON_HOLD,
    Why.DROP_PROPOSED: Status.ON_HOLD,
    Why.GIVEN_BACK: Status.ON_HOLD,
    Why.STOPPED: Status.ON_HOLD,
    Why.PULL_CLOSED: Status.ON_HOLD,
    Why.LABEL: Status.ON_HOLD,
    Why.DUPLICATE: Status.ON_HOLD,
    Why.PARENT_DROPPED: Status.ON_HOLD,
    Why.ARCHIVED: Status.ON_HOLD,
    Why.WAITS: Status.BLOCKED,
    Why.WAITS_FOR_DROPPED: Status.BLOCKED,
    Why.ORDER: Status.BLOCKED,
    Why.UNRESOLVED: Status.BLOCKED,
    Why.OPEN_PULL: Status.IN_REVIEW,
    Why.SIDE_BRANCH: Status.IN_REVIEW,
    Why.HAS_PULL: Status.IN_REVIEW,
    Why.IMPLEMENTED: Status.IN_REVIEW,
    Why.IMPLEMENTATION_MERGED: Status.IN_REVIEW,
    Why.TAKEN: Status.IN_PROGRESS,
    Why.OPEN_PARTS: Status.IN_PROGRESS,
    Why.MASTER: Status.IN_PROGRESS,
    Why.PARTS_DONE: Status.IN_PROGRESS,
    Why.DISCUSSION: Status.IN_PROGRESS,
    Why.STANDING_LIST: Status.IN_PROGRESS,
    Why.BARE_LIST: Status.IN_PROGRESS,
    Why.DIGEST: Status.IN_PROGRESS,
    Why.UPSTREAM: Status.IN_PROGRESS,
}


@dataclass(frozen=True, slots=True)
class Reason:
    """``items``: the blockers, parts, pull request, parent or original in question. ``through``: the parent that has
    the dependency, if it is inherited. ``taken``: who works on the item. ``label``: as the configuration spells it.
    ``plan``: the issue whose entry states the dependency. ``asker``: whose question is open.
    """

    why: Why
    items: tuple[IssueId, ...] = ()
    through: IssueId | None = None
    taken: Taken | None = None
    label: str = ""
    plan: IssueId | None = None
    asker: str = ""
    quotes: tuple[Span, ...] = ()
    """The words of people that the reason is about."""


@dataclass(frozen=True, slots=True)
class Standing:
    """``reasons``: all that apply, those for ``status`` first. A ready item has none."""

    status: Status
    reasons: tuple[Reason, ...] = ()
