"""Imports GitHub's own sub-issues and dependencies.

A list of issues names each one's parent, and counts its parts and blockers. More is asked for only where a count
differs from the state. GitHub does not say who made a relation, so that counts as done by its "ghost" account.
"""

from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import replace

from bot.github import listing
from bot.github.objects import GHOST, ItemRead
from bot.github.reader import item_call, read_item
from bot.github.standing import read_related, standing_call, stands
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.sync.import_differences import is_at, repository_named
from bot.orchestrator.sync.import_piece import Batch, Import, Piece
from bot.record.inbound import RelationChanged, RepositorySnapshot
from bot.record.link import Link
from bot.record.listed import ListedRelation, RelationSummary
from bot.record.text import Place
from bot.state.imports import SCANS
from bot.state.model import Repository
from bot.state.native import NO_NATIVE_RELATION, Native
from bot.state.views import get_issue_ref
from bot.vocabulary import Instant, IssueId, IssueRef, ItemKind, Relation, RepoName

RELATIONS = 50
"""The most relations that share an entry."""
LeftOut = Callable[[Import, Link, IssueId], Awaitable[bool]]
"""Whether a relation that the state lacks is not to be added. It gets the link, and its other end."""


class Relations:
    """Its methods raise Outage when GitHub cannot answer now. ``_found``: what is not in the log yet."""

    def __init__(self, work: Import, left_out: LeftOut | None = None) -> None:
        self.work = work
        self._left_out = left_out
        self._found = Batch(work.state.applied)
        self._hidden: set[RepoName] = set()
        self._attempted: tuple[object, set[tuple[IssueId, ...]]] = (None, set())

    async def compare(self, listed: Iterable[ItemRead], since: Instant) -> None:
        """Like :meth:`add`, but issues that changed ``since`` then are checked even if their counts match."""
        issues = [one for one in listed if one.kind is ItemKind.ISSUE]
        changed = {one.number for one in issues if one.updated_at >= since}
        await self.add([one.relatives for one in issues], changed)

    async def add(self, listed: Sequence[RelationSummary], changed: Iterable[int] = ()) -> None:
        """Make the state agree with what a list said of these issues."""
        work = self.work
        changed = {*changed}
        for one in listed:
            item = IssueId(work.repo, one.number)
            if one.parent is not None or one.parts is not None:
                await self._agree(item, Relation.PART_OF, {one.parent: None} if one.parent else {})
            known = len(self._known(item, Relation.DEPENDS_ON))
            if one.blockers is not None and (
                one.blockers != known or (known and one.number in changed)
            ):
                call = standing_call(work.access, work.ref(one.number), Relation.DEPENDS_ON)
                blockers = await listing.whole(work.ask, call, read_related)
                await self._agree(item, Relation.DEPENDS_ON, _by_place(blockers))
        await self._flush()
        for one in listed:  # parts in other repositories, which may not be imported
            item = IssueId(work.repo, one.number)
            if one.parts is not None and one.parts != len(self._parts(item)):
                call = listing.parts_call(work.access, work.ref(one.number))
                parts = await listing.whole(work.ask, call, read_related)
                await self._agree(item, Relation.PART_OF, _by_place(parts), inward=True)
        await self._flush()

    async def _agree(
        self,
        item: IssueId,
        relation: Relation,
        shown: dict[IssueRef, ItemRead | None],
        *,
        inward: bool = False,
    ) -> None:
        """``shown``: the other ends that GitHub lists. Those of other owners than the ecosystem's are left out."""
        work = self.work
        left = self._parts(item) if inward else self._known(item, relation)
        for ref, found in shown.items():
            ours = ref.repo.owner.casefold() in name_lookup.owners(work.state)
            if ours and (there := await self._repository(ref.repo)) is not None:
                other = IssueId(there.snapshot.id, ref.number)
                link = Link(other, relation, item) if inward else Link(item, relation, other)
                if link not in left and other != item:
                    await self._add(link, other, there.snapshot, found)
                left.discard(link)
        for link in sorted(left):
            await self._check(link, present=False)

    async def _repository(self, name: RepoName) -> Repository | None:
        found = None if name in self._hidden else await repository_named(self.work, name)
        if found is None:
            self._hidden.add(name)
        return found

    async def _add(
        self, link: Link, other: IssueId, there: RepositorySnapshot, found: ItemRead | None
    ) -> None:
        work = self.work
        away = self.work.state.away.get(link)
        # A server removes what a scan read without the App; nothing else would bring this end back.
        lost = work.repo in SCANS.of(work.state) and other not in work.state.items
        kept = away is not None and (
            away.native.is_made_by_ecos or (away.native.is_made_by_others and not lost)
        )
        if self._in_hand(link) or kept:
            return
        if self._left_out is not None and await self._left_out(work, link, other):
            return
        if self._may_be_removed(link, other):
            await self._check(link, present=True)
            return
        ends = {end: work.state.items.get(end) for end in (link.source, link.target)}
        if ends[other] is None:
            ref = IssueRef(there.name, other.number)
            found = found or read_item(await work.ask(item_call(work.access, ref)))
            if found is not None and is_at(found, ref):
                texts = work.texts(Place(other.repo, other.number))
                ends[other] = texts.item(replace(found, body=None))
                self._found.new += texts.all
        source, target = ends.values()
        if source is not None and target is not None:
            bare = replace(source, body=None), replace(target, body=None)
            self._found.relations.append(ListedRelation(link, bare, there))
        if len(self._found.relations) >= RELATIONS or other not in work.state.items:
            await self._flush()

    def _may_be_removed(self, link: Link, other: IssueId) -> bool:
        """Whether the relation may have been removed since GitHub listed it: by a webhook, or as ecos's own.

        When ecos removes its own relation, no record of the link is left. But it makes one only after reading a text.
        """
        work = self.work
        state = self.work.state
        read = work.changed is not None or any(
            map(state.origins_of.get, (link.source, link.target))
        )
        return bool(self._native(link).heard_at) or (
            read and other in state.items and not work.scans
        )

    async def _flush(self) -> None:
        found = self._found
        self._found = Batch(self.work.state.applied)
        await self.work.say_page("relations", found, GHOST)

    async def _check(self, link: Link, *, present: bool) -> None:
        """Ask GitHub, and log that the relation was made or removed, unless ecos is writing it or an end is gone."""
        work = self.work
        before = self._native(link)
        other = link.target if link.source.repo == work.repo else link.source
        at, source, target = (
            get_issue_ref(work.state, end) for end in (other, link.source, link.target)
        )
        if at is None or source is None or target is None:
            return
        found = read_item(await work.ask(item_call(work.access, at)))
        if found is None or not is_at(found, at):
            return
        call = standing_call(work.access, source, link.relation)
        same = await stands(work.way.send, call, target) is present
        own = work.state.items.get(link.source if other == link.target else link.target)
        there = work.state.repositories.get(other.repo)
        if not (same and own and there) or self._native(link) != before or self._in_hand(link):
            return
        texts = work.texts(Place(other.repo, other.number))
        # A change of a relation does not always advance the item's update time.
        at_least = max(own.updated_at, before.heard_at)
        near = replace(own, body=None, updated_at=at_least)
        far = texts.item(replace(found, body=None))
        ends = (near, far) if other == link.target else (far, near)
        changed = RelationChanged(work.source(GHOST), link, present, ends, there.snapshot)
        await work.say(Piece(f"relation/{work.state.applied}", changed, texts.all))

    def _known(self, source: IssueId, relation: Relation) -> set[Link]:
        """The links by which ``source`` has the relation on GitHub, as far as ecos knows."""
        return {one for one in self._shown(source, relation) if one.source == source}

    def _parts(self, parent: IssueId) -> set[Link]:
        return {one for one in self._shown(parent, Relation.PART_OF) if one.target == parent}

    def _shown(self, item: IssueId, relation: Relation) -> list[Link]:
        links = (one for one in self.work.state.links_of.get(item, ()) if one.relation is relation)
        return [
            one
            for one in links
            if self._native(one).is_made_by_ecos or self._native(one).is_made_by_others
        ]

    def _native(self, link: Link) -> Native:
        record = self.work.state.links.get(link)
        return record.native if record is not None else NO_NATIVE_RELATION

    def _in_hand(self, link: Link) -> bool:
        """Whether ecos may be writing this relation."""
        outbox = self.work.state.outbox
        if self._attempted[0] is not outbox:
            self._attempted = (
                outbox,
                {one.action.threads for one in outbox.values() if one.attempts},
            )
        return (link.source, link.target) in self._attempted[1]


def _by_place(items: Iterable[ItemRead]) -> dict[IssueRef, ItemRead | None]:
    return {IssueRef(one.repository, one.number): one for one in items}
