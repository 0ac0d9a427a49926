"""The names of an issue's labels. The state has only their digests, so GitHub is asked, and its answers are kept."""

import asyncio
from collections import defaultdict
from collections.abc import Callable

from bot.errors import Outage
from bot.github import listing, reader
from bot.github.objects import Shape
from bot.github.port import Call, GitHub
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.model import State
from bot.text.hidden import strip_invisible_characters
from bot.text.skills import hash_label
from bot.vocabulary import Duration, Instant, IssueId, RepoId

KEPT = Duration(600_000)
PAUSE = Duration(60_000)
"""How long GitHub is not asked again after it gave no answer."""


class _Label(Shape):
    name: str


class _Listed:
    """What is known of one repository ``until`` then. ``of_issue``: by number and digests."""

    def __init__(self, names: list[str] | None, until: Instant) -> None:
        self.failed = names is None
        self.until = until
        self.by_digest = defaultdict[str, list[str]](list)
        self.of_issue: dict[tuple[int, tuple[str, ...]], list[str] | None] = {}
        for name in names or ():
            self.by_digest[hash_label(name)].append(name)


class LabelNames:
    def __init__(
        self, state: Callable[[], State], github: GitHub, now: Callable[[], Instant]
    ) -> None:
        self._state = state
        self._github = github
        self._now = now
        self._listed: dict[RepoId, _Listed] = {}
        self._asking = defaultdict[RepoId, asyncio.Lock](asyncio.Lock)

    async def of(self, item: IssueId) -> list[str] | None:
        """Sorted, without ecos's own ``claimed``. ``None`` if GitHub does not say at present."""
        marks = get_stored_marks(item, self._state()).marks
        if not (digests := (*marks.labels, *marks.skills)):
            return []
        async with self._asking[item.repo]:
            names = await self._names(item, digests)
        if names is None:
            return None
        return sorted(
            {strip_invisible_characters(name) for name in names if hash_label(name) in digests}
        )

    async def _names(self, item: IssueId, digests: tuple[str, ...]) -> list[str] | None:
        listed = self._listed.get(item.repo)
        if listed is None or listed.until <= self._now():
            names = await self._ask(item.repo, "labels")
            until = Instant(self._now() + (PAUSE if names is None else KEPT))
            listed = _Listed(names, until)
            self._listed[item.repo] = listed
        if listed.failed:
            return None
        if all(len(listed.by_digest[digest]) == 1 for digest in digests):
            return [listed.by_digest[digest][0] for digest in digests]
        # A label is new, or two have one digest, such as `rust` and `area/rust`.
        if (key := (item.number, digests)) not in listed.of_issue:
            listed.of_issue[key] = await self._ask(item.repo, f"issues/{item.number}/labels")
        return listed.of_issue[key]

    async def _ask(self, repo: RepoId, path: str) -> list[str] | None:
        home = self._state().repositories.get(repo)
        if home is None or home.installation is None:
            return None
        path = f"{reader.build_repository_path(home.snapshot.name)}/{path}"
        call = Call(home.installation, "GET", path, (("per_page", "100"),))
        try:
            labels = await listing.fetch_all_pages(
                self._github.send,
                call,
                lambda page: reader.parse_answer(page, list[_Label], "labels"),
            )
        except Outage:
            return None
        return [label.name for label in labels]
