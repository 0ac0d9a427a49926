"""Reads from GitHub what a merged pull request has brought to its base. Its coroutines raise Outage.

The branch of the pull request may be deleted, so only the ids of commits are used.
"""

from collections.abc import Collection, Sequence
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.features.pulls.merging.remote.remote_repository import MergeablePull, RemoteRepository
from bot.github import reader
from bot.github.files import comparison
from bot.github.files.comparison import CommitComparison, CommitId, ComparedCommit
from bot.github.objects import GitHubShape
from bot.github.port import Call
from bot.record.reverts import MergedChange
from bot.work.graph import find_reachable

_PAGE_SIZE = 100
"""GitHub rebases no pull request with more commits."""


class _Tag(GitHubShape):
    name: str
    commit: CommitId


class FoundNames(Record):
    """The commits or the tags that are known to have some work."""

    names: frozenset[str]
    is_complete: bool
    """Whether there are no others. GitHub lists only so many."""


_UNKNOWN_NAMES = FoundNames(frozenset(), is_complete=False)


async def fetch_merged_change(remote: RemoteRepository, pull: MergeablePull) -> MergedChange | None:
    """Fetch the commits of the base before and after the merge of ``pull``. Return None if that cannot be told."""
    after = pull.merge_commit_sha or ""
    history = await _fetch_first_parent_history(remote, after) if after else []
    if not history:
        return None
    parents = [parent.sha for parent in history[0].parents]
    if after == pull.head_commit:
        count = await _count_pushed_commits(remote, pull, history)
    elif len(parents) > 1:
        # Otherwise the commits have arrived with another branch, whose work would go too.
        count = int(parents[1:] == [pull.head_commit])
    else:
        count = await _count_rewritten_commits(remote, pull, history)
    if not count or not history[count - 1].parents:
        return None
    return MergedChange(pull.number, before=history[count - 1].parents[0].sha, after=after)


async def fetch_pulls_of_merge(remote: RemoteRepository, pull: MergeablePull) -> set[int]:
    """Fetch the numbers of ``pull`` and of all that have the same merge commit, as those of a stack may."""

    async def fetch_sharing(commit: str) -> set[int]:
        pulls = await _fetch_pulls_of_commit(remote, commit)
        return {other.number for other in pulls if other.merged_at and other.merge_commit_sha == pull.merge_commit_sha}

    numbers = {pull.number}
    if pull.merge_commit_sha:
        numbers |= await fetch_sharing(pull.merge_commit_sha)
    if pull.stack:  # For a merge commit, GitHub may name only one of its pull requests.
        for commit in await _fetch_first_parent_history(remote, pull.head_commit):
            if not (sharing := await fetch_sharing(commit.sha)):
                break
            numbers |= sharing
    return numbers


async def _count_pushed_commits(remote: RemoteRepository, pull: MergeablePull, history: list[ComparedCommit]) -> int:
    """Count the commits by which a person has fast-forwarded the base, or return 0 if they cannot be told apart."""
    for count, commit in enumerate(history):
        if all(other.number != pull.number for other in await _fetch_pulls_of_commit(remote, commit.sha)):
            return count
        if len(commit.parents) > 1:  # It may be a merge of the base, whose first parent is not the base.
            return 0
    return 0


async def _count_rewritten_commits(remote: RemoteRepository, pull: MergeablePull, history: list[ComparedCommit]) -> int:
    """Count the commits that a squash or a rebase has made. A rebase keeps messages, and may leave commits out."""
    call = _build_list_call(remote, f"pulls/{pull.number}/commits")
    own = reader.parse_if_present(await remote.send(call), list[ComparedCommit], "commits")
    if own is None:
        return 0
    in_base = {commit.sha for commit in history}
    messages = [commit.commit.message for commit in own if len(commit.parents) == 1 and commit.sha not in in_base]
    count = count_replayed_commits(messages, [commit.commit.message for commit in history])
    for position in range(1, count):
        # A pull request that was stacked on another has that one's commits too, which the base got before.
        sha = history[position].sha
        if any(
            other.merged_at and other.merge_commit_sha == sha for other in await _fetch_pulls_of_commit(remote, sha)
        ):
            return position
    return max(count, 1)


