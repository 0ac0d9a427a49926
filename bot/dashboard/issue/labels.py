"""Finds the names of an issue's labels. The database has only their hashes, so GitHub is asked for the names."""

from contextlib import suppress
from typing import NamedTuple

from cachetools import LRUCache

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.dashboard.page import BotParts
from bot.github import reader
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.views import get_issue_ref
from bot.system.tasks import wait_for
from bot.text.skills import hash_label_as_skill

MAX_CACHED_LABELS = 10_000
GITHUB_TIMEOUT_SECONDS = 2.0
RETRY_AFTER_MS = 60_000
"""For how long GitHub is not asked again about a repository after an answer that left a name unknown."""


class Labels(NamedTuple):
    names: list[str]
    unnamed_count: int
    """How many further labels the issue has, whose names GitHub has not given."""


class LabelNames:
    """Remembers the name of each label, so that GitHub is asked only about a label that no page has shown yet."""

    def __init__(self, parts: BotParts) -> None:
        self._parts = parts
        self._names = LRUCache[tuple[RepoId, str], str](MAX_CACHED_LABELS)
        self._retry_times: dict[RepoId, Instant] = {}

    async def find_labels(self, item: IssueId) -> Labels:
        marks = get_stored_marks(item, self._parts.state).marks
        keys = {(item.repo, digest) for digest in (*marks.labels, *marks.skills)}
        now = self._parts.now()
        if not keys <= self._names.keys() and now >= self._retry_times.get(item.repo, 0):
            with suppress(Outage, TimeoutError):
                fetched = await wait_for(self._fetch_names(item), GITHUB_TIMEOUT_SECONDS)
                self._names.update({(item.repo, hash_label_as_skill(name)): name for name in fetched})
            if not keys <= self._names.keys():
                self._retry_times[item.repo] = Instant(now + RETRY_AFTER_MS)
        names = sorted(filter(None, map(self._names.get, keys)), key=str.casefold)
        return Labels(names, unnamed_count=len(keys) - len(names))

    async def _fetch_names(self, item: IssueId) -> tuple[str, ...]:
        state = self._parts.state
        repository = state.repositories.get(item.repo)
        ref = get_issue_ref(state, item)
        if ref is None or repository is None or repository.installation is None:
            return ()
        call = reader.build_item_call(repository.installation, ref)
        return reader.read_label_names(await self._parts.calls.ports.github.send(call))
