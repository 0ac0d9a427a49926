"""The order that a plan gives its own parts, as it counts for a viewer."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Protocol

from bot.frozen import dataclass, field
from bot.record.fact import PlanEntry, PlanStep
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state.feature_tables.plans import ENTRIES
from bot.vocabulary import IssueId, Permission, RepoId
from bot.work.listing import Links, Listing
from bot.work.near import Ends

Node = IssueId | int
"""An item, or the position of an entry that has none."""


@dataclass(frozen=True, slots=True)
class Precedence:
    """The plan's ``words`` put an item before another. ``link`` makes the earlier item a part of that plan."""

    link: Link
    words: Span


@dataclass(frozen=True, slots=True)
class PlanSequence:
    predecessors: dict[IssueId, dict[IssueId, Precedence]] = field(default_factory=dict)
    successors: dict[IssueId, list[IssueId]] = field(default_factory=dict)
    unseen: dict[IssueId, dict[RepoId | None, Span]] = field(default_factory=dict)
    """For a part, the other repositories of the entries right before it; ``None`` for an item that was not found."""

    def find_later(self, parts: Iterable[IssueId]) -> set[IssueId]:
        """Find all that the order puts after ``parts``."""
        found = set[IssueId]()
        ahead = [*parts]
        while ahead:
            later = {*self.successors.get(ahead.pop(), ())} - found
            found |= later
            ahead += later
        return found


_NO_ORDER = PlanSequence()


class Parts(Links, Protocol):
    """What this file needs of ``Graph``."""

    def listing(self, plan: IssueId) -> Listing: ...

    def parts(self, item: IssueId) -> Ends: ...


def read_sequence(plan: IssueId, graph: Parts) -> PlanSequence:
    known = ENTRIES.of(graph.state).get(plan)
    if known is None or not known.order:
        return _NO_ORDER
    listing = graph.listing(plan)
    parts = _find_ordered_parts(plan, graph)
    sequence = PlanSequence()
    steps = defaultdict[Node, dict[Node, Span]](dict)
    for ordering in reversed(known.order):  # The first words that say it are the reason.
        words = Span(known.text, ordering.start, ordering.end)
        later = dict.fromkeys(_list_nodes(ordering.later, listing))
        earlier = {
            node: words for node in _list_nodes(ordering.earlier, listing) if node not in later
        }
        entries = (
            known.entries[position]
            for position in ordering.earlier.entries
            if position in listing.items_at
        )
        unseen = {
            repo: words
            for entry in entries
            for repo in _list_repositories(entry, listing)
            if repo != plan.repo
        }
        for node in later:
            if isinstance(node, int) or graph.sees(node.repo):
                steps[node].update(earlier)
            if unseen and isinstance(node, IssueId) and node in parts:
                sequence.unseen.setdefault(node, {}).update(unseen)
    for part in sorted(parts):
        for earlier_part, words in _find_earlier_parts(part, steps, parts):
            precedence = Precedence(parts[earlier_part], words)
            sequence.predecessors.setdefault(part, {})[earlier_part] = precedence
            sequence.successors.setdefault(earlier_part, []).append(part)
    return sequence


def _list_nodes(step: PlanStep, listing: Listing) -> Iterator[Node]:
    yield from step.items
    for position in step.entries:
        yield from listing.items_at.get(position) or (position,)


def _list_repositories(entry: PlanEntry, listing: Listing) -> Iterator[RepoId | None]:
    """List where the items of an unticked entry are, with ``None`` for one that was not found."""
    if entry.ticked:
        return
    if entry.unresolved:
        yield None
    yield from (item.repo if item in listing.mentioned else None for item in entry.items)


def _find_ordered_parts(plan: IssueId, graph: Parts) -> Ends:
    """Find the parts that the description may order: all if its writer has triage rights, else the confirmed ones."""
    statement = graph.state.statements.get(Origin(plan))
    parts = graph.parts(plan)
    if statement is not None and statement.provenance.right.covers(Permission.TRIAGE):
        return parts
    return {part: link for part, link in parts.items() if part in graph.near(plan).named}


def _find_earlier_parts(
    part: IssueId, steps: Mapping[Node, Mapping[Node, Span]], parts: Ends
) -> Iterator[tuple[IssueId, Span]]:
    """Find the parts right before ``part``. The order passes through all that is no part."""
    ahead = [*steps.get(part, {}).items()]
    seen: set[Node] = {part}
    for node, words in ahead:
        if node in seen:
            continue
        seen.add(node)
        if isinstance(node, IssueId) and node in parts:
            yield node, words
        else:
            ahead += ((earlier, words) for earlier in steps.get(node, ()) if earlier not in seen)