def count_replayed_commits(own_messages: Sequence[str], base_messages: Sequence[str]) -> int:
    """Count the base's newest commits that repeat those of a pull request, whose messages are the oldest first."""
    remaining = (message.strip() for message in reversed(own_messages))
    for count, message in enumerate(base_messages):
        if message.strip() not in remaining:  # That consumes the messages up to the match.
            return count
    return len(base_messages)


async def fetch_commits_with_work(remote: RemoteRepository, change: MergedChange, branch: str) -> FoundNames:
    """Fetch the commits of ``branch`` that have the merge of ``change``. There are none if it lacks that merge."""
    call = comparison.build_comparison_call(remote.installation, remote.name, change.after, branch)
    try:
        since = reader.parse_if_present(await remote.send(call), CommitComparison, "a diff")
    except Outage:  # GitHub gives up on a large diff, with 422, a server error or no answer.
        return _UNKNOWN_NAMES
    if since is None or since.merge_base_commit is None or since.merge_base_commit.sha != change.after:
        return FoundNames(frozenset(), is_complete=True)

    def list_children(sha: str) -> list[str]:
        return [commit.sha for commit in since.commits if any(parent.sha == sha for parent in commit.parents)]

    # Beyond a gap in GitHub's list, a commit may as well be from a branch that began before the merge.
    commits = frozenset({change.after, *find_reachable(change.after, list_children)})
    return FoundNames(commits, is_complete=since.total_commits <= len(since.commits))


async def is_known_to_have_merge(remote: RemoteRepository, change: MergedChange, branch: str) -> bool:
    """Return whether GitHub says that ``branch`` has the merge of ``change``. If so, it need not compute a diff."""
    with suppress(Outage):
        return await remote.fetch_merge_base(branch, change.after) == change.after
    return False


async def fetch_tags_of_commits(remote: RemoteRepository, found: Collection[FoundNames]) -> FoundNames:
    """Fetch the tags of the ``found`` commits."""
    tags = reader.parse_if_present(await remote.send(_build_list_call(remote, "tags")), list[_Tag], "tags") or []
    names = frozenset(tag.name for tag in tags if any(tag.commit.sha in commits.names for commits in found))
    has_all_commits = all(commits.is_complete for commits in found)
    is_each_tag_decided = has_all_commits or len(names) == len(tags)
    return FoundNames(names, is_complete=is_each_tag_decided and len(tags) < _PAGE_SIZE)


async def _fetch_first_parent_history(remote: RemoteRepository, newest: str) -> list[ComparedCommit]:
    call = _build_list_call(remote, "commits", ("sha", newest))
    listed = reader.parse_if_present(await remote.send(call), list[ComparedCommit], "commits")
    commits_by_id = {commit.sha: commit for commit in listed or ()}
    history = []
    commit = commits_by_id.get(newest)
    while commit:
        history.append(commit)
        commit = commits_by_id.get(commit.parents[0].sha) if commit.parents else None
    return history


async def _fetch_pulls_of_commit(remote: RemoteRepository, commit: str) -> list[MergeablePull]:
    call = _build_list_call(remote, f"commits/{reader.quote_path_segment(commit)}/pulls")
    return reader.parse_if_present(await remote.send(call), list[MergeablePull], "pull requests") or []


def _build_list_call(remote: RemoteRepository, path: str, *query: tuple[str, str]) -> Call:
    full_path = f"{reader.build_repository_path(remote.name)}/{path}"
    return Call(remote.installation, "GET", full_path, (*query, ("per_page", str(_PAGE_SIZE))))
