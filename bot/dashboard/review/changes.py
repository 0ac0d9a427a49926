"""Fetches the commits, diffs and checks of pull requests from GitHub, and caches them. It checks no rights."""

import asyncio
from collections.abc import Awaitable, Callable, Hashable
from dataclasses import dataclass
from functools import partial
from typing import Any, TypeVar, cast

from bot.bounded_cache import BoundedCache
from bot.dashboard.page import BotParts, PageData
from bot.dashboard.review.diffs import describe_files
from bot.dashboard.threads import SharedJobs, run_in_thread
from bot.errors import Outage
from bot.features.merging.arguments import CheckSummary
from bot.features.merging.check_summary import fetch_check_summary
from bot.github.files.comparison import (
    MAX_COMPARISON_FILES,
    CommitComparison,
    ComparedCommit,
    PullCommitRange,
    build_comparison_call,
    build_pull_commit_range_call,
    read_comparison,
    read_pull_commit_range,
)
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.ci_runs import CI_RUNS
from bot.vocabulary import InstallationId, IssueId, RepoId, RepoName

MAX_CACHED_RESULTS = 300
"""The most diffs and pull requests in the cache. The least recently used are evicted first."""
HEAD_CACHE_MS = 60_000
"""For this long GitHub is not asked again for a pull request's head, unless ecos hears of a push."""
CHECKS_CACHE_MS = 10_000
"""For this long GitHub is not asked again for a pull request's checks, unless ecos hears of a result."""
Result = TypeVar("Result")


@dataclass(frozen=True, slots=True)
class BranchChanges:
    """The commits and the diff that merging a pull request would bring."""

    head: str
    commits: tuple[ComparedCommit, ...]
    more_commits: int
    """The number of commits that GitHub left out."""
    diff: PageData
    """The diff of the whole pull request."""


class DiffFetcher:
    """Fetches and caches the commits and diffs of pull requests.

    Its methods raise Outage. Callers must not change what they return.
    """

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._cache = BoundedCache[Hashable, Any](MAX_CACHED_RESULTS)
        self._jobs = SharedJobs[Any](max_concurrent=4)

    async def fetch_branch(self, pull: IssueId) -> BranchChanges:
        """Fetch what a merge of ``pull`` would bring now."""
        parts = self._parts
        version = pull, parts.state.heads.get(pull), parts.now() // HEAD_CACHE_MS
        ends = await self._get_or_fetch(version, partial(self._fetch_base_and_head, pull))
        key = pull, ends.base.sha, ends.head.sha
        return await self._get_or_fetch(key, partial(self._compare_base_and_head, pull, ends))

    async def fetch_checks(
        self, pull: IssueId, head: str, audience: Audience
    ) -> CheckSummary | None:
        """Fetch how the checks of ``pull`` stand, whose newest commit is thought to be ``head``."""
        parts = self._parts
        version = pull, head, CI_RUNS.of(parts.state).get(pull), parts.now() // CHECKS_CACHE_MS
        send = parts.calls.ports.github.send
        return await self._get_or_fetch(version, partial(fetch_check_summary, pull, audience, send))

    async def fetch_diff(self, repo: RepoId, commit: ComparedCommit) -> PageData:
        """Fetch what ``commit`` itself changes."""
        return await self._get_or_fetch(
            (repo, commit.sha), partial(self._diff_commit_against_parents, repo, commit)
        )

    async def _get_or_fetch(self, key: Hashable, fetch: Callable[[], Awaitable[Result]]) -> Result:
        """Return the cached result for ``key``, or fetch it. A fetch goes on when its visitor has left."""

        async def fetch_and_cache() -> Result:
            result = await fetch()
            self._cache.put(key, result)
            return result

        if key not in self._cache:
            return cast("Result", await self._jobs.run(key, fetch_and_cache))
        return cast("Result", self._cache.get_and_renew(key))

    async def _fetch_base_and_head(self, pull: IssueId) -> PullCommitRange:
        call = build_pull_commit_range_call(*self._locate_repository(pull.repo), pull.number)
        return read_pull_commit_range(await self._parts.calls.ports.github.send(call))

    async def _compare_base_and_head(self, pull: IssueId, ends: PullCommitRange) -> BranchChanges:
        comparison = await self._fetch_comparison(pull.repo, ends.base.sha, ends.head.sha)
        diff = {
            "files": await run_in_thread(describe_files, comparison.files),
            "more_files": len(comparison.files) >= MAX_COMPARISON_FILES,
        }
        more_commits = comparison.total_commits - len(comparison.commits)
        return BranchChanges(ends.head.sha, comparison.commits, more_commits, diff)

    async def _diff_commit_against_parents(self, repo: RepoId, commit: ComparedCommit) -> PageData:
        """Return the diff of ``commit`` against its first parent, without the files that a merge took
        unchanged from another parent.
        """
        if not commit.parents:
            raise Outage("GitHub compares no commit that has no parent")
        first, *others = await asyncio.gather(
            *(self._fetch_comparison(repo, parent.sha, commit.sha) for parent in commit.parents[:2])
        )
        files = first.files
        for other in others:
            if len(other.files) < MAX_COMPARISON_FILES:
                differing = {file.filename for file in other.files}
                files = tuple(file for file in files if file.filename in differing)
        return {
            "files": await run_in_thread(describe_files, files),
            "more_files": len(first.files) >= MAX_COMPARISON_FILES,
        }

    async def _fetch_comparison(self, repo: RepoId, base: str, head: str) -> CommitComparison:
        call = build_comparison_call(*self._locate_repository(repo), base, head)
        return read_comparison(await self._parts.calls.ports.github.send(call))

    def _locate_repository(self, repo: RepoId) -> tuple[InstallationId, RepoName]:
        """Return the installation and the name of ``repo``. Raises Outage if ecos is not installed there."""
        repository = self._parts.state.repositories.get(repo)
        if repository is None or repository.installation is None:
            raise Outage("ecos is not installed in the repository of a pull request")
        return repository.installation, repository.snapshot.name
