"""Brings the table of uses up to date. The state says what is outdated, so a restart repeats no request."""

from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from copy import replace
from functools import partial
from hashlib import sha256

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, PinKind, RepoId
from bot.features.upkeep.plan_finder.facts import FILE_LISTS, ListGapReason
from bot.features.upkeep.plan_finder.uses.facts import ManifestsRead
from bot.features.upkeep.plan_finder.uses.manifests import ManifestCache
from bot.features.upkeep.plan_finder.uses.matching import Candidate, CandidateIndex, build_uses, list_words, match_pins
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.payload import Received
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES, ManifestSummary, is_served, list_uses
from bot.toolchains.uses.offered_packages import map_offered_packages

READER_VERSION = 1
"""Raise this when the same manifests give other uses. Then all are read again."""

Step = tuple[RepoId, Callable[[], Awaitable[None]]]
"""A repository, and the work for it. That may raise Outage, and the other steps can go on."""


class RepositoryTraits(Record):
    """What GitHub's list says of a repository, and the state does not."""

    default_branch: str
    is_fork: bool


class UseUpdater:
    """Makes one pass over the repositories in ``traits``, whose files have been listed."""

    def __init__(self, context: WorkerContext, cache: ManifestCache, traits: Mapping[RepoId, RepositoryTraits]) -> None:
        self._context = context
        self._cache = cache
        self._traits = traits
        state = context.state
        self._names = {
            repo: [str(repository.snapshot.name)]
            for repo, repository in sorted(state.repositories.items())
            if is_served(state, repo)
        }
        for name, repo in sorted(state.repos_by_former_name.items(), key=str):
            if repo in self._names and name not in state.repos_by_name:
                self._names[repo].append(str(name))
        self._readable = {
            repo: files
            for repo, files in sorted(FILE_LISTS.of(state).items())
            if repo in traits and repo in self._names and files.gap is not ListGapReason.REFUSED
        }

    def iter_steps(self) -> Iterator[Step]:
        """Yield the work that is due. Run each step before asking for the next, which depends on it."""
        for repo, files in self._readable.items():
            listing = _digest(self._describe_summary_inputs(repo), files.etag or files.pushed_at)
            if listing != self._get_summary(repo).listing_digest:
                yield repo, partial(self._summarize_manifests, repo, listing)
        # A library that could not be read must not hold up the other uses of its users.
        summarized = self._names.keys() & MANIFEST_SUMMARIES.of(self._context.state).keys()
        index = CandidateIndex(map(self._build_candidate, summarized))
        for repo in self._readable:
            summary = self._get_summary(repo)
            libraries = [library for library in index.find_mentioned(summary.words) if library.repo != repo]
            inputs = _digest(summary.files_digest, libraries) if libraries else ""
            if inputs != summary.uses_digest:
                yield repo, partial(self._find_uses, repo, libraries, inputs)
        pinned = {use.library for use in list_uses(self._context.state) if use.kind is PinKind.COMMIT and use.current}
        for repo in self._readable:
            if repo in pinned and self._get_summary(repo).head is None:
                yield repo, partial(self._read_head, repo)

    async def _summarize_manifests(self, repo: RepoId, listing_digest: str) -> None:
        tree = await self._cache.fetch_tree(repo)
        traits = self._traits[repo]
        stored = self._get_summary(repo)
        summary = replace(
            stored,
            listing_digest=listing_digest,
            files_digest=_digest(self._describe_summary_inputs(repo), tree.blobs, tree.submodules),
            default_branch=traits.default_branch,
            configured_base=find_configured_base(self._context.state, repo) or "",
            head=None,
        )
        if summary.files_digest != stored.files_digest:
            files = await self._cache.fetch_files(repo)
            owner = self._names[repo][0].partition("/")[0]
            run = self._context.run_in_thread
            packages = await run(partial(map_offered_packages, files, is_fork=traits.is_fork))
            words = await run(partial(list_words, files, owner))
            summary = replace(summary, packages=tuple(sorted(packages.items())), words=words)
        await self._log_summary(repo, summary)

    async def _find_uses(self, repo: RepoId, candidates: Sequence[Candidate], uses_digest: str) -> None:
        run = self._context.run_in_thread
        user = self._build_candidate(repo)
        libraries = {library: await self._cache.fetch_files(library.repo) for library in candidates}
        matches = await run(partial(match_pins, user, await self._cache.fetch_files(repo), libraries))
        if lock_files := {direct.lock_file for _, direct in matches if direct.lock_file}:
            matches = await run(partial(match_pins, user, await self._cache.fetch_files(repo, lock_files), libraries))
        uses = build_uses(repo, matches)
        await self._log_summary(repo, replace(self._get_summary(repo), uses=uses, uses_digest=uses_digest))

    async def _read_head(self, repo: RepoId) -> None:
        head = await self._cache.fetch_head(repo)
        await self._log_summary(repo, replace(self._get_summary(repo), head=head))

    def _describe_summary_inputs(self, repo: RepoId) -> object:
        """Return all that a summary depends on, besides the files."""
        base = find_configured_base(self._context.state, repo)
        return READER_VERSION, self._names[repo], self._traits[repo], *([base] if base else [])

    def _build_candidate(self, repo: RepoId) -> Candidate:
        summary = self._get_summary(repo)
        return Candidate(
            repo,
            tuple(self._names[repo]),
            tuple(dict(summary.packages)),
            summary.default_branch,
            summary.configured_base,
        )

    def _get_summary(self, repo: RepoId) -> ManifestSummary:
        return MANIFEST_SUMMARIES.of(self._context.state).get(repo) or ManifestSummary()

    async def _log_summary(self, repo: RepoId, summary: ManifestSummary) -> None:
        context = self._context
        cause = f"manifests:{repo}:{context.state.applied_index}"
        await context.propose(Received(ManifestsRead(IssueId(repo, 0), summary)), cause)
        await context.wait_for_decision(cause)


def _digest(*inputs: object) -> str:
    return sha256(ascii(inputs).encode()).hexdigest()[:16]
