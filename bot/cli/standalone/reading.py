"""Reads what a standalone draft is made from: the plan, its linked work, and the newest items of its repositories."""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import override

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemKind, RepoName
from bot.cli.scan.plans import PlanReader
from bot.cli.scan.readers import record_repository_readers
from bot.cli.scan.repositories import Found
from bot.cli.scan.scanner import Scanner
from bot.features.agents.split_drafts.repositories import find_named_repositories
from bot.features.plans.drafts.writers.draft_writer import build_item_audience
from bot.features.plans.drafts.writers.unlinked_work import find_tied_items
from bot.github import listing, reader
from bot.github.objects import FetchedItem
from bot.github.port import Call
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.state.visibility import may_readers_know

MAX_SEARCHED_ITEMS = 3_000
"""The most items that are listed for one draft, in all repositories together. The plan's linked work is not counted."""
_ITEM_NUMBER = re.compile(
    r"""(?ix) [#/ -] (?=[0-9])  # Beginning with this one character makes the search three times faster.
    (?: (?<=\#) | (?<=gh-) | (?<=/issues/) | (?<=/pull/) | (?<=/pulls/)
      | (?<=\bissue\ ) | (?<=\bissues\ ) | (?<=\bpr\ ) | (?<=\bprs\ )
      | (?<=\bpull\ request\ ) | (?<=\bpull\ requests\ ) )
    ([0-9]{1,9})"""
)


@dataclass(slots=True)
class ItemList:
    """The list of one repository's items, newest first, as far as it has been read."""

    entries: ImportEntryWriter
    next_call: Call | None
    items: list[FetchedItem] = field(default_factory=list)

    @property
    def name(self) -> RepoName:
        return self.entries.work.repository.snapshot.name

    @property
    def oldest_time(self) -> Instant | None:
        """When the oldest of the listed items was opened."""
        return min((item.created_at for item in self.items), default=None)


