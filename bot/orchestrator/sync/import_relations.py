"""Imports GitHub's own sub-issues and dependencies.

A list of issues names each issue's parent, and counts its sub-issues and blockers. Details are requested only
where a count differs from the state. GitHub does not say who made a relation, so it is attributed to GitHub's
"ghost" account.
"""

from collections.abc import Awaitable, Callable, Iterable, Sequence
from copy import replace

from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemKind, Relation, RepoName
from bot.github import listing
from bot.github.native_relations import build_related_items_call, has_native_relation, read_related_items
from bot.github.objects import FetchedItem
from bot.github.reader import build_item_call, read_item
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.sync.import_differences import find_or_fetch_repository, is_item_at_ref
from bot.orchestrator.sync.repository_import import Batch, ImportedInbound, RepositoryImport
from bot.record.import_pages import ListedRelation, RelationSummary
from bot.record.inbound import RelationChanged, RepositorySnapshot
from bot.record.link import Link
from bot.record.snapshots import GHOST
from bot.record.text import Place
from bot.state.imports import SCANS
from bot.state.model import Repository
from bot.state.native_relations import NO_NATIVE_RELATION, Native
from bot.state.views import get_issue_ref

MAX_RELATIONS_PER_ENTRY = 50
"""The maximum number of relations that share one log entry."""
SkipRelationPredicate = Callable[[RepositoryImport, Link, IssueId], Awaitable[bool]]
"""Decides whether to skip a relation that the state lacks. It gets the import, the link and the link's other end."""


