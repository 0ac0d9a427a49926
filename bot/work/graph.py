"""The graph of which items are parts, work and dependencies of which, built from confirmed links and plan entries."""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any

from bot.basics.vocabulary import IssueId, ItemKind, Relation, RepoId
from bot.record.fact import PlanEntry
from bot.record.link import Link, Origin
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.model import Proof, State
from bot.state.repo_settings import find_master_issues
from bot.work.listing import PlanEntryListing, build_plan_entry_listing
from bot.work.neighbours import LinkedItems, Neighbours
from bot.work.pulls import has_pull_as_parent, is_valid_implementation_link, may_be_parent
from bot.work.sequence import PlanSequence, PlanSequenceEvidence, build_sequence_of_plan_parts

_NEIGHBOUR_FIELDS_BY_RELATION = {
    Relation.PART_OF: ("parents", "parts"),
    Relation.IMPLEMENTS: ("serves", "served_by"),
    Relation.COORDINATES: ("served_by", "serves"),
    Relation.DEPENDS_ON: ("needs", "needed_by"),
    Relation.DUPLICATES: ("originals", "duplicates"),
    Relation.CLOSES: ("closes", "closed_by"),
}
"""For each relation that matters to work, the field of :class:`Neighbours` at the link's source and at its target."""


_NO_NEIGHBOURS = Neighbours()


