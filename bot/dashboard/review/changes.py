"""Fetches the commits and diffs of pull requests from GitHub, and keeps them by commit. It checks no rights."""

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVar, cast

from bot.dashboard.page import Data, Parts
from bot.dashboard.review.diffs import describe_files, reveal_hidden
from bot.dashboard.threads import Jobs, in_thread
from bot.errors import Outage
from bot.github.files.comparison import (
    MAX_COMPARISON_FILES,
    Commit,
    Comparison,
    PullCommitRange,
    build_comparison_call,
    build_pull_commit_range_call,
    read_comparison,
    read_pull_commit_range,
)
from bot.vocabulary import InstallationId, IssueId, RepoId, RepoName

KEPT = 300
"""Diffs and pull requests. Those that were not used for the longest time go first."""
FRESH = 60_000
"""Milliseconds for which GitHub is not asked again for a pull request's head, unless ecos hears of a push."""
Result = TypeVar("Result")


@dataclass(frozen=True, slots=True)
class Branch:
    """What a pull request brings. ``more_commits``: how many GitHub left out. ``diff``: the whole one."""

    head: str
    commits: tuple[Commit, ...]
    more_commits: int
    diff: Data


class Changes:
    """Its methods raise Outage. Do not change what they return."""

    def __init__(self, parts: Parts) -> None:
        self._parts = parts
        self._kept: dict[Hashable, Any] = {}
        self._jobs = Jobs[Any](at_once=4)

    async def fetch_branch(self, pull: IssueId) -> Branch:
        """Fetch what a merge of ``pull`` would bring now."""
        parts = self._parts
        version = pull, parts.state.heads.get(pull), parts.now() // FRESH
        ends = await self._keep(version, partial(self._fetch_ends, pull))
        key = pull, ends.base.sha, ends.head.sha
        return await self._keep(key, partial(self._compare_ends, pull, ends))

    async def fetch_diff(self, repo: RepoId, commit: Commit) -> Data:
        """Fetch what ``commit`` itself changes."""
        return await self._keep((repo, commit.sha), partial(self._compare_parents, repo, commit))

    async def _keep(self, key: Hashable, fetch: Callable[[], Awaitable[Result]]) -> Result:
        """Return the kept result for ``key``, or fetch it. A fetch goes on when its visitor has left."""

        async def fetch_and_keep() -> Result:
            self._kept[key] = result = await fetch()
            if len(self._kept) > KEPT:
                del self._kept[next(iter(self._kept))]
            return result

        if key not in self._kept:
            return cast("Result", await self._jobs.run(key, fetch_and_keep))
        self._kept[key] = self._kept.pop(key)
        return cast("Result", self._kept[key])

    async def _fetch_ends(self, pull: IssueId) -> PullCommitRange:
        call = build_pull_commit_range_call(*self._locate(pull.repo), pull.number)
        return read_pull_commit_range(await self._parts.calls.ports.github.send(call))

    async def _compare_ends(self, pull: IssueId, ends: PullCommitRange) -> Branch:
        comparison = await self._compare(pull.repo, ends.base.sha, ends.head.sha)
        diff = {
            "files": await in_thread(describe_files, comparison.files),
            "more_files": len(comparison.files) >= MAX_COMPARISON_FILES,
        }
        more_commits = comparison.total_commits - len(comparison.commits)
        return Branch(ends.head.sha, comparison.commits, more_commits, diff)

    async def _compare_parents(self, repo: RepoId, commit: Commit) -> Data:
        """Compare with the first parent. Leave out the files that a merge took unchanged from another parent."""
        if not commit.parents:
            raise Outage("GitHub compares no commit that has no parent")
        first, *others = await asyncio.gather(
            *(self._compare(repo, parent.sha, commit.sha) for parent in commit.parents[:2])
        )
        files = first.files
        for other in others:
            if len(other.files) < MAX_COMPARISON_FILES:
                differing = {file.filename for file in other.files}
                files = tuple(file for file in files if file.filename in differing)
        return {
            "files": await in_thread(describe_files, files),
            "more_files": len(first.files) >= MAX_COMPARISON_FILES,
        }

    async def _compare(self, repo: RepoId, base: str, head: str) -> Comparison:
        call = build_comparison_call(*self._locate(repo), base, head)
        return read_comparison(await self._parts.calls.ports.github.send(call))

    def _locate(self, repo: RepoId) -> tuple[InstallationId, RepoName]:
        home = self._parts.state.repositories.get(repo)
        if home is None or home.installation is None:
            raise Outage("ecos is not installed in the repository of a pull request")
        return home.installation, home.snapshot.name


def describe_commit(commit: Commit) -> Data:
    """Describe ``commit`` without its diff. ``author`` is the name in git, which anybody can choose."""
    author = commit.commit.author
    return {
        "commit": commit.sha,
        "subject": reveal_hidden(commit.commit.message.partition("\n")[0][:200]),
        "author": reveal_hidden(author.name[:100]) if author else "",
        "merges": len(commit.parents) > 1,
    }
