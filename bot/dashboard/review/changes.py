"""Fetches the commits, diffs and checks of pull requests from GitHub, and caches them. It checks no permissions."""

import asyncio
import sys
from collections.abc import Awaitable, Callable, Hashable
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from typing import Any, cast

from cachetools import LRUCache

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId, IssueId, RepoId, RepoName
from bot.dashboard.page import BotParts
from bot.dashboard.review.folding import AttributeRule, has_generated_header, parse_attribute_rules
from bot.dashboard.threads import SharedTasks
from bot.features.pulls.merging.guards.check_summary import fetch_check_summary
from bot.features.pulls.merging.request.arguments import CheckSummary
from bot.github.files.comparison import (
    MAX_COMPARISON_FILES,
    ChangedFile,
    ComparedCommit,
    PullCommitRange,
    build_comparison_call,
    build_pull_commit_range_call,
    read_comparison,
    read_pull_commit_range,
)
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.objects import replace_fields
from bot.orchestrator.say.audience import Audience
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.ci_runs import CI_RUNS

MAX_FETCHED_PULLS = 8
"""A review with more pull requests shows the heads and checks that ecos has stored."""
MAX_CACHED_BYTES = 32_000_000
"""The size of the cache, by estimate. The least recently used results are evicted first."""
MAX_PATCH_BYTES = 4_000_000
"""How much of one comparison is kept. Further files have an empty patch."""
BASE_BRANCH_CACHE_MS = 600_000
HEAD_CACHE_MS = 60_000
"""For this long GitHub is not asked again for a pull request's head, unless ecos hears of a push."""
CHECKS_CACHE_MS = 10_000
"""For this long GitHub is not asked again for a pull request's checks, unless ecos hears of a result."""


@dataclass(frozen=True, slots=True)
class FileChanges:
    files: tuple[ChangedFile, ...]
    more_files: bool = False
    """Whether GitHub may have left out files."""
    repeats_old_lines: bool = False
    """Whether these are new changes, among which files have their earlier changes too."""


@dataclass(frozen=True, slots=True, kw_only=True)
class BranchChanges:
    """The commits and the changes that merging ``head`` into ``base`` would bring."""

    repo: RepoId
    base: str
    merge_base: str
    head: str
    commits: tuple[ComparedCommit, ...]
    more_commits: int
    """The number of commits that GitHub left out."""
    changes: FileChanges
    head_name: str = ""
    """The name of the branch, if these are the changes of a pull request."""
    base_name: str = ""

    def find_commit(self, sha: str) -> ComparedCommit | None:
        return next((commit for commit in self.commits if commit.sha == sha), None)


def identify_change(file: ChangedFile) -> str:
    """Return a hash of what happens to ``file``. It is the same in each diff that has this very change."""
    names = file.filename, file.previous_filename
    change = file.status, file.additions, file.deletions, file.sha or file.patch
    return sha256(ascii((names, change)).encode()).hexdigest()