class DraftSourceReader(PlanReader):
    """Reads one plan as a scan does, and the newest items of the repositories that it names."""

    def __init__(self, scanner: Scanner) -> None:
        super().__init__(scanner)
        self.lists: list[ItemList] = []
        """The list of each repository that is searched. The plan's own comes first."""
        self.hidden_repositories: list[RepoName] = []
        """The repositories that the plan names, but that not all of its readers may see."""
        self._listed_items: dict[IssueId, FetchedItem] = {}
        self._numbers_in_unread_texts: dict[IssueId, set[int]] = {}
        """For each listed item whose links are not read yet, the numbers of the items that it may name."""
        # Otherwise each mention of an item beyond the limit would cost a request.
        scanner.dependencies.fetches = False

    async def fetch_plan(self, ref: IssueRef) -> FetchedItem:
        """Log the issue ``ref``. Raises UserMistake if it is missing or a pull request."""
        fetched = self._fetched_items[await self._fetch_plan(ref)]
        if fetched.kind is ItemKind.PULL_REQUEST:
            raise UserMistake(f"{ref} is a pull request: name the issue that has the plan")
        return fetched

    async def read_work(self, home: Found, plan: FetchedItem) -> None:
        """Read the newest items of the plan's repositories, and then its linked work, however old that is."""
        scanner = self._scanner
        repositories = await self._find_named_repositories(home, plan)
        await scanner.install_repositories(repositories)
        await record_repository_readers(scanner, repositories)
        for repository in repositories:
            name = repository.snapshot.name
            if not may_readers_know(scanner.state, repository.snapshot.id, home.snapshot.id):
                self.hidden_repositories.append(name)
            elif entries := await self._prepare_repository(name):
                self.lists.append(ItemList(entries, listing.build_newest_items_call(entries.work.installation, name)))
        await self._list_newest_items()
        await scanner.run_import_tasks(*(partial(_read_relations, item_list) for item_list in self.lists))
        await self.read_plans([IssueRef(plan.repository, plan.number)])

    async def _find_named_repositories(self, home: Found, plan: FetchedItem) -> Sequence[Found]:
        """Return the plan's repository, and the others that it names.

        Of another owner's, one counts only if the plan has work or a blocker there. Plans often cite other projects.
        """
        finder = self._scanner.repositories
        owner = home.snapshot.name.owner
        siblings = {found.snapshot.name.casefold(): found for found in await finder.list_for_short_names(owner)}

        def resolve(word: str) -> RepoName | None:
            path = word.removeprefix(f"{home.host}/").casefold().split("/")
            name = RepoName(*path[:2]) if path[1:] else RepoName(owner.casefold(), path[0])
            return name if name in siblings else None

        text = f"{plan.title}\n{plan.body or ''}"
        list_items = partial(self._list_referenced_items, home.snapshot, [plan.body or ""], as_plan=True)
        names = [
            *(ref.repo for ref in await list_items(with_mentions=False)),
            *(ref.repo for ref in await list_items(with_mentions=True) if ref.repo.casefold() in siblings),
            *find_named_repositories(text, resolve),
        ]
        named = [await finder.find_by_name(name) for name in names]
        return [*{found.snapshot.id: found for found in (home, *named) if found}.values()]

    async def _list_newest_items(self) -> None:
        """Log a page of each list in turn, until all have ended or the limit is reached."""
        while unfinished := [item_list for item_list in self.lists if item_list.next_call]:
            for item_list in unfinished:
                room = MAX_SEARCHED_ITEMS - len(self._listed_items)
                if not room:
                    return
                page = await _fetch_next_page(item_list, room)
                await item_list.entries.log_items(page)
                for listed in page:
                    item = IssueId(item_list.entries.work.repo, listed.number)
                    self._listed_items[item] = listed
                    numbers = _ITEM_NUMBER.findall(f"{listed.title} {listed.body or ''}")
                    self._numbers_in_unread_texts[item] = {*map(int, numbers)}

    @override
    async def _fetch_item(self, ref: IssueRef, fetched: FetchedItem | None = None) -> IssueId | None:
        found = name_lookup.look_up_ref(ref, self._scanner.state)
        listed = self._listed_items.get(found[1]) if found else None
        return await super()._fetch_item(ref, fetched or listed)

    @override
    async def _read_open_work(self, plans: Sequence[IssueId]) -> None:
        await super()._read_open_work(plans)
        while await self._read_descriptions_near(plans[0]):
            await super()._read_open_work(plans)

    async def _read_descriptions_near(self, plan: IssueId) -> bool:
        """Read the links of the listed items that are tied to ``plan``, or may name one that is.

        Return whether there were any. To parse all descriptions would take two thirds of the time, for links that
        the draft does not use.
        """
        tied_items = find_tied_items(plan, build_item_audience(plan, self._scanner.context))
        tied_numbers = {item.number for item in tied_items}
        near = [
            item
            for item, numbers in self._numbers_in_unread_texts.items()
            if item in tied_items or not numbers.isdisjoint(tied_numbers)
        ]
        for item in near:
            del self._numbers_in_unread_texts[item]
        for item_list in self.lists:
            repo = item_list.entries.work.repo
            await item_list.entries.log_bodies(item.number for item in near if item.repo == repo)
        return bool(near)


async def _fetch_next_page(item_list: ItemList, max_count: int) -> Sequence[FetchedItem]:
    """Add at most ``max_count`` items to ``item_list``, and return them. Raises UserMistake if GitHub refuses."""
    call = item_list.next_call
    assert call is not None, "only an unfinished list is read"
    outcome = await item_list.entries.work.send_request(call)
    try:
        page = listing.read_items(outcome)
    except reader.NotOffered:
        raise UserMistake(
            f"GitHub does not show the items of {item_list.name}: the token needs "
            "the permissions Issues and Pull requests (read), or as a classic one the scope `repo`."
        ) from None
    if len(page) <= max_count:
        item_list.next_call = reader.build_next_page_call(call, outcome)
    item_list.items += page[:max_count]
    return page[:max_count]


async def _read_relations(item_list: ItemList) -> None:
    """Read GitHub's own sub-issues and dependencies of the listed items."""
    relatives = [item.relatives for item in item_list.items if item.relatives.has_relations]
    await RelationImporter(item_list.entries.work).sync_relations(relatives)
