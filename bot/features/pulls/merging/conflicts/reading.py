"""Finds the earlier pull requests of a request whose merge would give a pull request a conflict.

GitHub compares each only with its base. Nothing is read unless several go into one branch. Its coroutines raise Outage.
"""

from collections.abc import Collection
from copy import replace

from bot.basics.errors import Outage
from bot.features.pulls.merging.guards.pull_facts import MutualConflict
from bot.features.pulls.merging.remote.merge_method import fetch_merge_method
from bot.features.pulls.merging.remote.remote_repository import RemoteRepository
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.github.files.comparison import CommitComparison, build_comparison_call, read_comparison
from bot.github.files.patch_conflicts import list_conflicting_paths, list_paths
from bot.github.shared_reads import forget_failure
from bot.record.policy import MergeMethod
from bot.state.feature_tables.merges import RequestedPull

MAX_NAMED_PATHS = 5


async def fetch_mutual_conflicts(candidate: MergeCandidate, remote: RemoteRepository) -> tuple[MutualConflict, ...]:
    """Fetch the candidate's conflicts with the pull requests that wait before it, in their order."""
    requested = candidate.requested
    earlier = _list_earlier_on_base(candidate)
    own = await _fetch_changes(remote, requested.base, requested.head) if earlier else None
    if own is None:
        return ()
    paths_by_pull = {other.pull: await _fetch_conflicting_paths(remote, candidate, own, other) for other in earlier}
    return tuple(MutualConflict(pull, tuple(paths[:MAX_NAMED_PATHS])) for pull, paths in paths_by_pull.items() if paths)


def _list_earlier_on_base(candidate: MergeCandidate) -> list[RequestedPull]:
    requested = candidate.requested
    waiting = candidate.request.waiting_pulls
    on_base = [other for other in waiting if (other.pull.repo, other.base) == (requested.pull.repo, requested.base)]
    sequence = [other.pull for other in on_base]
    # A prediction also judges the pull requests around its own, which would each get a request for itself.
    return on_base[: sequence.index(requested.pull)] if requested.pull in sequence else []


async def _fetch_conflicting_paths(
    remote: RemoteRepository, candidate: MergeCandidate, own: CommitComparison, other: RequestedPull
) -> list[str]:
    """Fetch where the candidate, whose changes of the base are ``own``, will conflict once ``other`` is merged."""
    requested = candidate.requested
    theirs = await _fetch_changes(remote, other.base, other.head)
    if theirs is None or not (shared_paths := _collect_paths(own) & _collect_paths(theirs)):
        return []
    if own.merge_base_commit == theirs.merge_base_commit:
        is_stacked = not {commit.sha for commit in own.commits}.isdisjoint(commit.sha for commit in theirs.commits)
        if not is_stacked:
            return list_conflicting_paths(own.files, theirs.files)
        method = await fetch_merge_method(other.pull, remote, candidate.audience.state)
        # After a squash or a rebase, git does not know that the base has the shared commits.
        if method is not MergeMethod.MERGE:
            return list_conflicting_paths(own.files, theirs.files)
    return await _compare_heads(remote, requested.head, other.head, shared_paths)


async def _compare_heads(remote: RemoteRepository, head: str, other_head: str, paths: Collection[str]) -> list[str]:
    """Return which of ``paths`` conflict between two heads, from the newest commit that both have."""
    own = await _fetch_changes(remote, other_head, head)
    theirs = await _fetch_changes(remote, head, other_head)
    if own is None or theirs is None:
        return []
    return [path for path in list_conflicting_paths(own.files, theirs.files) if path in paths]


async def _fetch_changes(remote: RemoteRepository, base: str, head: str) -> CommitComparison | None:
    """Fetch what ``head`` has changed since it left ``base``, or ``None`` if GitHub does not show that."""
    # A waiting merge asks again and again, and a cached answer costs no quota.
    call = replace(build_comparison_call(remote.installation, remote.name, base, head), etag=None)
    try:
        return read_comparison(await remote.send(call))
    except Outage:  # GitHub always fails on a huge diff, and refuses the merge of a conflict anyway.
        forget_failure(call, remote.send)
        return None


def _collect_paths(changes: CommitComparison) -> set[str]:
    return {path for file in changes.files for path in list_paths(file)}
