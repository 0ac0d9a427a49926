"""Reads single issues and what their roll-ups need, without the rest of their repositories.

A roll-up needs the items that the issue's text names, its relations, and the items that refer to it in its
timeline. Open items that it waits for are read in the same way, but in their texts only links with a relation
are followed.
"""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Sequence
from contextlib import suppress
from copy import replace
from functools import partial

from bot.basics.errors import UserMistake
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemState, Relation, RepoId, RepoName
from bot.cli.scan.scanner import Scanner
from bot.github import listing, reader
from bot.github.listing import FetchedComment
from bot.github.native_relations import build_related_items_call, read_related_items
from bot.github.objects import FetchedItem
from bot.github.port import Call, Outcome
from bot.github.reader import NotOffered
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.orchestrator.sync.import_differences import fetch_item_or_log_removal, is_item_at_ref, log_deleted_comments
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_pulls import PullImporter
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.orchestrator.sync.part_titles import log_part_matches_of_all_plans
from bot.orchestrator.sync.repository_import import RepositoryImport
from bot.record.inbound import RepositorySnapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.mentions import ItemMention, count_possible_mentions
from bot.text.reverts import find_reverted_pulls, has_revert_title
from bot.work.endings import is_done
from bot.work.plan import find_contained_work, find_remaining_items
from bot.work.status import WorkModel, build_work_for_readers

MAX_ITEMS_PER_SCAN = 1_000
"""The most items that one scan of single plans reads. A plan with more needs a scan of its repositories."""
MAX_PAGES_WITH_REVERTS = 5
"""In each repository, reverts are looked for on this many pages of the closed items that changed last."""