class DiffFetcher:
    """Fetches and caches the commits and diffs of pull requests.

    Its methods raise Outage. Callers must not change what they return.
    """

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._cache = LRUCache[Hashable, Any](MAX_CACHED_BYTES, _estimate_bytes)
        self._shared_tasks = SharedTasks[Any](max_concurrent=4)

    async def fetch_branch(self, pull: IssueId) -> BranchChanges:
        """Fetch what a merge of ``pull`` would bring now."""
        version = self._build_head_key(pull)
        ends = await self._get_or_fetch(version, partial(self._fetch_base_and_head, pull))
        branch = await self.compare(pull.repo, ends.base.sha, ends.head.sha)
        return replace(branch, head_name=ends.head.ref, base_name=ends.base.ref)

    def forget_other_head(self, pull: IssueId, head: str) -> None:
        """Forget the cached head of ``pull``, unless it is ``head``. With polling, ecos hears of a push late."""
        key = self._build_head_key(pull)
        if (ends := self._cache.get(key)) and ends.head.sha != head:
            self._cache.pop(key, None)

    def _build_head_key(self, pull: IssueId) -> Hashable:
        return pull, self._parts.state.head_commits.get(pull), self._parts.now() // HEAD_CACHE_MS

    async def compare(self, repo: RepoId, base: str, head: str) -> BranchChanges:
        """Fetch what the commit ``head`` has changed since it diverged from the commit ``base``."""
        fetch = partial(self._fetch_comparison, repo, base, head)
        return await self._get_or_fetch((repo, base, head), fetch)

    async def fetch_checks(self, pull: IssueId, head: str, audience: Audience) -> CheckSummary | None:
        """Fetch how the checks of ``pull`` stand, whose newest commit is thought to be ``head``."""
        parts = self._parts
        version = pull, head, CI_RUNS.of(parts.state).get(pull), parts.now() // CHECKS_CACHE_MS
        send = parts.calls.ports.github.send
        return await self._get_or_fetch(version, partial(fetch_check_summary, pull, audience, send))

    async def fetch_diff(self, repo: RepoId, commit: ComparedCommit) -> FileChanges:
        """Fetch what ``commit`` changes, without the files that a merge took unchanged from another parent."""
        if not commit.parents:
            raise Outage("GitHub compares no commit that has no parent")
        first, *others = await asyncio.gather(
            *(self.compare(repo, parent.sha, commit.sha) for parent in commit.parents[:2])
        )
        files = first.changes.files
        for other in others:
            if not other.changes.more_files:
                differing = {file.filename for file in other.changes.files}
                files = tuple(file for file in files if file.filename in differing)
        return FileChanges(files, first.changes.more_files)

    async def fetch_attribute_rules(self, repo: RepoId) -> tuple[AttributeRule, ...]:
        """Fetch which files the base branch declares as generated."""
        return await self._read_base_branch(repo, ".gitattributes", parse_attribute_rules)

    async def has_generated_header(self, repo: RepoId, path: str) -> bool:
        """Tell whether the file says on the base branch that it is generated."""
        return await self._read_base_branch(repo, path, has_generated_header)

    async def _read_base_branch[Result](self, repo: RepoId, path: str, parse: Callable[[bytes], Result]) -> Result:
        """Parse a file of the base branch. One that GitHub does not give counts as empty."""
        base = find_configured_base(self._parts.state, repo)

        async def fetch() -> Result:
            call = build_contents_call(*self._locate_repository(repo), path, base)
            return parse(read_contents(await self._parts.calls.ports.github.send(call)) or b"")

        version = repo, base, path, parse, self._parts.now() // BASE_BRANCH_CACHE_MS
        try:
            return await self._get_or_fetch(version, fetch)
        except Outage:
            return parse(b"")

    async def _get_or_fetch[Result](self, key: Hashable, fetch: Callable[[], Awaitable[Result]]) -> Result:
        """Return the cached result for ``key``, or fetch it. A fetch goes on when its visitor has left."""

        async def fetch_and_cache() -> Result:
            result = await fetch()
            with suppress(ValueError):  # larger than the whole cache
                self._cache[key] = result
            return result

        if key not in self._cache:
            return cast("Result", await self._shared_tasks.run(key, fetch_and_cache))
        return cast("Result", self._cache[key])

    async def _fetch_base_and_head(self, pull: IssueId) -> PullCommitRange:
        call = build_pull_commit_range_call(*self._locate_repository(pull.repo), pull.number)
        return read_pull_commit_range(await self._parts.calls.ports.github.send(call))

    async def _fetch_comparison(self, repo: RepoId, base: str, head: str) -> BranchChanges:
        call = build_comparison_call(*self._locate_repository(repo), base, head)
        comparison = read_comparison(await self._parts.calls.ports.github.send(call))
        more_files = len(comparison.files) >= MAX_COMPARISON_FILES
        return BranchChanges(
            repo=repo,
            base=base,
            merge_base=comparison.merge_base_commit.sha if comparison.merge_base_commit else base,
            head=head,
            commits=comparison.commits,
            more_commits=comparison.total_commits - len(comparison.commits),
            changes=FileChanges(_limit_patches(comparison.files), more_files),
        )

    def _locate_repository(self, repo: RepoId) -> tuple[InstallationId, RepoName]:
        """Return the installation and the name of ``repo``. Raises Outage if ecos is not installed there."""
        repository = self._parts.state.repositories.get(repo)
        if repository is None or repository.installation is None:
            raise Outage("ecos is not installed in the repository of a pull request")
        return repository.installation, repository.snapshot.name


def _limit_patches(files: tuple[ChangedFile, ...]) -> tuple[ChangedFile, ...]:
    """Empty the longest patches until the others fit into ``MAX_PATCH_BYTES``."""
    kept = {}
    total_bytes = 0
    for file in sorted(files, key=lambda file: len(file.patch or "")):
        total_bytes += sys.getsizeof(file.patch)
        kept[file.filename] = file if total_bytes <= MAX_PATCH_BYTES else replace_fields(file, patch="")
    return tuple(kept[file.filename] for file in files)


def _estimate_bytes(result: object) -> int:
    overhead = 20_000  # It also limits the number of small results.
    if not isinstance(result, BranchChanges):
        return overhead
    texts = [commit.commit.message for commit in result.commits]
    texts += [text or "" for file in result.changes.files for text in (file.filename, file.patch)]
    return overhead + sum(300 + len(text) * (1 if text.isascii() else 4) for text in texts)
