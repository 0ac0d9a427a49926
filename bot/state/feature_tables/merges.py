"""The requests to merge pull requests. ``features/merging`` writes the table."""

from enum import StrEnum

from bot.frozen import dataclass, replace
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Index, Instant, IssueId


class Stage(StrEnum):
    """Where a pull request of a request stands. Each stage after ``MERGED`` says why it was not merged."""

    WAITING = "waiting"
    MERGED = "merged"
    NEW_COMMIT = "new-commit"
    RETARGETED = "retargeted"
    CLOSED = "closed"
    DRAFT = "draft"
    CONFLICT = "conflict"
    CHECKS_FAILED = "checks-failed"
    BEHIND = "behind"
    PROTECTED = "protected"
    NO_RIGHT = "no-right"
    FORBIDDEN = "forbidden"
    REFUSED = "refused"
    DEPENDENCY = "dependency"
    CANCELLED = "cancelled"
    EXPIRED = "expired"
    MOVED = "moved"
    TURNED_OFF = "turned-off"


@dataclass(frozen=True, slots=True)
class PinnedPull:
    """A pull request with the ``head`` commit and the name of the ``base`` branch that the person could see.

    ``ready_at``: when ecos marked it as ready for review, if it was a draft. ``is_for_side_branch``: ``base`` is not
    the default branch, so its merge finishes nothing.
    """

    pull: IssueId
    head: str
    base: str
    stage: Stage = Stage.WAITING
    ready_at: Instant = Instant(0)
    is_for_side_branch: bool = False

    @property
    def has_stopped(self) -> bool:
        return self.stage not in (Stage.WAITING, Stage.MERGED)


@dataclass(frozen=True, slots=True)
class MergeRequest:
    """``by`` wrote it ``at`` that time. ``pulls`` are in merge order.

    ``despite_checks``: neither a failed check nor the lack of checks stops it. ``entry``: the entry of the log that
    stored it.
    """

    by: Actor
    at: Instant
    pulls: tuple[PinnedPull, ...]
    despite_checks: bool = False
    is_reported: bool = False
    entry: Index = Index(0)

    @property
    def waiting(self) -> tuple[PinnedPull, ...]:
        return tuple(pinned for pinned in self.pulls if pinned.stage is Stage.WAITING)


MERGE_REQUESTS = FeatureTable("merge-requests", IssueId, MergeRequest, whole=True)
"""The last request for each plan or pull request."""


def list_held_pulls(state: State) -> set[IssueId]:
    """List the pull requests that a request waits to merge. A push to one would end that."""
    requests = MERGE_REQUESTS.of(state).values()
    return {pinned.pull for request in requests for pinned in request.waiting}


def is_held_for_merge(pull: IssueId, state: State) -> bool:
    return pull in list_held_pulls(state)


def find_merge(pull: IssueId, state: State) -> tuple[MergeRequest, PinnedPull] | None:
    """Find the request that waits to merge ``pull``, or else the last one, unless that was cancelled.

    After a push, the reason for which it stopped may be gone, so its stage is then ``NEW_COMMIT``.
    """
    found = [
        (request, pinned)
        for request in MERGE_REQUESTS.of(state).values()
        for pinned in request.pulls
        if pinned.pull == pull
    ]
    if not found:
        return None
    request, pinned = max(found, key=lambda pair: (pair[1].stage is Stage.WAITING, pair[0].entry))
    if pinned.stage is Stage.CANCELLED:
        return None
    if pinned.has_stopped and state.heads.get(pull, pinned.head) != pinned.head:
        pinned = replace(pinned, stage=Stage.NEW_COMMIT)
    return request, pinned