class PlanReader:
    """Reads single plans and their related items from GitHub into the log, fetching each item only once.

    Its methods raise Outage.
    """

    def __init__(self, scanner: Scanner) -> None:
        self._scanner = scanner
        self._entries_by_repo: dict[RepoId, ImportEntryWriter] = {}
        self._fetched_items: dict[IssueId, FetchedItem] = {}
        self._requested_items: set[IssueId] = set()
        self._read_threads: set[IssueId] = set()
        self._locks = defaultdict[object, asyncio.Lock](asyncio.Lock)
        # Two items may have the same neighbours. This lock ensures that each text is logged only once.
        self._log_lock = asyncio.Lock()
        self._response_cache: dict[tuple[object, ...], Outcome] = {}
        self._send_uncached = scanner.github

    async def read_plans(self, refs: Sequence[IssueRef]) -> list[IssueId]:
        """Read the issues in ``refs`` and all that their roll-ups need, and return the ids of those issues.

        Raises UserMistake if GitHub does not show one of them.
        """
        scanner = self._scanner
        scanner.dependencies.fetches = False
        scanner.github = self._send_cached
        plans = [await self._fetch_plan(ref) for ref in refs]
        await self._read_open_work(plans)
        if await self._read_reverts(plans):
            for entries in [*self._entries_by_repo.values()]:
                await PullImporter(entries).run()
            # The thread of a reverted issue shows whether another pull request has done it again.
            await self._read_open_work(plans)
        for repo, entries in self._entries_by_repo.items():
            await PullImporter(entries).run()
            await scanner.record_scan_end(entries, Instant(0), (issue.number for issue in plans if issue.repo == repo))
        if plans:
            await log_part_matches_of_all_plans(scanner.context)
        return plans

    async def _fetch_plan(self, ref: IssueRef) -> IssueId:
        if (item := await self._fetch_item(ref)) is None:
            raise UserMistake(f"GitHub shows no {ref}: check the number, and that the token may read issues there")
        return item

    async def _read_open_work(self, plans: Sequence[IssueId]) -> None:
        """Read the threads of ``plans``, and of all open items that they wait for."""
        while True:
            work = self._build_work(plans)
            remaining = (
                issue for plan in plans if plan in self._read_threads for issue in find_remaining_items(plan, work)
            )
            if not (pending := {*plans, *remaining} - self._read_threads):
                return
            await self._scanner.run_import_tasks(
                *(partial(self._read_thread, issue, issue in plans) for issue in sorted(pending))
            )
            self._read_threads |= pending

    def _build_work(self, plans: Sequence[IssueId]) -> WorkModel:
        view = trust_unknown_writers(self._scanner.state)
        view.tables = view.tables.set(TRACKED_MASTERS.name, Map(dict.fromkeys(plans, True)))
        return build_work_for_readers(view, None)

    async def _read_reverts(self, plans: Sequence[IssueId]) -> bool:
        """Read the reverts in the repositories where work of ``plans`` is done, and return whether there is one.

        A revert seldom names the plan, and to read the thread of each finished item would take too many requests.
        """
        work = self._build_work(plans)
        items = {item for plan in plans for item in find_contained_work(plan, work)}
        items.update(pull for plan in plans for pull in work.get_neighbours(plan).implemented_by)
        done = [work.state.items[item] for item in items if is_done(item, work.state)]
        has_reverts = False
        for repo in sorted({item.id.repo for item in done} & self._entries_by_repo.keys()):
            since = min(item.created_at for item in done if item.id.repo == repo)
            has_reverts |= await self._read_reverts_in(self._entries_by_repo[repo], since)
        return has_reverts

    async def _read_reverts_in(self, entries: ImportEntryWriter, since: Instant) -> bool:
        """Read one repository's reverts since ``since`` and what they take back, and return whether there is one."""
        scanner = self._scanner
        repository = entries.work.repository.snapshot
        assert scanner.dependencies.app is not None
        grammar = name_lookup.get_thread_grammar(scanner.state, scanner.dependencies.app, repository)
        closed = await _fetch_recently_closed(entries.work, since)
        numbers = set[int]()
        for pull in (item for item in closed.values() if item.state is ItemState.MERGED):
            mentions = find_reverted_pulls(pull.title, pull.body or "", 0, grammar)
            if mentions or has_revert_title(pull.title):
                numbers.update((pull.number, *(mention.number for mention in mentions)))
        for number in sorted(numbers):
            await self._fetch_item(IssueRef(repository.name, number), closed.get(number))
        await entries.log_bodies(numbers)
        return bool(numbers)

    async def _send_cached(self, call: Call) -> Outcome:
        if (key := (call.path, call.query)) not in self._response_cache:
            self._response_cache[key] = await self._send_uncached(call)
        return self._response_cache[key]

    async def _prepare_repository(self, name: RepoName) -> ImportEntryWriter | None:
        """Return the writer that logs the items of the repository ``name``, or None if GitHub does not show it.

        The first call for a repository installs it and reads its configuration files.
        """
        scanner = self._scanner
        async with self._locks[name.casefold()]:
            if (repository := await scanner.repositories.find_by_name(name)) is None:
                return None
            if (repo := repository.snapshot.id) not in self._entries_by_repo:
                await scanner.install_repositories([repository])
                await scanner.read_config_files(repo)
                self._entries_by_repo[repo] = ImportEntryWriter(
                    replace(scanner.build_import(repo), since=scanner.state.applied_index)
                )
        return self._entries_by_repo[repo]

    async def _read_thread(self, item: IssueId, is_plan: bool) -> None:
        """Read the items that ``item`` refers to and those that refer to it, and then log its own body and comments."""
        ref = get_issue_ref(self._scanner.state, item)
        if ref is None or await self._fetch_item(ref) is None:
            return
        fetched = self._fetched_items[item]
        entries = self._entries_by_repo[item.repo]
        work = entries.work
        repository = entries.work.repository.snapshot
        comments = await listing.fetch_item_comments(work.send_request, work.installation, fetched)
        referenced = [
            *await self._list_referenced_items(repository, [fetched.body or ""], with_mentions=is_plan, as_plan=True),
            *await self._list_referenced_items(
                repository, _list_human_comment_bodies(comments), with_mentions=False, as_plan=False
            ),
        ]
        await self._scanner.run_import_tasks(*(partial(self._fetch_item_if_served, other) for other in referenced))
        neighbours = await _fetch_neighbours(work, fetched)
        for other in neighbours:
            await self._fetch_item_if_served(IssueRef(other.repository, other.number), other)
        fetched_neighbours = self._select_fetched(
            (*referenced, *(IssueRef(other.repository, other.number) for other in neighbours))
        )
        async with self._log_lock:
            await RelationImporter(work).sync_changed_issues([fetched], Instant(0))
            await entries.log_bodies([item.number])
            await entries.log_comments(comments)
            await log_deleted_comments(work, fetched, comments)
            for repo, repo_entries in [*self._entries_by_repo.items()]:
                await repo_entries.log_bodies(other.number for other in fetched_neighbours if other.repo == repo)
        # The timeline does not say whether a reference came from a comment,
        # so read the comments where no body explains it.
        others = self._select_fetched(IssueRef(other.repository, other.number) for other in neighbours)
        unexplained = others - _find_related_items(item, work.state)
        await work.way.run_import_tasks(*(partial(self._read_comments, other) for other in unexplained))

    async def _read_comments(self, item: IssueId) -> None:
        entries = self._entries_by_repo[item.repo]
        work = entries.work
        fetched = self._fetched_items[item]
        comments = await listing.fetch_item_comments(work.send_request, work.installation, fetched)
        async with self._log_lock:
            await entries.log_comments(comments)
            await log_deleted_comments(work, fetched, comments)

    def _select_fetched(self, refs: Iterable[IssueRef]) -> set[IssueId]:
        """Return the ids of those items in ``refs`` that have been fetched."""
        lookups = (name_lookup.look_up_ref(ref, self._scanner.state) for ref in refs)
        return {lookup[1] for lookup in lookups if lookup and lookup[1] in self._fetched_items}

    async def _list_referenced_items(
        self, repository: RepositorySnapshot, texts: list[str], *, with_mentions: bool, as_plan: bool
    ) -> list[IssueRef]:
        """Return the items that ``texts`` link to.

        With ``with_mentions``, the items that they only mention are included. With ``as_plan``, so are those
        that they list as work.
        """
        texts = [*filter(count_possible_mentions, texts)]
        scanner = self._scanner
        await scanner.prefetch_named_repositories(repository, texts)
        assert scanner.dependencies.app is not None
        grammar = name_lookup.get_thread_grammar(scanner.state, scanner.dependencies.app, repository)
        mentions: list[ItemMention] = []
        for text in texts:
            with suppress(Exception):  # A text that cannot be parsed is parked by the decision about it.
                parsed = parse_content(text, grammar, plan=as_plan)
                mentions += (
                    claim.mention
                    for claim in parsed.claims
                    if with_mentions or claim.keyword or claim.relation != Relation.RELATES
                )
                if parsed.outline:
                    for entry in parsed.outline.entries:
                        mentions += (*entry.stands, *entry.requires)
        refs = (name_lookup.resolve_mention(mention, repository, scanner.state) for mention in mentions)
        return [*dict.fromkeys(filter(None, refs))]

    async def _fetch_item_if_served(self, ref: IssueRef, fetched: FetchedItem | None = None) -> None:
        """Fetch and log the item ``ref`` if its repository belongs to an owner that ecos serves."""
        if ref.repo.owner.casefold() in name_lookup.list_ecosystem_owners(self._scanner.state):
            await self._fetch_item(ref, fetched)

    async def _fetch_item(self, ref: IssueRef, fetched: FetchedItem | None = None) -> IssueId | None:
        """Log the current state of the item ``ref``, and return its id, or None if GitHub does not show it.

        The item is fetched unless ``fetched`` already holds it. Its body is not read for links yet.
        """
        entries = await self._prepare_repository(ref.repo)
        if entries is None:
            return None
        work = entries.work
        item = IssueId(entries.work.repo, ref.number)
        async with self._locks[item]:
            if item not in self._requested_items:
                if len(self._requested_items) >= MAX_ITEMS_PER_SCAN:
                    raise UserMistake(
                        f"This plan has more than {MAX_ITEMS_PER_SCAN:,} items: scan its owner or its repositories"
                    )
                self._requested_items.add(item)
                if fetched is None and item in work.state.items:
                    fetched = await fetch_item_or_log_removal(work, item)
                elif fetched is None:
                    fetched = reader.read_item(await work.send_request(reader.build_item_call(work.installation, ref)))
                if fetched is not None and is_item_at_ref(fetched, work.build_issue_ref(ref.number)):
                    await entries.log_items([fetched])
                    self._fetched_items[item] = fetched
        return item if item in self._fetched_items else None


