"""The requests to merge pull requests. ``features/merging`` writes the table."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId


class Stage(StrEnum):
    """Where a pull request of a request stands. Each stage after ``MERGED`` says why it was not merged."""

    WAITING = "waiting"
    MERGED = "merged"
    NEW_COMMIT = "new-commit"
    RETARGETED = "retargeted"
    CLOSED = "closed"
    CONFLICT = "conflict"
    CHECKS_FAILED = "checks-failed"
    BEHIND = "behind"
    PROTECTED = "protected"
    NO_RIGHT = "no-right"
    REFUSED = "refused"
    DEPENDENCY = "dependency"
    CANCELLED = "cancelled"
    EXPIRED = "expired"
    TURNED_OFF = "turned-off"


@dataclass(frozen=True, slots=True)
class PinnedPull:
    """A pull request with the ``head`` commit and the name of the ``base`` branch that the person could see."""

    pull: IssueId
    head: str
    base: str
    stage: Stage = Stage.WAITING


@dataclass(frozen=True, slots=True)
class MergeRequest:
    """``by`` wrote it ``at`` that time. ``pulls`` are in merge order. ``despite_checks``: failed checks do not stop it."""

    by: Actor
    at: Instant
    pulls: tuple[PinnedPull, ...]
    despite_checks: bool = False

    @property
    def waiting(self) -> tuple[PinnedPull, ...]:
        return tuple(pinned for pinned in self.pulls if pinned.stage is Stage.WAITING)


MERGE_REQUESTS = FeatureTable("merge-requests", IssueId, MergeRequest)
"""The last request for each plan or pull request."""


def is_held_for_merge(pull: IssueId, state: State) -> bool:
    """Tell whether a request waits to merge ``pull``. A push would end that request."""
    requests = MERGE_REQUESTS.of(state).values()
    return any(pinned.pull == pull for request in requests for pinned in request.waiting)
