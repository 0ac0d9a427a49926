"""Finds the names of an issue's labels. The state has only their digests, so GitHub is asked and its answers
are cached.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId, RepoId
from bot.github import listing, reader
from bot.github.objects import GitHubShape
from bot.github.port import Call, GitHub
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.text.hidden_text import strip_invisible_characters
from bot.text.skills import hash_label_as_skill

CACHE_TTL_MS = Duration(600_000)
"""How long the label names of a repository stay in the cache."""
RETRY_DELAY_MS = Duration(60_000)
"""How long GitHub is not asked again after it gave no answer."""


class _LabelWithName(GitHubShape):
    name: str


class _RepositoryLabels:
    """The cached label names of one repository."""

    def __init__(self, names: list[str] | None, expires_at: Instant) -> None:
        self.failed = names is None
        """Whether GitHub gave no list of labels."""
        self.expires_at = expires_at
        self.names_by_digest = defaultdict[str, list[str]](list)
        self.names_by_issue: dict[tuple[int, tuple[str, ...]], list[str] | None] = {}
        """The label names that were fetched for single issues, by the issue's number and its label digests."""
        for name in names or ():
            self.names_by_digest[hash_label_as_skill(name)].append(name)


class LabelNameCache:
    """Translates the label digests of issues into names, which it fetches from GitHub and caches."""

    def __init__(self, state: Callable[[], State], github: GitHub, now: Callable[[], Instant]) -> None:
        self._state = state
        self._github = github
        self._now = now
        self._labels_by_repo: dict[RepoId, _RepositoryLabels] = {}
        self._request_locks = defaultdict[RepoId, asyncio.Lock](asyncio.Lock)

    async def fetch_names(self, item: IssueId) -> list[str] | None:
        """Return the sorted names of the labels of ``item``, without ecos's own label ``claimed``.

        Returns None if GitHub does not answer at present.
        """
        marks = get_stored_marks(item, self._state()).marks
        if not (digests := (*marks.labels, *marks.skills)):
            return []
        async with self._request_locks[item.repo]:
            names = await self._resolve_digests(item, digests)
        if names is None:
            return None
        return sorted({strip_invisible_characters(name) for name in names if hash_label_as_skill(name) in digests})

    async def _resolve_digests(self, item: IssueId, digests: tuple[str, ...]) -> list[str] | None:
        """Return label names for ``digests`` from the repository's labels, or from the issue's own if that is
        ambiguous.
        """
        cached = self._labels_by_repo.get(item.repo)
        if cached is None or cached.expires_at <= self._now():
            names = await self._request_label_names(item.repo, "labels")
            expires_at = Instant(self._now() + (RETRY_DELAY_MS if names is None else CACHE_TTL_MS))
            cached = _RepositoryLabels(names, expires_at)
            self._labels_by_repo[item.repo] = cached
        if cached.failed:
            return None
        if all(len(cached.names_by_digest[digest]) == 1 for digest in digests):
            return [cached.names_by_digest[digest][0] for digest in digests]
        # A label is new, or two have one digest, such as `rust` and `area/rust`.
        if (key := (item.number, digests)) not in cached.names_by_issue:
            cached.names_by_issue[key] = await self._request_label_names(item.repo, f"issues/{item.number}/labels")
        return cached.names_by_issue[key]

    async def _request_label_names(self, repo: RepoId, path: str) -> list[str] | None:
        """Return the names of all labels that GitHub lists at ``path`` of ``repo``, or None if they cannot be
        fetched.
        """
        repository = self._state().repositories.get(repo)
        if repository is None or repository.installation is None:
            return None
        path = f"{reader.build_repository_path(repository.snapshot.name)}/{path}"
        call = Call(repository.installation, "GET", path, (("per_page", "100"),))
        try:
            labels = await listing.fetch_all_pages(
                self._github.send, call, lambda page: reader.parse_answer(page, list[_LabelWithName], "labels")
            )
        except Outage:
            return None
        return [label.name for label in labels]
