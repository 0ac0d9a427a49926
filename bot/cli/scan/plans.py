"""Reads single issues and what their roll-ups need, without the rest of their repositories.

That is what an issue's text names, its relations, and what names it in its timeline. Open items that it waits for are
read in the same way, but of their texts only links with a relation are followed.
"""

import asyncio
from collections import defaultdict
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from immutables import Map

from bot.cli.scan.scanner import Scanner
from bot.errors import UserMistake
from bot.github import listing, reader
from bot.github.listing import FetchedComment
from bot.github.objects import FetchedItem
from bot.github.port import Call, Outcome
from bot.github.reader import NotOffered
from bot.github.standing import build_related_items_call, read_related_items
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.say.audience import get_other_end
from bot.orchestrator.scan_view import trust_unknown_writers
from bot.orchestrator.sync.import_differences import (
    fetch_item_or_log_removal,
    is_item_at_ref,
    log_deleted_comments,
)
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_piece import RepositoryImport
from bot.orchestrator.sync.import_pulls import PullImporter
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.orchestrator.sync.part_titles import log_part_matches_of_all_plans
from bot.record.inbound import RepositorySnapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.mentions import Mention, count_possible_mentions
from bot.vocabulary import Instant, IssueId, IssueRef, Relation, RepoId, RepoName
from bot.work.plan import find_remaining_items
from bot.work.status import build_work_for_readers

MOST = 1_000
"""Items that are read for one scan. A plan with more needs a scan of its repositories."""