class Graph:
    """The relations between items, as one viewer sees them.

    ``sees`` tells which repositories the viewer sees, and all other repositories have no effect. Each item is
    read lazily, and only once.
    """

    def __init__(self, state: State, sees: Callable[[RepoId], bool]) -> None:
        self.state = state
        self.sees = sees
        self._entries = PLAN_ENTRIES.of(state)
        self._neighbours: dict[IssueId, Neighbours] = {}
        self._listings: dict[IssueId, PlanEntryListing] = {}
        self._sequences: dict[IssueId, PlanSequence] = {}
        self._ancestors: dict[IssueId, Mapping[IssueId, IssueId]] = {}
        self.progress_cache: dict[IssueId, Any] = {}
        """The cache of :func:`bot.work.plan.compute_progress`."""
        self.contained_work_cache: dict[IssueId, Mapping[IssueId, IssueId]] = {}
        """The cache of :func:`bot.work.plan.find_contained_work`."""

    def take_over_neighbour_cache(self, earlier: Graph, changed_items: Iterable[IssueId]) -> None:
        """Take over the cached neighbours of ``earlier``, a graph for the same viewer, except those of
        ``changed_items``.
        """
        cached_neighbours = self._neighbours = earlier._neighbours
        earlier._neighbours = {}
        for item in changed_items:
            cached_neighbours.pop(item, None)
            if item not in self._entries:
                continue
            for link in self.state.links_of.get(item, ()):
                cached_neighbours.pop(link.target if link.source == item else link.source, None)

    @cached_property
    def masters(self) -> frozenset[IssueId]:
        """The master issues that the viewer sees."""
        return frozenset(issue for issue in find_master_issues(self.state) if self.sees(issue.repo))

    def get_neighbours(self, item: IssueId) -> Neighbours:
        """Return the visible items that are linked to ``item``, grouped by relation. The result is cached."""
        if (neighbours := self._neighbours.get(item)) is None:
            links = self.state.links_of.get(item)
            neighbours = self._neighbours[item] = self._read_neighbours(item, links) if links else _NO_NEIGHBOURS
        return neighbours

    def is_linked(self, item: IssueId) -> bool:
        """Return whether the state has any link at ``item``."""
        return self.get_neighbours(item) is not _NO_NEIGHBOURS

    def list_plan_work_entries(self, plan: IssueId) -> Sequence[PlanEntry]:
        """Return the entries of ``plan`` that count as work.

        They name only visible items whose mention is confirmed, and the parts that a split filed for them or
        whose title matches their words.
        """
        return self.get_plan_entry_listing(plan).entries

    def find_parts(self, item: IssueId) -> LinkedItems:
        """Return the direct parts of ``item``: those with a "part of" link, and those that its entries list."""
        neighbours = self.get_neighbours(item)
        listed_items = self.get_plan_entry_listing(item).requires
        if not listed_items:
            return neighbours.parts
        return {part: neighbours.named[part] for part in listed_items} | {**neighbours.parts}

    def find_parents(self, item: IssueId) -> LinkedItems:
        """Return the direct parents of ``item``: those with a "part of" link, and the plans whose entries list it."""
        neighbours = self.get_neighbours(item)
        if not neighbours.named_by:
            return neighbours.parents
        naming_plans = neighbours.named_by.items()
        listing_plans = {
            plan: link for plan, link in naming_plans if item in self.get_plan_entry_listing(plan).requires
        }
        return listing_plans | {**neighbours.parents}

    def find_child_work_items(self, item: IssueId) -> LinkedItems:
        """Return the direct work of ``item``: its parts, the items that implement it, and the items that it
        coordinates.
        """
        parts = self.find_parts(item)
        other_work = self.get_neighbours(item).served_by
        return {**other_work, **parts} if other_work else parts

    def are_pulls_for(self, items: Iterable[IssueId], issue: IssueId) -> bool:
        """Return whether all ``items`` are pull requests that implement ``issue``."""
        return all(map(self.get_neighbours(issue).implemented_by.__contains__, items))

    def find_containing_items(self, item: IssueId) -> LinkedItems:
        """Return the items whose direct work includes ``item``. This is the inverse of
        :meth:`find_child_work_items`.
        """
        parents = self.find_parents(item)
        served_items = self.get_neighbours(item).serves
        return {**served_items, **parents} if served_items else parents

    def find_ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """Return the ancestors of ``item``, nearest first, each mapped to the child through which it is reached."""
        if (cached := self._ancestors.get(item)) is None:
            ancestors: dict[IssueId, IssueId] = {}
            queue = [item]
            for part in queue:
                for parent in sorted(self.find_parents(part)):
                    if parent != item and parent not in ancestors:
                        ancestors[parent] = part
                        queue.append(parent)
            cached = self._ancestors[item] = ancestors
        return cached

    def find_stated_dependencies(self, item: IssueId) -> LinkedItems:
        """Return the items that ``item`` is stated to depend on, by links and by the plan entries that stand for it."""
        neighbours = self.get_neighbours(item)
        dependencies = neighbours.needs
        for plan in neighbours.named_by:
            if listed_dependencies := self.get_plan_entry_listing(plan).requires.get(item):
                links = self.state.links
                dependencies = {**listed_dependencies} | {
                    target: link
                    for target, link in dependencies.items()
                    if target not in listed_dependencies or not links[link].is_alternative
                }
        return dependencies

    def find_part_link(self, item: IssueId, other: IssueId) -> Link | None:
        """Return a "part of" link between the two items if either is a direct part of the other, and otherwise None.

        The link may not be in the state: for a part that a plan entry lists, the state has only a mention.
        """
        if other in self.find_parents(item):
            return Link(item, Relation.PART_OF, other)
        return Link(other, Relation.PART_OF, item) if item in self.find_parents(other) else None

    def find_stated_parents(self, item: IssueId) -> Iterator[IssueId]:
        """Yield the parents of ``item``, except those that are only inferred from a plan entry."""
        for parent in self.find_parents(item):
            if parent in self.get_neighbours(item).parents or item in self.get_plan_entry_listing(parent).stated:
                yield parent

    def find_plan_entries_naming_item(self, item: IssueId) -> Iterator[tuple[IssueId, PlanEntry]]:
        """Yield each plan entry that names ``item`` as its work, with its plan.

        The entries are as the description has them, not filtered for this viewer.
        """
        for plan in sorted(self.get_neighbours(item).named_by):
            for entry in self.get_plan_entry_listing(plan).naming.get(item, ()):
                yield plan, entry

    def find_predecessors_in_plan_sequence(self, item: IssueId) -> Mapping[IssueId, PlanSequenceEvidence]:
        """Return the items that the order of a plan puts right before ``item``."""
        predecessors: dict[IssueId, PlanSequenceEvidence] = {}
        plans = filter(self._entries.__contains__, self.find_parents(item))
        for plan in sorted(plans, reverse=True):
            sequence = self.get_sequence_of_plan_parts(plan)
            if earlier_parts := sequence.predecessors.get(item):
                # What is stated to wait for ``item`` cannot come before it, nor can what follows that.
                later_parts = sequence.find_later_parts(self.find_stated_dependents(item))
                predecessors.update((part, earlier_parts[part]) for part in earlier_parts if part not in later_parts)
        return predecessors

    def find_successors_in_plan_sequence(self, item: IssueId) -> Iterator[IssueId]:
        """Yield the items that the order of a plan puts right after ``item``.

        This is the inverse of :meth:`find_predecessors_in_plan_sequence`.
        """
        for plan in self.find_parents(item):
            yield from self.get_sequence_of_plan_parts(plan).successors.get(item, ())

    def get_sequence_of_plan_parts(self, plan: IssueId) -> PlanSequence:
        """Return the order that ``plan`` gives its own parts. The result is cached."""
        if (sequence := self._sequences.get(plan)) is None:
            sequence = self._sequences[plan] = build_sequence_of_plan_parts(plan, self)
        return sequence

    def find_items_with_dependencies(self) -> set[IssueId]:
        """Return the visible items that may have stated dependencies, or predecessors in a plan's order. It
        reads all links.
        """
        candidates = {link.source for link in self.state.links if link.relation is Relation.DEPENDS_ON}
        for plan, plan_entries in self._entries.items():
            candidates.update(self.find_parts(plan) if plan_entries.sequence else ())
            candidates.update(item for entry in plan_entries.entries if entry.requires for item in entry.items)
        return {candidate for candidate in candidates if self.sees(candidate.repo)}

    def find_stated_dependents(self, item: IssueId) -> Collection[IssueId]:
        """Return the items that are stated to depend on ``item``, by links and by plan entries."""
        neighbours = self.get_neighbours(item)
        listed_dependents = (
            self.get_plan_entry_listing(plan).required_by.get(item, ()) for plan in neighbours.named_by
        )
        return {*neighbours.needed_by}.union(*listed_dependents) if neighbours.named_by else neighbours.needed_by

    def _read_neighbours(self, item: IssueId, links: Iterable[Link]) -> Neighbours:
        """Sort the visible other ends of the ``links`` of ``item`` into the fields of :class:`Neighbours`."""
        records = self.state.links
        entries = self._entries
        sees = self.sees
        neighbours_by_field = defaultdict[str, dict[IssueId, Link]](dict)
        unconfirmed = list[Link]()
        item_has_entries = item in entries
        for link in links:
            is_outward = link.source == item
            other = link.target if is_outward else link.source
            field_names = _NEIGHBOUR_FIELDS_BY_RELATION.get(link.relation)
            other_has_entries = other in entries
            if not (field_names or item_has_entries or other_has_entries) or not sees(other.repo):
                continue
            record = records[link]
            if link.relation is Relation.IMPLEMENTS:
                if is_valid_implementation_link(link, self.state):
                    neighbours_by_field["implements" if is_outward else "implemented_by"][other] = link
                if record.is_inferred:
                    continue
            if has_pull_as_parent(link, self.state):
                field_names = None
            if field_names and record.is_confirmed:
                neighbours_by_field[field_names[0] if is_outward else field_names[1]][other] = link
            elif field_names and list_proofs_written_in_source_item(link, self.state):
                unconfirmed.append(link)
            if (
                item_has_entries
                and record.is_confirmed_by_text(Origin(item))
                and may_be_parent(item, other, self.state)
            ):
                neighbours_by_field["named"][other] = link
            if (
                other_has_entries
                and record.is_confirmed_by_text(Origin(other))
                and may_be_parent(other, item, self.state)
            ):
                neighbours_by_field["named_by"][other] = link
        return Neighbours(**neighbours_by_field, unconfirmed=unconfirmed)

    def get_plan_entry_listing(self, plan: IssueId) -> PlanEntryListing:
        """Return what the description of ``plan`` lists, as far as it counts for this viewer. The result is cached."""
        if (listing := self._listings.get(plan)) is None:
            listing = self._listings[plan] = build_plan_entry_listing(plan, self)
        return listing


def list_proofs_written_in_source_item(link: Link, state: State) -> list[Proof]:
    """List the proofs of ``link`` that come from its source item and that nobody overruled.

    These are the proofs in the source's description and, for a pull request's dependency, those in its
    author's own comments.
    """
    source = state.items.get(link.source) if link.relation is Relation.DEPENDS_ON else None
    author = source.author.id if source and source.kind is ItemKind.PULL_REQUEST else None
    return [
        proof
        for proof in state.links[link].active_proofs
        if proof.origin.item == link.source and (not proof.origin.comment or proof.provenance.by == author)
    ]


def find_reachable[Node: Hashable](start: Node, get_next_nodes: Callable[[Node], Iterable[Node]]) -> Iterator[Node]:
    """Yield the nodes that can be reached from ``start``, breadth first, without ``start`` itself."""
    visited = {start}
    queue = [start]
    for node in queue:
        for next_node in get_next_nodes(node):
            if next_node not in visited:
                visited.add(next_node)
                queue.append(next_node)
                yield next_node
