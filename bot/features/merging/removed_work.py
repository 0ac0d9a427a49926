"""Keeps a merge from closing an issue whose work was taken out of the pull request."""

from collections.abc import Mapping

from bot.features.merging.candidate import Hold, MergeCandidate
from bot.features.merging.caveats import CaveatKind, MergeCaveat
from bot.features.merging.remote_repository import MergeablePull
from bot.github.pulls import Send
from bot.orchestrator.sync.branch_work import fetch_branch_work
from bot.state.feature_tables.branch_readings import is_head_unread
from bot.state.feature_tables.joint_runs import has_state
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.model import State
from bot.vocabulary import IssueId, ItemState
from bot.work.closing import is_closed_by_github


def judge_removed_work(candidate: MergeCandidate) -> Hold | None:
    """Hold the merge until ecos has read the branch, and while the description closes an issue without work."""
    pull = candidate.pinned.pull
    state = candidate.audience.state
    if is_head_unread(pull, candidate.pinned.head, state):
        return Hold(MergeStage.WAITING, MergeNote(MergeCause.BRANCH_UNREAD))
    issues = tuple(
        issue
        for issue in list_removed_issues(pull, state)
        if has_state(issue, ItemState.OPEN, state) and is_closed_by_github(pull, issue, state)
    )
    note = MergeNote(MergeCause.WORK_REMOVED, items=issues)
    return Hold(MergeStage.WAITING, note) if issues else None


async def add_removal_caveats(
    caveats: tuple[MergeCaveat, ...], pulls: Mapping[IssueId, MergeablePull], state: State, send: Send
) -> tuple[MergeCaveat, ...]:
    """Return ``caveats`` with a warning for each open issue whose work has left one of ``pulls``. Raises Outage."""
    removed = set[IssueId]()
    returned = set[IssueId]()
    for pull, remote_pull in pulls.items():
        issues = set(list_removed_issues(pull, state))
        if is_head_unread(pull, remote_pull.head_commit, state):
            work = await fetch_branch_work(pull, state, send)
            returned |= issues.intersection(work.kept)
            issues.update(lost.issue for lost in work.lost)
        removed |= issues
    warnings = (
        MergeCaveat(issue, CaveatKind.WORK_REMOVED)
        for issue in sorted(removed - returned)
        if has_state(issue, ItemState.OPEN, state)
    )
    return (*warnings, *(caveat for caveat in caveats if caveat.item not in removed))
