"""The tables of shared runs, in which a plan's issues share one branch and one pull request in each repository.

``features/agents/runs`` writes these tables.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Index, Instant, IssueId, ItemState
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.snapshots import Actor
from bot.state.feature_tables.pull_tests import may_fail_for_old_pins
from bot.state.model import State
from bot.state.table_index import TableIndex
from bot.state.tables import FeatureTable


class SharedRun(Record):
    """A run of agents in which the issues of one plan share one branch and one pull request in each repository."""

    by: Actor
    """The person who asked for the shared run."""
    members: tuple[IssueId, ...] = ()
    """The issues on which an attempt has begun in this shared run."""
    is_ended: bool = False
    """Whether the shared run has ended or was declined, so that no further issue begins in it."""


class SharedRunMember(Record):
    """The record of one issue in the shared run of ``plan``.

    While ``pull`` and ``branch`` are not set, the issue's attempt is running, since an attempt that fails
    leaves no row.
    """

    plan: IssueId
    token: Index
    """The claim token of the attempt that began the issue."""
    needs: tuple[IssueId, ...] = ()
    """The shared run's pull requests in other repositories that contain the issue's blockers."""
    pull: IssueId | None = None
    """The pull request that has the issue's commit, once the issue has joined."""
    branch: str = ""
    """The branch that has the issue's commit, once the issue has joined."""
    needs_retest: bool = False
    """Whether work that the issue builds on got a commit while its attempt ran, perhaps after its last test."""


@kind("together-chosen")
class TogetherChosen(Fact):
    """A person has chosen whether the issues of the plan ``item`` run together in a shared run."""

    item: IssueId
    by: Actor
    together: bool

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        run = SHARED_RUNS.of(branch).get(self.item)
        members = run.members if run else ()
        SHARED_RUNS.put(branch, self.item, SharedRun(self.by, members, not self.together), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the issues of {log.format_item(self.item)} run {'together' if self.together else 'apart'}"


SHARED_RUNS = FeatureTable("joint-runs", IssueId, SharedRun)
"""The shared run of each plan that has one."""
SHARED_RUN_MEMBERS = FeatureTable("joint-members", IssueId, SharedRunMember)
"""For each issue in a shared run, the record of its membership."""
_MEMBERS_BY_PULL = TableIndex(SHARED_RUN_MEMBERS, lambda _, member: member.pull)
MEMBERS_BY_PLAN_AND_REPO = TableIndex(SHARED_RUN_MEMBERS, lambda issue, member: (member.plan, issue.repo))


def get_stored_together_choice(plan: IssueId, state: State) -> bool | None:
    """Return whether a person chose to run ``plan`` together, or None if nobody has chosen."""
    run = SHARED_RUNS.of(state).get(plan)
    return None if run is None else not run.is_ended


def has_active_shared_run(plan: IssueId, state: State) -> bool:
    return bool(get_stored_together_choice(plan, state))


def list_pull_members(pull: IssueId, state: State) -> dict[IssueId, SharedRunMember]:
    """Return the issues that have joined ``pull``, sorted. There are none unless it is the pull request of a
    shared run.
    """
    return _MEMBERS_BY_PULL.find_rows(pull, state)


def list_run_members(plan: IssueId, state: State) -> dict[IssueId, SharedRunMember]:
    """List the issues that are running in the shared run of ``plan``, or have joined it."""
    members = SHARED_RUN_MEMBERS.of(state).items()
    return dict(sorted((issue, member) for issue, member in members if member.plan == plan))


def has_state(item: IssueId, expected: ItemState, state: State) -> bool:
    """Return whether ``item`` is known and is in the ``expected`` state: open, closed or merged."""
    snapshot = state.items.get(item)
    return snapshot is not None and snapshot.state is expected


def find_joined_pull(issue: IssueId, state: State) -> IssueId | None:
    """Return the shared run's pull request that has the commit of ``issue``, or None. ecos may not have read it yet.

    A pull request does not count if it was closed unmerged, or was merged before the issue was reopened.
    """
    member = SHARED_RUN_MEMBERS.of(state).get(issue)
    if member is None or member.pull is None or has_state(member.pull, ItemState.CLOSED, state):
        return None
    is_merged = has_state(member.pull, ItemState.MERGED, state)
    is_newer = state.in_state_since.get(issue, 0) > state.in_state_since.get(member.pull, 0)
    is_reopened = is_merged and is_newer and has_state(issue, ItemState.OPEN, state)
    return None if is_reopened else member.pull


def find_first_member(pull: IssueId, state: State) -> IssueId | None:
    """Return the open issue that began first among those that have joined ``pull``, or None if none is open.

    That issue gets the questions about the whole pull request.
    """
    members = list_pull_members(pull, state)
    still_open = (issue for issue in members if has_state(issue, ItemState.OPEN, state))
    return min(still_open, key=lambda issue: members[issue].token, default=None)


def list_needed_pulls(pull: IssueId, state: State) -> list[IssueId]:
    """List the pull requests of the same shared run that ``pull`` was built on, whether or not they are merged."""
    return sorted({need for member in list_pull_members(pull, state).values() for need in member.needs})


def may_need_unmerged_work(pull: IssueId, state: State) -> bool:
    """Tell whether ``pull`` may have a commit that was built on an unmerged pull request.

    A running attempt counts, since its runner pushes before it reports that the issue has joined.
    """
    plans = {member.plan for member in list_pull_members(pull, state).values()}
    return any(
        not has_state(need, ItemState.MERGED, state)
        for plan in plans
        for member in MEMBERS_BY_PLAN_AND_REPO.find_rows((plan, pull.repo), state).values()
        if member.pull in (pull, None)
        for need in member.needs
    )


def find_last_dependency_merge_time(pull: IssueId, state: State) -> Instant:
    """Return when the last of the pull requests that ``pull`` was built on was merged.

    A CI run that began earlier proves nothing. The result is ``FOREVER`` while one of them is unmerged, and 0
    if there are none. It is also ``FOREVER`` while ``pull`` may still pin an old version of their code.
    """
    if may_fail_for_old_pins(pull, state):
        return FOREVER
    times = []
    for needed_pull in list_needed_pulls(pull, state):
        snapshot = state.items.get(needed_pull)
        is_merged = snapshot is not None and snapshot.state is ItemState.MERGED
        times.append(state.in_state_since.get(needed_pull, Instant(0)) if is_merged else FOREVER)
    return max(times, default=Instant(0))
