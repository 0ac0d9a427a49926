"""The table of how far ecos has checked that runners' pull requests still have their issues' work.

``features/agents/runs`` writes the table.
"""

from collections import defaultdict

from bot.basics.record import Record
from bot.basics.vocabulary import ChangeReach, IssueId
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS
from bot.state.feature_tables.removed_work import is_work_removed
from bot.state.model import State
from bot.state.tables import FeatureTable


class UnreportedCommit(Record):
    """A commit that no runner has reported as the work on an issue: a person's, or one that moves pins."""

    commit: str
    earlier_issues: tuple[IssueId, ...]
    """The issues whose work it may have changed."""


class BranchInspection(Record):
    head: str = ""
    """The commit at which the branch was read. It is empty if a runner has reported a push since."""
    is_final: bool = False
    """Whether the pull request was merged at that commit."""
    strays: tuple[IssueId, ...] = ()
    """The issues that have lines there without their delivered work: an unreported commit, or a leftover repair."""
    unreported: tuple[UnreportedCommit, ...] = ()
    base_merges: tuple[tuple[str, str], ...] = ()
    """The merges of the base that left the pull request's diff as it was, each with the head before it."""
    reach: ChangeReach = ChangeReach.ALL_USERS
    """Whom the files that it changes at ``head`` can reach through the default branch."""
    closed_by_messages: tuple[IssueId, ...] = ()
    """The issues that its title or a commit's message closes at the merge, whatever the description says."""


class DeliveredWork(Record):
    """The commits that runners have pushed to one pull request for ``issue``."""

    issue: IssueId
    commit: str
    """The commit that did the issue. If it was done again, this is the newest such commit."""
    repairs: tuple[str, ...] = ()


BRANCH_INSPECTIONS = FeatureTable("branch-readings", IssueId, BranchInspection)


def get_branch_inspection(pull: IssueId, state: State) -> BranchInspection:
    return BRANCH_INSPECTIONS.of(state).get(pull) or BranchInspection()


def get_change_reach(pull: IssueId, head: str, state: State) -> ChangeReach:
    """Return whom ``pull`` can reach at the commit ``head``. One that ecos has not read can reach all users."""
    inspection = get_branch_inspection(pull, state)
    return inspection.reach if inspection.head == head else ChangeReach.ALL_USERS


def map_delivered_work(state: State) -> dict[IssueId, list[DeliveredWork]]:
    """Map each pull request to the work that it should have, or is known to have lost."""
    work_by_pull = defaultdict[IssueId, list[DeliveredWork]](list)
    for issue, pushed_commits in sorted(PUSHED_COMMITS.of(state).items()):
        commits_by_pull: dict[IssueId, list[str]] = {}
        for pushed in pushed_commits:
            if not pushed.is_repair:
                commits_by_pull[pushed.pull] = [pushed.commit]
            elif pushed.commit not in commits_by_pull.get(pushed.pull, [pushed.commit]):
                commits_by_pull[pushed.pull].append(pushed.commit)
        for pull, (commit, *repairs) in commits_by_pull.items():
            if pull == pushed_commits[-1].pull or is_work_removed(issue, pull, state):
                work_by_pull[pull].append(DeliveredWork(issue, commit, tuple(repairs)))
    return dict(work_by_pull)


def list_delivered_work(pull: IssueId, state: State) -> tuple[DeliveredWork, ...]:
    return tuple(map_delivered_work(state).get(pull, ()))


def is_head_unread(pull: IssueId, head: str, state: State) -> bool:
    """Return whether ecos has yet to check which of its issues' work ``pull`` has at the commit ``head``."""
    return get_branch_inspection(pull, state).head != head and pull in map_delivered_work(state)


def is_merge_unread(pull: IssueId, state: State) -> bool:
    """Return whether ecos has yet to check which of its issues' work the merged ``pull`` has brought."""
    return not get_branch_inspection(pull, state).is_final and pull in map_delivered_work(state)