class PlanReader:
    """Its methods raise Outage. It asks for each item once."""

    def __init__(self, scanner: Scanner) -> None:
        self._scanner = scanner
        self._entries: dict[RepoId, ImportEntryWriter] = {}
        self._found: dict[IssueId, FetchedItem] = {}
        self._asked: set[IssueId] = set()
        self._locks = defaultdict[object, asyncio.Lock](asyncio.Lock)
        # Two items may have the same neighbours. This lock ensures that each text is logged only once.
        self._logging = asyncio.Lock()
        self._answers: dict[tuple[object, ...], Outcome] = {}
        self._send = scanner.github

    async def read(self, refs: Sequence[IssueRef]) -> list[IssueId]:
        """Returns the items of ``refs``. Raises UserMistake if GitHub does not show one."""
        scanner = self._scanner
        plans = list[IssueId]()
        scanner.around.fetches = False
        scanner.github = self._send_once
        for ref in refs:
            if (item := await self._item(ref)) is None:
                raise UserMistake(
                    f"GitHub shows no {ref}: check the number, and that the token may read issues there"
                )
            plans.append(item)
        read = set[IssueId]()
        due = {*plans}
        while due:
            await scanner.run_all(
                *(partial(self._thread, one, one in plans) for one in sorted(due))
            )
            read |= due
            view = trust_unknown_writers(scanner.state)
            view.tables = view.tables.set(TRACKED_MASTERS.name, Map(dict.fromkeys(plans, True)))
            work = build_work_for_readers(view, None)
            due = {one for plan in plans for one in find_remaining_items(plan, work)} - read
        for repo, entries in self._entries.items():
            await PullImporter(entries).run()
            await scanner.end(
                entries, Instant(0), (one.number for one in plans if one.repo == repo)
            )
        await log_part_matches_of_all_plans(scanner.context)
        return plans

    async def _send_once(self, call: Call) -> Outcome:
        if (key := (call.path, call.query)) not in self._answers:
            self._answers[key] = await self._send(call)
        return self._answers[key]

    async def _entries_of(self, name: RepoName) -> ImportEntryWriter | None:
        """``None`` if GitHub does not show the repository."""
        scanner = self._scanner
        async with self._locks[name.casefold()]:
            if (found := await scanner.repositories.named(name)) is None:
                return None
            if (repo := found.snapshot.id) not in self._entries:
                await scanner.install([found])
                await scanner.read_files(repo)
                self._entries[repo] = ImportEntryWriter(
                    replace(scanner.work(repo), since=scanner.state.applied)
                )
        return self._entries[repo]

    async def _thread(self, item: IssueId, is_plan: bool) -> None:
        """Read what ``item`` names and what names it, then its own texts."""
        ref = get_issue_ref(self._scanner.state, item)
        if ref is None or await self._item(ref) is None:
            return
        found = self._found[item]
        entries = self._entries[item.repo]
        work = entries.work
        home = entries.work.repository.snapshot
        comments = await listing.fetch_item_comments(work.send_request, work.installation, found)
        named = [
            *await self._named(home, [found.body or ""], plain=is_plan, plan=True),
            *await self._named(home, _bodies(comments), plain=False, plan=False),
        ]
        await self._scanner.run_all(*(partial(self._add, one) for one in named))
        naming = await _around(work, found)
        for one in naming:
            await self._add(IssueRef(one.repository, one.number), one)
        near = self._among((*named, *(IssueRef(one.repository, one.number) for one in naming)))
        async with self._logging:
            await RelationImporter(work).sync_changed_issues([found], Instant(0))
            await entries.log_bodies([item.number])
            await entries.log_comments(comments)
            await log_deleted_comments(work, found, comments)
            for repo, theirs in [*self._entries.items()]:
                await theirs.log_bodies(one.number for one in near if one.repo == repo)
        # The timeline does not say whether a reference came from a comment, so read the comments where no body explains it.
        others = self._among(IssueRef(one.repository, one.number) for one in naming)
        unexplained = others - _related(item, work.state)
        await work.way.run_all(*(partial(self._comments, one) for one in unexplained))

    async def _comments(self, item: IssueId) -> None:
        entries = self._entries[item.repo]
        work = entries.work
        found = self._found[item]
        comments = await listing.fetch_item_comments(work.send_request, work.installation, found)
        async with self._logging:
            await entries.log_comments(comments)
            await log_deleted_comments(work, found, comments)

    def _among(self, refs: Iterable[IssueRef]) -> set[IssueId]:
        """The items of ``refs`` that were read."""
        found = (name_lookup.look_up_ref(ref, self._scanner.state) for ref in refs)
        return {one[1] for one in found if one and one[1] in self._found}

    async def _named(
        self, home: RepositorySnapshot, texts: list[str], *, plain: bool, plan: bool
    ) -> list[IssueRef]:
        """What ``texts`` link to; ``plain``: also what they only mention. ``plan``: also what they list."""
        texts = [*filter(count_possible_mentions, texts)]
        scanner = self._scanner
        await scanner.prefetch_named_repositories(home, texts)
        assert scanner.around.app is not None
        grammar = name_lookup.get_thread_grammar(scanner.state, scanner.around.app, home)
        wanted: list[Mention] = []
        for text in texts:
            with suppress(
                Exception
            ):  # A text that cannot be parsed is parked by the decision about it.
                found = parse_content(text, grammar, plan=plan)
                wanted += (
                    one.mention
                    for one in found.claims
                    if plain or one.keyword or one.relation != Relation.RELATES
                )
                if found.outline:
                    for entry in found.outline.entries:
                        wanted += (*entry.stands, *entry.requires)
        refs = (name_lookup.resolve_mention(one, home, scanner.state) for one in wanted)
        return [*dict.fromkeys(filter(None, refs))]

    async def _add(self, ref: IssueRef, found: FetchedItem | None = None) -> None:
        if ref.repo.owner.casefold() in name_lookup.list_ecosystem_owners(self._scanner.state):
            await self._item(ref, found)

    async def _item(self, ref: IssueRef, found: FetchedItem | None = None) -> IssueId | None:
        """Put it into the log as it is now. Its body is not read for links yet."""
        entries = await self._entries_of(ref.repo)
        if entries is None:
            return None
        work = entries.work
        item = IssueId(entries.work.repo, ref.number)
        async with self._locks[item]:
            if item not in self._asked:
                if len(self._asked) >= MOST:
                    raise UserMistake(
                        f"This plan has more than {MOST:,} items: scan its owner or its repositories"
                    )
                self._asked.add(item)
                if found is None and item in work.state.items:
                    found = await fetch_item_or_log_removal(work, item)
                elif found is None:
                    found = reader.read_item(
                        await work.send_request(reader.build_item_call(work.installation, ref))
                    )
                if found is not None and is_item_at_ref(found, work.build_issue_ref(ref.number)):
                    await entries.log_items([found])
                    self._found[item] = found
        return item if item in self._found else None


async def _around(work: RepositoryImport, item: FetchedItem) -> list[FetchedItem]:
    """The items that name ``item``, its parts and its blockers."""
    ref = work.build_issue_ref(item.number)
    found = list[FetchedItem]()
    with suppress(NotOffered):
        timeline = listing.build_timeline_call(work.installation, ref)
        found += await listing.fetch_all_pages(
            work.send_request, timeline, listing.read_cross_references
        )
    if item.relatives.parts:
        found += await listing.fetch_all_pages(
            work.send_request,
            listing.build_sub_issues_call(work.installation, ref),
            read_related_items,
        )
    if item.relatives.blockers:
        blockers = build_related_items_call(work.installation, ref, Relation.DEPENDS_ON)
        found += await listing.fetch_all_pages(work.send_request, blockers, read_related_items)
    return found


def _related(item: IssueId, state: State) -> set[IssueId]:
    """The items to which a body, or GitHub itself, gives ``item`` more than a mention."""
    records = ((one, state.links[one]) for one in state.list_links_in_effect(item))
    return {
        get_other_end(link, item)
        for link, record in records
        if link.relation is not Relation.RELATES
        if record.native.is_made_by_others or any(not one.origin.comment for one in record.proofs)
    }


def _bodies(comments: Iterable[FetchedComment]) -> list[str]:
    return [one.body for one in comments if one.body and not one.author.bot]
