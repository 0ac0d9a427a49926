"""Stops a pull request that would bring back what a forced push has removed from its base. Raises Outage.

GitHub merges such a branch without a word, with each method. Only the activity of the base tells of the removal.

https://docs.github.com/rest/repos/repos#list-repository-activities
"""

from collections.abc import Sequence
from copy import replace
from datetime import datetime, timedelta

from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB, Halt
from bot.github import reader
from bot.github.changes import ListEndpoint
from bot.github.files.comparison import CommitComparison, ComparedCommit, build_comparison_call
from bot.github.objects import GitHubShape
from bot.state.feature_tables.merges import MergeCause, MergeNote, MergeStage

MAX_CLOCK_SKEW = timedelta(days=1)
"""How far the clock that has dated a commit may be ahead of GitHub's."""


class _ForcedPush(GitHubShape):
    before: str
    after: str
    timestamp: datetime


async def judge_removed_commits(head: str, base: str, remote: RemoteRepository) -> Halt | None:
    """Return the stop for a pull request whose ``head`` has a commit that was removed from the branch ``base``."""
    # The tip comes first. A forced push after this read moves the base, which the last read before a merge notices.
    tip = await remote.fetch_branch_tip(base)
    query = (("ref", f"refs/heads/{base}"), ("activity_type", "force_push"))
    pushes = await remote.fetch_list(ListEndpoint("forced pushes", "activity", _ForcedPush, query, size=100))
    if not pushes:
        return None
    brought = await _fetch_comparison(remote, tip, head)
    if brought is None:
        return WAIT_FOR_GITHUB
    returning = set[str]()
    for push in pushes:
        if _may_have_removed_any(push, brought):
            returning |= await _fetch_returning_commits(push, brought, head, tip, remote)
    return _build_stop(returning, brought, base) if returning else None


def _may_have_removed_any(push: _ForcedPush, brought: CommitComparison) -> bool:
    """Return whether ``push`` may be newer than one of the ``brought`` commits. Some bases have hundreds of pushes."""
    if not _is_whole(brought) or push.before in _collect_ids(brought.commits):
        return True
    committers = (commit.commit.committer for commit in brought.commits)
    return any(not (by and by.date) or by.date <= push.timestamp + MAX_CLOCK_SKEW for by in committers)


async def _fetch_returning_commits(
    push: _ForcedPush, brought: CommitComparison, head: str, tip: str, remote: RemoteRepository
) -> set[str]:
    """Fetch the commits that ``push`` has removed, among those that ``head`` would bring to the base at ``tip``."""
    removed = await _fetch_comparison(remote, push.after, push.before)
    if removed and _is_whole(removed) and _is_whole(brought):
        return _collect_ids(removed.commits) & _collect_ids(brought.commits)
    # GitHub has cut a list, or the push has replaced the whole history. This finds only the newest one.
    shared = await remote.fetch_merge_base(head, push.before)
    return {shared} if shared and await remote.fetch_merge_base(tip, shared) != shared else set()


async def _fetch_comparison(remote: RemoteRepository, older: str, newer: str) -> CommitComparison | None:
    """Fetch the commits that ``newer`` has and ``older`` lacks, or ``None`` if GitHub does not compare the two."""
    call = build_comparison_call(remote.installation, remote.name, older, newer)
    # A waiting merge asks again and again, and a cached answer costs no quota.
    outcome = await remote.send(replace(call, etag=None))
    return reader.parse_if_present(outcome, CommitComparison, "a diff")


def _is_whole(comparison: CommitComparison) -> bool:
    return comparison.total_commits <= len(comparison.commits)


def _collect_ids(commits: Sequence[ComparedCommit]) -> set[str]:
    return {commit.sha for commit in commits}


def _build_stop(returning: set[str], brought: CommitComparison, base: str) -> Halt:
    """Build the stop that names the newest of the ``returning`` commits, and says whether a rebase is enough."""
    older = {parent.sha for commit in brought.commits if commit.sha in returning for parent in commit.parents}
    newest = sorted(commit[:12] for commit in returning - older)
    # A rebase leaves merge commits out, and a runner's repair is one if the base has moved.
    has_merges = any(len(commit.parents) > 1 for commit in brought.commits if commit.sha not in returning)
    cause = MergeCause.REMOVED_COMMIT_AND_MERGES if has_merges or not _is_whole(brought) else MergeCause.REMOVED_COMMIT
    return Halt(MergeStage.REFUSED, MergeNote(cause, (base, *newest)))