async def _fetch_recently_closed(work: RepositoryImport, since: Instant) -> dict[int, FetchedItem]:
    """Fetch the closed items of a repository that changed last, but not before ``since``, by their numbers."""
    first = listing.build_recently_closed_call(work.installation, work.repository.snapshot.name, listing.PAGE_SIZE)
    call: Call | None = listing.add_since_filter(first, since)
    items: dict[int, FetchedItem] = {}
    with suppress(NotOffered):
        for _ in range(MAX_PAGES_WITH_REVERTS):
            if call is None:
                break
            outcome = await work.send_request(call)
            items |= {item.number: item for item in listing.read_items(outcome)}
            call = reader.build_next_page_call(call, outcome)
    return items


async def _fetch_neighbours(work: RepositoryImport, item: FetchedItem) -> list[FetchedItem]:
    """Fetch the items that refer to ``item``, its sub-issues and its blockers."""
    ref = work.build_issue_ref(item.number)
    neighbours = list[FetchedItem]()
    with suppress(NotOffered):
        timeline = listing.build_timeline_call(work.installation, ref)
        neighbours += await listing.fetch_all_pages(work.send_request, timeline, listing.read_cross_references)
    if item.relatives.parts:
        neighbours += await listing.fetch_all_pages(
            work.send_request, listing.build_sub_issues_call(work.installation, ref), read_related_items
        )
    if item.relatives.blockers:
        blockers = build_related_items_call(work.installation, ref, Relation.DEPENDS_ON)
        neighbours += await listing.fetch_all_pages(work.send_request, blockers, read_related_items)
    return neighbours


def _find_related_items(item: IssueId, state: State) -> set[IssueId]:
    """Return the items that an item's body or GitHub itself links to ``item`` by more than a mention."""
    records = ((link, state.links[link]) for link in state.list_links_in_effect(item))
    return {
        get_other_end(link, item)
        for link, record in records
        if link.relation is not Relation.RELATES
        if record.native.is_made_by_others or any(not proof.origin.comment for proof in record.proofs)
    }


def _list_human_comment_bodies(comments: Iterable[FetchedComment]) -> list[str]:
    return [comment.body for comment in comments if comment.body and not comment.author.bot]
