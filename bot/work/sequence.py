"""Reads the order in which a plan wants its own parts to be done, as far as it counts for a viewer."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Protocol

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Permission, RepoId
from bot.record.fact import PlanEntry, PlanOrderingSide
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.work.listing import Links, PlanEntryListing
from bot.work.neighbours import LinkedItems

SequenceNode = IssueId | int
"""A node in a plan's order: an item, or the position of an entry that has no item."""


class PlanSequenceEvidence(Record):
    """The evidence that a plan puts one item before another."""

    link: Link
    """The link that makes the earlier item a part of the plan."""
    words: Span
    """The words of the plan that state the order."""


class PlanSequence(Record):
    """The order of a plan's parts: which parts come right before and right after each of them."""

    predecessors: dict[IssueId, dict[IssueId, PlanSequenceEvidence]] = field(default_factory=dict)
    successors: dict[IssueId, list[IssueId]] = field(default_factory=dict)
    unseen: dict[IssueId, dict[RepoId | None, Span]] = field(default_factory=dict)
    """For each part, the repositories other than the plan's that hold items of the entries right before it.

    None stands for an item that was not found. Each repository maps to the words that state the order.
    """

    def find_later_parts(self, parts: Iterable[IssueId]) -> set[IssueId]:
        """Return all parts that the order puts after any of ``parts``, directly or indirectly."""
        later_parts = set[IssueId]()
        to_visit = [*parts]
        while to_visit:
            new_parts = {*self.successors.get(to_visit.pop(), ())} - later_parts
            later_parts |= new_parts
            to_visit += new_parts
        return later_parts


_NO_SEQUENCE = PlanSequence()


class GraphForPlanSequence(Links, Protocol):
    """The part of ``Graph`` that this module needs."""

    def get_plan_entry_listing(self, plan: IssueId) -> PlanEntryListing: ...

    def find_parts(self, item: IssueId) -> LinkedItems: ...


def build_sequence_of_plan_parts(plan: IssueId, graph: GraphForPlanSequence) -> PlanSequence:
    """Build the order of the parts of ``plan`` from the orderings that its description states."""
    stored_entries = PLAN_ENTRIES.of(graph.state).get(plan)
    if stored_entries is None or not stored_entries.sequence:
        return _NO_SEQUENCE
    listing = graph.get_plan_entry_listing(plan)
    parts = _find_orderable_parts(plan, graph)
    sequence = PlanSequence()
    earlier_by_node = defaultdict[SequenceNode, dict[SequenceNode, Span]](dict)
    for ordering in reversed(stored_entries.sequence):  # The first words that say it are the reason.
        words = Span(stored_entries.text, ordering.start, ordering.end)
        later_nodes = dict.fromkeys(_list_items_or_entry_positions(ordering.later, listing))
        earlier_nodes = {
            node: words for node in _list_items_or_entry_positions(ordering.earlier, listing) if node not in later_nodes
        }
        entries = (
            stored_entries.entries[position] for position in ordering.earlier.entries if position in listing.items_at
        )
        other_repos = {
            repo: words
            for entry in entries
            for repo in _list_repos_of_unticked_entry(entry, listing)
            if repo != plan.repo
        }
        for node in later_nodes:
            if isinstance(node, int) or graph.sees(node.repo):
                earlier_by_node[node].update(earlier_nodes)
            if other_repos and isinstance(node, IssueId) and node in parts:
                sequence.unseen.setdefault(node, {}).update(other_repos)
    for part in sorted(parts):
        for earlier_part, words in _find_earlier_parts(part, earlier_by_node, parts):
            precedence = PlanSequenceEvidence(parts[earlier_part], words)
            sequence.predecessors.setdefault(part, {})[earlier_part] = precedence
            sequence.successors.setdefault(earlier_part, []).append(part)
    return sequence


def _list_items_or_entry_positions(step: PlanOrderingSide, listing: PlanEntryListing) -> Iterator[SequenceNode]:
    """Yield the items of ``step`` and of its entries. An entry without items is represented by its position."""
    yield from step.items
    for position in step.entries:
        yield from listing.items_at.get(position) or (position,)


def _list_repos_of_unticked_entry(entry: PlanEntry, listing: PlanEntryListing) -> Iterator[RepoId | None]:
    """Yield the repository of each item of an unticked ``entry``, or None for an item that was not found."""
    if entry.ticked:
        return
    if entry.unresolved:
        yield None
    yield from (item.repo if item in listing.mentioned else None for item in entry.items)


def _find_orderable_parts(plan: IssueId, graph: GraphForPlanSequence) -> LinkedItems:
    """Return the parts of ``plan`` whose order its description may set.

    These are all parts if the description's writer has triage access, and otherwise only those whose mention
    in it is confirmed.
    """
    statement = graph.state.statements.get(Origin(plan))
    parts = graph.find_parts(plan)
    if statement is not None and statement.provenance.right.is_at_least(Permission.TRIAGE):
        return parts
    return {part: link for part, link in parts.items() if part in graph.get_neighbours(plan).named}


def _find_earlier_parts(
    part: IssueId, earlier_by_node: Mapping[SequenceNode, Mapping[SequenceNode, Span]], parts: LinkedItems
) -> Iterator[tuple[IssueId, Span]]:
    """Yield the parts that come right before ``part``, each with the words that say so.

    A node that is not a part is skipped, and the nodes before it take its place.
    """
    to_visit = [*earlier_by_node.get(part, {}).items()]
    seen: set[SequenceNode] = {part}
    for node, words in to_visit:
        if node in seen:
            continue
        seen.add(node)
        if isinstance(node, IssueId) and node in parts:
            yield node, words
        else:
            to_visit += ((earlier, words) for earlier in earlier_by_node.get(node, ()) if earlier not in seen)
