"""The plans whose issues share one branch and one pull request in each repository.

``features/claims/runs`` writes these tables.
"""

from bot.frozen import dataclass
from bot.record.snapshots import Actor
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import FOREVER, Index, Instant, IssueId, ItemState


@dataclass(frozen=True, slots=True)
class JointRun:
    """``by`` asked for it. ``members``: the issues that an attempt has begun in this run."""

    by: Actor
    members: tuple[IssueId, ...] = ()
    is_ended: bool = False
    """No further issue begins in it."""


@dataclass(frozen=True, slots=True)
class Member:
    """An issue in the joint run of ``plan``. ``token``: that of the attempt that began it.

    ``needs``: the run's pull requests in other repositories that have its blockers. ``pull`` and ``branch``: where
    its commit is, once it has joined. Without them its attempt is running, since one that fails leaves no row.
    """

    plan: IssueId
    token: Index
    needs: tuple[IssueId, ...] = ()
    pull: IssueId | None = None
    branch: str = ""
    needs_retest: bool = False
    """What it builds on got a commit while it ran, perhaps after its last test."""


JOINT_RUNS = FeatureTable("joint-runs", IssueId, JointRun)
"""By plan."""
MEMBERS = FeatureTable("joint-members", IssueId, Member)
"""By issue."""


def runs_together(plan: IssueId, state: State) -> bool:
    run = JOINT_RUNS.of(state).get(plan)
    return run is not None and not run.is_ended


def list_members(pull: IssueId, state: State) -> dict[IssueId, Member]:
    """List the issues that have joined ``pull``; none if it is no pull request of a joint run."""
    members = MEMBERS.of(state).items()
    return dict(sorted((issue, member) for issue, member in members if member.pull == pull))


def list_run_members(plan: IssueId, state: State) -> dict[IssueId, Member]:
    """List the issues that are running in the joint run of ``plan``, or have joined it."""
    members = MEMBERS.of(state).items()
    return dict(sorted((issue, member) for issue, member in members if member.plan == plan))


def has_state(item: IssueId, wanted: ItemState, state: State) -> bool:
    known = state.items.get(item)
    return known is not None and known.state is wanted


def find_joined_pull(issue: IssueId, state: State) -> IssueId | None:
    """Find the pull request that has the commit of ``issue``. ecos may not have read it yet.

    It does not count if it was closed unmerged, or merged before the issue was reopened.
    """
    member = MEMBERS.of(state).get(issue)
    if member is None or member.pull is None or has_state(member.pull, ItemState.CLOSED, state):
        return None
    is_merged = has_state(member.pull, ItemState.MERGED, state)
    is_newer = state.since.get(issue, 0) > state.since.get(member.pull, 0)
    is_reopened = is_merged and is_newer and has_state(issue, ItemState.OPEN, state)
    return None if is_reopened else member.pull


def find_first_member(pull: IssueId, state: State) -> IssueId | None:
    """Find the open issue of ``pull`` that began first. It gets the questions about the whole pull request."""
    members = list_members(pull, state)
    still_open = (issue for issue in members if has_state(issue, ItemState.OPEN, state))
    return min(still_open, key=lambda issue: members[issue].token, default=None)


def list_needed_pulls(pull: IssueId, state: State) -> list[IssueId]:
    """List the pull requests of its joint run that ``pull`` was built on, merged or not."""
    return sorted({need for member in list_members(pull, state).values() for need in member.needs})


def may_need_unmerged_work(pull: IssueId, state: State) -> bool:
    """Tell whether ``pull`` may have a commit that was built on an unmerged pull request.

    A running attempt counts, since its runner pushes before it reports that the issue has joined.
    """
    plans = {member.plan for member in list_members(pull, state).values()}
    return any(
        not has_state(need, ItemState.MERGED, state)
        for plan in plans
        for issue, member in list_run_members(plan, state).items()
        if issue.repo == pull.repo and member.pull in (pull, None)
        for need in member.needs
    )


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