class RelationImporter:
    """Brings the state in line with the sub-issues and dependencies that GitHub shows for one repository.

    Its methods raise Outage when GitHub cannot answer now.
    """

    def __init__(self, repo_import: RepositoryImport, should_skip: SkipRelationPredicate | None = None) -> None:
        self.repo_import = repo_import
        self._should_skip = should_skip
        self._pending_batch = Batch(repo_import.state.applied_index)
        """The relations that were found and are not in the log yet."""
        self._unreadable_repos: set[RepoName] = set()
        self._attempted_writes_cache: tuple[object, set[tuple[IssueId, ...]]] = (None, set())
        """The outbox that was last examined, and the items of each action in it that has been attempted."""

    async def sync_changed_issues(self, listed: Iterable[FetchedItem], since: Instant) -> None:
        """Like :meth:`sync_relations`, but check the issues that changed after ``since`` even if their counts match."""
        issues = [item for item in listed if item.kind is ItemKind.ISSUE]
        changed = {issue.number for issue in issues if issue.updated_at >= since}
        await self.sync_relations([issue.relatives for issue in issues], changed)

    async def sync_relations(self, listed: Sequence[RelationSummary], changed: Iterable[int] = ()) -> None:
        """Make the state agree with the parents, sub-issues and blockers that GitHub listed for these issues."""
        repo_import = self.repo_import
        changed = {*changed}
        for relatives in listed:
            item = IssueId(repo_import.repo, relatives.number)
            if relatives.parent is not None or relatives.parts is not None:
                await self._sync_item_links(
                    item, Relation.PART_OF, {relatives.parent: None} if relatives.parent else {}
                )
            known_blockers = len(self._find_outgoing_links(item, Relation.DEPENDS_ON))
            if relatives.blockers is not None and (
                relatives.blockers != known_blockers or (known_blockers and relatives.number in changed)
            ):
                call = build_related_items_call(
                    repo_import.installation, repo_import.build_issue_ref(relatives.number), Relation.DEPENDS_ON
                )
                blockers = await listing.fetch_all_pages(repo_import.send_request, call, read_related_items)
                await self._sync_item_links(item, Relation.DEPENDS_ON, _index_by_ref(blockers))
        await self._flush_batch()
        for relatives in listed:  # parts in other repositories, which may not be imported
            item = IssueId(repo_import.repo, relatives.number)
            if relatives.parts is not None and relatives.parts != len(self._find_sub_issue_links(item)):
                call = listing.build_sub_issues_call(
                    repo_import.installation, repo_import.build_issue_ref(relatives.number)
                )
                parts = await listing.fetch_all_pages(repo_import.send_request, call, read_related_items)
                await self._sync_item_links(item, Relation.PART_OF, _index_by_ref(parts), inward=True)
        await self._flush_batch()

    async def _sync_item_links(
        self, item: IssueId, relation: Relation, other_ends: dict[IssueRef, FetchedItem | None], *, inward: bool = False
    ) -> None:
        """Add and remove links so that ``item`` has this ``relation`` with exactly the ``other_ends`` that
        GitHub lists.

        With ``inward``, the links point to ``item``. Items whose owner is not part of the ecosystem are left
        out.
        """
        repo_import = self.repo_import
        unconfirmed = self._find_sub_issue_links(item) if inward else self._find_outgoing_links(item, relation)
        for ref, listed_item in other_ends.items():
            is_in_ecosystem = ref.repo.owner.casefold() in name_lookup.list_ecosystem_owners(repo_import.state)
            if is_in_ecosystem and (other_repository := await self._find_repository(ref.repo)) is not None:
                other = IssueId(other_repository.snapshot.id, ref.number)
                link = Link(other, relation, item) if inward else Link(item, relation, other)
                if link not in unconfirmed and other != item:
                    await self._add_link(link, other, other_repository.snapshot, listed_item)
                unconfirmed.discard(link)
        for link in sorted(unconfirmed):
            await self._verify_and_log_change(link, present=False)

    async def _find_repository(self, name: RepoName) -> Repository | None:
        """Return the repository called ``name``, or None if it cannot be read. A failed look-up is not repeated."""
        repository = None if name in self._unreadable_repos else await find_or_fetch_repository(self.repo_import, name)
        if repository is None:
            self._unreadable_repos.add(name)
        return repository

    async def _add_link(
        self, link: Link, other: IssueId, other_repository: RepositorySnapshot, listed_item: FetchedItem | None
    ) -> None:
        """Add ``link`` to the pending batch, unless ecos is writing it, still has a record of it, or must skip it.

        If the relation may have been removed since it was listed, GitHub is asked about it again instead.
        """
        repo_import = self.repo_import
        dormant_record = self.repo_import.state.retained_links.get(link)
        # A server removes what a scan read without the App; nothing else would bring this end back.
        is_end_lost = repo_import.repo in SCANS.of(repo_import.state) and other not in repo_import.state.items
        is_remembered = dormant_record is not None and (
            dormant_record.native.is_made_by_ecos or (dormant_record.native.is_made_by_others and not is_end_lost)
        )
        if self._is_being_written(link) or is_remembered:
            return
        if self._should_skip is not None and await self._should_skip(repo_import, link, other):
            return
        if self._may_have_been_removed(link, other):
            await self._verify_and_log_change(link, present=True)
            return
        ends = {end: repo_import.state.items.get(end) for end in (link.source, link.target)}
        if ends[other] is None:
            ref = IssueRef(other_repository.name, other.number)
            listed_item = listed_item or read_item(
                await repo_import.send_request(build_item_call(repo_import.installation, ref))
            )
            if listed_item is not None and is_item_at_ref(listed_item, ref):
                texts = repo_import.create_text_collector(Place(other.repo, other.number))
                ends[other] = texts.build_item_snapshot(replace(listed_item, body=None))
                self._pending_batch.new += texts.all
        source, target = ends.values()
        if source is not None and target is not None:
            ends_without_bodies = replace(source, body=None), replace(target, body=None)
            self._pending_batch.relations.append(ListedRelation(link, ends_without_bodies, other_repository))
        if len(self._pending_batch.relations) >= MAX_RELATIONS_PER_ENTRY or other not in repo_import.state.items:
            await self._flush_batch()

    def _may_have_been_removed(self, link: Link, other: IssueId) -> bool:
        """Return whether the relation may have been removed since GitHub listed it, by a webhook or by ecos itself.

        When ecos removes its own relation, no record of the link is left. But ecos makes a relation only
        after reading a text.
        """
        repo_import = self.repo_import
        state = self.repo_import.state
        was_text_read = repo_import.changed is not None or any(map(state.origins_of.get, (link.source, link.target)))
        return bool(self._get_native_state(link).heard_at) or (
            was_text_read and other in state.items and not repo_import.is_scan
        )

    async def _flush_batch(self) -> None:
        batch = self._pending_batch
        self._pending_batch = Batch(self.repo_import.state.applied_index)
        await self.repo_import.log_batch("relations", batch, GHOST)

    async def _verify_and_log_change(self, link: Link, *, present: bool) -> None:
        """Log that the relation was made (``present``) or removed, if GitHub confirms that.

        Nothing is logged if ecos is writing the relation itself, or if one of its ends is gone.
        """
        repo_import = self.repo_import
        before = self._get_native_state(link)
        other = link.target if link.source.repo == repo_import.repo else link.source
        other_ref, source, target = (get_issue_ref(repo_import.state, end) for end in (other, link.source, link.target))
        if other_ref is None or source is None or target is None:
            return
        other_item = read_item(await repo_import.send_request(build_item_call(repo_import.installation, other_ref)))
        if other_item is None or not is_item_at_ref(other_item, other_ref):
            return
        call = build_related_items_call(repo_import.installation, source, link.relation)
        is_confirmed = await has_native_relation(repo_import.way.send, call, target) is present
        own_item = repo_import.state.items.get(link.source if other == link.target else link.target)
        other_repository = repo_import.state.repositories.get(other.repo)
        if (
            not (is_confirmed and own_item and other_repository)
            or self._get_native_state(link) != before
            or self._is_being_written(link)
        ):
            return
        texts = repo_import.create_text_collector(Place(other.repo, other.number))
        # A change of a relation does not always advance the item's update time.
        updated_at = max(own_item.updated_at, before.heard_at)
        own_end = replace(own_item, body=None, updated_at=updated_at)
        other_end = texts.build_item_snapshot(replace(other_item, body=None))
        ends = (own_end, other_end) if other == link.target else (other_end, own_end)
        change = RelationChanged(repo_import.build_source(GHOST), link, present, ends, other_repository.snapshot)
        await repo_import.log_inbounds(
            ImportedInbound(f"relation/{repo_import.state.applied_index}", change, texts.all)
        )

    def _find_outgoing_links(self, source: IssueId, relation: Relation) -> set[Link]:
        """Return the links by which ``source`` has this relation on GitHub, as far as ecos knows."""
        return {link for link in self._find_native_links(source, relation) if link.source == source}

    def _find_sub_issue_links(self, parent: IssueId) -> set[Link]:
        return {link for link in self._find_native_links(parent, Relation.PART_OF) if link.target == parent}

    def _find_native_links(self, item: IssueId, relation: Relation) -> list[Link]:
        """Return the links of ``item`` with this relation that also exist as GitHub's own relations, as far
        as ecos knows.
        """
        links = (link for link in self.repo_import.state.links_of.get(item, ()) if link.relation is relation)
        return [
            link
            for link in links
            if self._get_native_state(link).is_made_by_ecos or self._get_native_state(link).is_made_by_others
        ]

    def _get_native_state(self, link: Link) -> Native:
        """Return what the state knows about GitHub's own relation for ``link``."""
        record = self.repo_import.state.links.get(link)
        return record.native if record is not None else NO_NATIVE_RELATION

    def _is_being_written(self, link: Link) -> bool:
        """Return whether ecos may be writing this relation on GitHub right now."""
        outbox = self.repo_import.state.outbox
        if self._attempted_writes_cache[0] is not outbox:
            self._attempted_writes_cache = (
                outbox,
                {pending.action.affected_threads for pending in outbox.values() if pending.attempts},
            )
        return (link.source, link.target) in self._attempted_writes_cache[1]


def _index_by_ref(items: Iterable[FetchedItem]) -> dict[IssueRef, FetchedItem | None]:
    return {IssueRef(item.repository, item.number): item for item in items}
