"""The plans whose issues share one branch and one pull request in each repository.

``features/claims/runs`` writes these tables.
"""

from bot.frozen import dataclass
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import closed_by
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import FOREVER, Index, Instant, IssueId, ItemState


@dataclass(frozen=True, slots=True)
class JointRun:
    """``by`` asked for it. ``members``: the issues that an attempt has begun in this run."""

    by: Actor
    members: tuple[IssueId, ...] = ()


@dataclass(frozen=True, slots=True)
class Member:
    """An issue in the joint run of ``plan``. ``token``: that of its last attempt.

    ``needs``: the run's pull requests in other repositories that have its blockers. ``pull`` and ``branch``: where
    its commit is, once it has joined.
    """

    plan: IssueId
    token: Index
    needs: tuple[IssueId, ...] = ()
    pull: IssueId | None = None
    branch: str = ""


JOINT_RUNS = FeatureTable("joint-runs", IssueId, JointRun)
"""By plan."""
MEMBERS = FeatureTable("joint-members", IssueId, Member)
"""By issue."""


def list_members(pull: IssueId, state: State) -> dict[IssueId, Member]:
    """List the issues that have joined ``pull``; none if it is no pull request of a joint run."""
    members = ((issue, MEMBERS.of(state).get(issue)) for issue in closed_by(pull, state))
    return {issue: member for issue, member in members if member and member.pull == pull}


def list_needed_pulls(pull: IssueId, state: State) -> list[IssueId]:
    """List the pull requests of its joint run that ``pull`` was built on, merged or not."""
    return sorted({need for member in list_members(pull, state).values() for need in member.needs})


def find_time_of_basis(pull: IssueId, state: State) -> Instant:
    """Find when the last pull request that ``pull`` was built on was merged. CI that began earlier proves nothing.

    Returns ``FOREVER`` while one is unmerged, and 0 if there is none.
    """
    times = []
    for need in list_needed_pulls(pull, state):
        known = state.items.get(need)
        is_merged = known is not None and known.state is ItemState.MERGED
        times.append(state.since.get(need, Instant(0)) if is_merged else FOREVER)
    return max(times, default=Instant(0))
