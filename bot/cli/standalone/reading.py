"""Reads what a standalone draft is made from: the plan, its linked work, and the newest items of its repositories."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import partial

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemKind, RepoName
from bot.cli.scan.plans import PlanReader
from bot.cli.scan.readers import record_repository_readers
from bot.cli.scan.repositories import Found
from bot.cli.scan.scanner import Scanner
from bot.features.agents.proposals.repositories import find_named_repositories
from bot.github import listing, reader
from bot.github.objects import FetchedItem
from bot.github.port import Call
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.state.visibility import may_readers_know

MAX_SEARCHED_ITEMS = 3_000
"""The most items that are listed for one draft, in all repositories together. The plan's linked work is not counted."""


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


class DraftSourceReader:
    """Reads one plan and the repositories that it names into the log of a scan. Its methods raise Outage."""

    def __init__(self, scanner: Scanner) -> None:
        self._scanner = scanner
        self._plans = PlanReader(scanner)
        self.lists: list[ItemList] = []
        """The list of each repository that is searched. The plan's own comes first."""
        self.hidden_repositories: list[RepoName] = []
        """The repositories that the plan names, but that not all of its readers may see."""
        # Otherwise each mention of an item beyond the limit would cost a request.
        scanner.dependencies.fetches = False

    async def fetch_plan(self, ref: IssueRef) -> tuple[IssueId, FetchedItem]:
        """Log the issue ``ref``. Raises UserMistake if it is missing or a pull request."""
        plan, fetched = await self._plans.fetch_plan(ref)
        if fetched.kind is ItemKind.PULL_REQUEST:
            raise UserMistake(f"{ref} is a pull request: name the issue that has the plan")
        return plan, fetched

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
            elif entries := await self._plans.prepare_repository(name):
                self.lists.append(ItemList(entries, listing.build_newest_items_call(entries.work.installation, name)))
        await self._list_newest_items()
        await scanner.run_import_jobs(*(partial(_read_links, item_list) for item_list in self.lists))
        await self._plans.read_plans([IssueRef(plan.repository, plan.number)])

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
        list_items = partial(self._plans.list_referenced_items, home.snapshot, [plan.body or ""], as_plan=True)
        names = [
            *(ref.repo for ref in await list_items(with_mentions=False)),
            *(ref.repo for ref in await list_items(with_mentions=True) if ref.repo.casefold() in siblings),
            *find_named_repositories(text, resolve),
        ]
        named = [await finder.find_by_name(name) for name in names]
        return [*{found.snapshot.id: found for found in (home, *named) if found}.values()]

    async def _list_newest_items(self) -> None:
        """Log a page of each list in turn, until all have ended or the limit is reached."""
        listed_items = self._plans.listed_items
        while unfinished := [item_list for item_list in self.lists if item_list.next_call]:
            for item_list in unfinished:
                if len(listed_items) >= MAX_SEARCHED_ITEMS:
                    return
                page = await _fetch_next_page(item_list, MAX_SEARCHED_ITEMS - len(listed_items))
                listed_items |= {IssueId(item_list.entries.work.repo, item.number): item for item in page}
                await item_list.entries.log_items(page)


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


async def _read_links(item_list: ItemList) -> None:
    """Read GitHub's own relations of the listed items, and the links in their descriptions."""
    entries = item_list.entries
    relatives = [item.relatives for item in item_list.items if item.relatives.has_relations]
    await RelationImporter(entries.work).sync_relations(relatives)
    await entries.log_bodies(item.number for item in item_list.items)
