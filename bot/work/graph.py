"""Which items are parts, work and dependencies of which, by confirmed links and by the entries of plans."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any, TypeVar

from bot.record.fact import PlanEntry
from bot.record.link import Link, Origin
from bot.state.feature_tables.plans import ENTRIES
from bot.state.model import Proof, State
from bot.state.repo_settings import masters
from bot.vocabulary import IssueId, ItemKind, Relation, RepoId
from bot.work.listing import Listing, read_listing
from bot.work.near import Ends, Near
from bot.work.pulls import has_pull_as_parent, may_be_parent, ties_pull_to_issue
from bot.work.sequence import PlanSequence, Precedence, read_sequence

_ROLES = {
    Relation.PART_OF: ("parents", "parts"),
    Relation.IMPLEMENTS: ("serves", "served_by"),
    Relation.COORDINATES: ("served_by", "serves"),
    Relation.DEPENDS_ON: ("needs", "needed_by"),
    Relation.DUPLICATES: ("originals", "duplicates"),
    Relation.CLOSES: ("closes", "closed_by"),
}
"""For each relation that matters to work, the field of :class:`Near` at its source, and that at its target."""


_UNLINKED = Near()


class Graph:
    """The graph for a viewer who ``sees`` some repositories; others have no effect. Items are read lazily, once."""

    def __init__(self, state: State, sees: Callable[[RepoId], bool]) -> None:
        self.state = state
        self.sees = sees
        self._entries = ENTRIES.of(state)
        self._near: dict[IssueId, Near] = {}
        self._listed: dict[IssueId, Listing] = {}
        self._sequences: dict[IssueId, PlanSequence] = {}
        self._ancestors: dict[IssueId, Mapping[IssueId, IssueId]] = {}
        self.progresses: dict[IssueId, Any] = {}
        """The cache of :func:`bot.work.plan.progress`."""

    def reuse(self, earlier: "Graph", changed: Iterable[IssueId]) -> None:
        """Take over the cache of ``earlier``, a graph for the same viewer, except for the ``changed`` items."""
        near = self._near = earlier._near  # noqa: SLF001 of the same class
        earlier._near = {}  # noqa: SLF001 a copy would cost more than reading the few that it still needs
        for item in changed:
            near.pop(item, None)
            if item not in self._entries:
                continue
            for link in self.state.links_of.get(item, ()):
                near.pop(link.target if link.source == item else link.source, None)

    @cached_property
    def masters(self) -> frozenset[IssueId]:
        return frozenset(one for one in masters(self.state) if self.sees(one.repo))

    def near(self, item: IssueId) -> Near:
        if (known := self._near.get(item)) is None:
            links = self.state.links_of.get(item)
            known = self._near[item] = self._read(item, links) if links else _UNLINKED
        return known

    def is_linked(self, item: IssueId) -> bool:
        return self.near(item) is not _UNLINKED

    def entries(self, plan: IssueId) -> Sequence[PlanEntry]:
        """The entries of ``plan`` that count. They name only visible items whose mention is confirmed, and the
        parts that a split filed for them or that have their words as a title.
        """
        return self.listing(plan).entries

    def parts(self, item: IssueId) -> Ends:
        near = self.near(item)
        listed = self.listing(item).requires
        if not listed:
            return near.parts
        return {one: near.named[one] for one in listed} | {**near.parts}

    def parents(self, item: IssueId) -> Ends:
        near = self.near(item)
        if not near.named_by:
            return near.parents
        named = near.named_by.items()
        listing_plans = {plan: link for plan, link in named if item in self.listing(plan).requires}
        return listing_plans | {**near.parents}

    def work_of(self, item: IssueId) -> Ends:
        """The parts of ``item``, the items that implement it, and the items that it coordinates."""
        parts = self.parts(item)
        others = self.near(item).served_by
        return {**others, **parts} if others else parts

    def wholes(self, item: IssueId) -> Ends:
        """The inverse of :meth:`work_of`."""
        parents = self.parents(item)
        others = self.near(item).serves
        return {**others, **parents} if others else parents

    def ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """The ancestors of ``item``, nearest first, each with the child through which it is reached."""
        if (known := self._ancestors.get(item)) is None:
            found: dict[IssueId, IssueId] = {}
            queue = [item]
            for part in queue:
                for parent in sorted(self.parents(part)):
                    if parent != item and parent not in found:
                        found[parent] = part
                        queue.append(parent)
            known = self._ancestors[item] = found
        return known

    def needs(self, item: IssueId) -> Ends:
        """The stated dependencies of ``item``: from links, and from the plan entries that stand for it."""
        near = self.near(item)
        found = near.needs
        for plan in near.named_by:
            if more := self.listing(plan).requires.get(item):
                links = self.state.links
                found = {**more} | {
                    one: link
                    for one, link in found.items()
                    if one not in more or not links[link].is_alternative
                }
        return found

    def find_part_link(self, item: IssueId, other: IssueId) -> Link | None:
        """Find out whether one item is a part of the other. For an entry, the state has only a mention."""
        if other in self.parents(item):
            return Link(item, Relation.PART_OF, other)
        return Link(other, Relation.PART_OF, item) if item in self.parents(other) else None

    def stated_parents(self, item: IssueId) -> Iterator[IssueId]:
        """The :meth:`parents` of ``item``, except those that are only inferred from an entry."""
        for parent in self.parents(item):
            if parent in self.near(item).parents or item in self.listing(parent).stated:
                yield parent

    def entries_for(self, item: IssueId) -> Iterator[tuple[IssueId, PlanEntry]]:
        """The entries that name ``item`` as their work, each with its plan, as the description has them."""
        for plan in sorted(self.near(item).named_by):
            for entry in self.listing(plan).naming.get(item, ()):
                yield plan, entry

    def predecessors(self, item: IssueId) -> Mapping[IssueId, Precedence]:
        """The items that the order of a plan puts right before ``item``."""
        found: dict[IssueId, Precedence] = {}
        for plan in sorted(self.parents(item), reverse=True):
            sequence = self.sequence(plan)
            if earlier := sequence.predecessors.get(item):
                # What is stated to wait for ``item`` cannot come before it, nor can what follows that.
                waiting = sequence.find_later(self.needed_by(item))
                found.update((part, earlier[part]) for part in earlier if part not in waiting)
        return found

    def successors(self, item: IssueId) -> Iterator[IssueId]:
        """The inverse of :meth:`predecessors`."""
        for plan in self.parents(item):
            yield from self.sequence(plan).successors.get(item, ())

    def sequence(self, plan: IssueId) -> PlanSequence:
        if (known := self._sequences.get(plan)) is None:
            known = self._sequences[plan] = read_sequence(plan, self)
        return known

    def with_needs(self) -> set[IssueId]:
        """The items that may have :meth:`needs` or :meth:`predecessors`. It reads all links."""
        found = {one.source for one in self.state.links if one.relation is Relation.DEPENDS_ON}
        for plan, known in self._entries.items():
            found.update(self.parts(plan) if known.order else ())
            found.update(item for entry in known.entries if entry.requires for item in entry.items)
        return {one for one in found if self.sees(one.repo)}

    def needed_by(self, item: IssueId) -> Collection[IssueId]:
        near = self.near(item)
        listed = (self.listing(plan).required_by.get(item, ()) for plan in near.named_by)
        return {*near.needed_by}.union(*listed) if near.named_by else near.needed_by

    def _read(self, item: IssueId, links: Iterable[Link]) -> Near:
        records = self.state.links
        entries = self._entries
        sees = self.sees
        found = defaultdict[str, dict[IssueId, Link]](dict)
        unconfirmed = list[Link]()
        lists = item in entries
        for link in links:
            outward = link.source == item
            other = link.target if outward else link.source
            roles = _ROLES.get(link.relation)
            listing = other in entries
            if not (roles or lists or listing) or not sees(other.repo):
                continue
            record = records[link]
            if link.relation is Relation.IMPLEMENTS:
                if ties_pull_to_issue(link, self.state):
                    found["implements" if outward else "implemented_by"][other] = link
                if record.is_inferred:
                    continue
            if has_pull_as_parent(link, self.state):
                roles = None
            if roles and record.confirmed:
                found[roles[0] if outward else roles[1]][other] = link
            elif roles and own_proofs(link, self.state):
                unconfirmed.append(link)
            if (
                lists
                and record.confirmed_at(Origin(item))
                and may_be_parent(item, other, self.state)
            ):
                found["named"][other] = link
            if (
                listing
                and record.confirmed_at(Origin(other))
                and may_be_parent(other, item, self.state)
            ):
                found["named_by"][other] = link
        return Near(**found, unconfirmed=unconfirmed)

    def listing(self, plan: IssueId) -> Listing:
        """What the description of ``plan`` lists, as it counts for this viewer."""
        if (known := self._listed.get(plan)) is None:
            known = self._listed[plan] = read_listing(plan, self)
        return known


def own_proofs(link: Link, state: State) -> list[Proof]:
    """The proofs in the source's description, and a pull request author's own comments that state a dependency."""
    source = state.items.get(link.source) if link.relation is Relation.DEPENDS_ON else None
    author = source.author.id if source and source.kind is ItemKind.PULL_REQUEST else None
    return [
        one
        for one in state.links[link].live
        if one.origin.item == link.source
        and (not one.origin.comment or one.provenance.by == author)
    ]


Node = TypeVar("Node", IssueId, RepoId)


def reached(start: Node, onward: Callable[[Node], Iterable[Node]]) -> Iterator[Node]:
    """The items reachable from ``start``, breadth first, without ``start``."""
    found = {start}
    queue = [start]
    for item in queue:
        for one in onward(item):
            if one not in found:
                found.add(one)
                queue.append(one)
                yield one
