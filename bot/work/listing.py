"""Reads the entries of a plan's description for one viewer: which items each stands for, and what those wait for."""

from collections import defaultdict
from collections.abc import Callable, Mapping
from typing import Protocol

from msgspec import Struct, field

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemKind, RepoId
from bot.record.fact import PlanEntry
from bot.record.link import Link, Origin
from bot.state.feature_tables.plans import (
    FILED_LINES,
    MATCHED_PARTS,
    PASSAGE_WORK,
    PLAN_ENTRIES,
    PlanEntries,
    find_entry_position,
)
from bot.state.model import State
from bot.work.endings import is_dropped
from bot.work.neighbours import Neighbours


class PlanEntryListing(Struct):
    """The entries of one plan's description as they count for a viewer, with indexes by item."""

    entries: list[PlanEntry] = field(default_factory=list)
    """The entries that are pieces of work. Each has an item or a checkbox, or is unresolved."""
    goals: list[PlanEntry] = field(default_factory=list)
    """The plain entries for which no work exists."""
    items_at: dict[int, tuple[IssueId, ...]] = field(default_factory=dict)
    """The items of each entry, by its position among all entries of the description."""
    requires: dict[IssueId, dict[IssueId, Link]] = field(default_factory=dict)
    """For each item that an entry names as its work, the dependencies that the entries state for it."""
    required_by: dict[IssueId, list[IssueId]] = field(default_factory=dict)
    """The inverse of ``requires``: for each dependency, the listed items that wait for it."""
    stated: set[IssueId] = field(default_factory=set)
    """The items that an entry explicitly states to be parts. The other listed items are parts only by inference."""
    matched: set[IssueId] = field(default_factory=set)
    """The work that belongs to its entry only because its title matches the words, or a draft has paired the two."""
    placed: set[IssueId] = field(default_factory=set)
    """The work that a person has linked for a certain passage, so that it cannot be another task in other words."""
    mentioned: set[IssueId] = field(default_factory=set)
    """The existing items that the description names, including those that are hidden or unconfirmed."""
    naming: dict[IssueId, list[PlanEntry]] = field(default_factory=dict)
    """For each item in ``requires``, the entries that name it, as stored. They may name hidden and missing items."""


_EMPTY_LISTING = PlanEntryListing()


class Links(Protocol):
    """The part of ``Graph`` that this module needs."""

    state: State

    @property
    def sees(self) -> Callable[[RepoId], bool]: ...

    @property
    def masters(self) -> frozenset[IssueId]: ...

    def get_neighbours(self, item: IssueId) -> Neighbours: ...


def build_plan_entry_listing(plan: IssueId, graph: Links, *, as_master: bool = False) -> PlanEntryListing:
    """Read the entries of ``plan`` as they count for the viewer of ``graph``.

    With ``as_master``, read them as they will count once the plan is a master issue.
    """
    stored_entries = PLAN_ENTRIES.of(graph.state).get(plan)
    return (
        _EMPTY_LISTING
        if stored_entries is None
        else _PlanEntryListingBuilder(plan, stored_entries, graph).build(as_master=as_master)
    )


class _PlanEntryListingBuilder:
    """Builds the ``PlanEntryListing`` of one plan from its stored entries."""

    def __init__(self, plan: IssueId, stored_entries: PlanEntries, graph: Links) -> None:
        self._plan = plan
        self._stored_entries = stored_entries
        self._graph = graph
        self._neighbours = graph.get_neighbours(plan)
        self._listing = PlanEntryListing()
        statement = graph.state.statements.get(Origin(plan))
        stated_evidence = statement.evidence if statement else ()
        for evidence in stated_evidence:
            self._listing.mentioned.update((evidence.link.source, evidence.link.target))

    def build(self, *, as_master: bool) -> PlanEntryListing:
        unnamed_parts = self._find_parts_filed_for_or_matching_entries()
        filed_parts = {item for items in unnamed_parts.values() for item in items} - self._listing.matched
        self._add_work_of_passages(unnamed_parts)
        # The issues that a split has filed are for the plan's lines, so those count beside any other work.
        has_steps = any(entry.step for entry in self._stored_entries.entries)
        counts_steps = has_steps and bool(filed_parts or not self._tracks_work_in_separate_issues(unnamed_parts))
        for position, entry in enumerate(self._stored_entries.entries):
            if not entry.loose or as_master or self._plan in self._graph.masters:
                counted_entry = replace(entry, ticked=entry.finished) if entry.step and counts_steps else entry
                self._add_entry(position, counted_entry, unnamed_parts.get(position, []))
        return self._listing

    def _tracks_work_in_separate_issues(self, unnamed_parts: Mapping[int, list[IssueId]]) -> bool:
        """Return whether people track the plan's work in items that are not tied to its numbered steps.

        The steps may then describe the same work as those items.
        """
        state = self._graph.state
        paired_parts = {item for items in unnamed_parts.values() for item in items}
        paired_parts |= self._listing.placed
        if {*self._neighbours.parts, *self._neighbours.served_by} - paired_parts:
            return True
        # A pull request that is only listed is often history.
        listed_items = (
            item
            for entry in self._stored_entries.entries
            for item in entry.items
            if self._is_listed_item_work_of_plan(item, entry)
        )
        other_items = filter(None, map(state.items.get, set(listed_items) - paired_parts))
        return any(item.kind is ItemKind.ISSUE for item in other_items)

    def _add_entry(self, position: int, entry: PlanEntry, unnamed_parts: list[IssueId]) -> None:
        """Add ``entry`` to the listing as a piece of work or as a goal, keeping only the items that count for
        the viewer.
        """
        listing = self._listing
        named_items = self._neighbours.named
        items = [item for item in entry.items if self._is_listed_item_work_of_plan(item, entry)]
        dependencies = {item: named_items[item] for item in entry.requires if item in named_items and item not in items}
        for item in filter(named_items.__contains__, items):
            listing.requires.setdefault(item, {}).update(dependencies)
            for dependency in dependencies:
                listing.required_by.setdefault(dependency, []).append(item)
            listing.naming.setdefault(item, []).append(entry)
            if not entry.is_inferred:
                listing.stated.add(item)
        counted_entry = replace(
            entry,
            items=tuple(dict.fromkeys((*items, *unnamed_parts))),
            requires=tuple(dependencies),
            unresolved=entry.unresolved or not all(map(self._is_known_to_viewer, entry.items)),
        )
        listing.items_at[position] = counted_entry.items
        if counted_entry.items or counted_entry.ticked is not None or counted_entry.unresolved:
            listing.entries.append(counted_entry)
        elif not (entry.items or entry.finished) and self._neighbours.parts.keys().isdisjoint(entry.cites):
            listing.goals.append(counted_entry)

    def _is_known_to_viewer(self, item: IssueId) -> bool:
        """Return whether the viewer can tell that ``item`` exists. A hidden item and a missing one look the same."""
        exists = item in self._listing.mentioned or item in self._graph.state.items
        return exists and self._graph.sees(item.repo)

    def _find_parts_filed_for_or_matching_entries(self) -> defaultdict[int, list[IssueId]]:
        """Return the parts that belong to an entry without being named in it, by the position of the entry.

        These are the parts that a split filed for the entry, or whose title matches the entry's words.
        """
        state = self._graph.state
        filed_lines = FILED_LINES.of(state).get(self._plan)
        matches = MATCHED_PARTS.of(state).get(self._plan, ())
        parts_by_position = defaultdict[int, list[IssueId]](list)
        if not filed_lines and not matches:
            return parts_by_position
        entries = self._stored_entries.entries
        positions = {entry.start: position for position, entry in enumerate(entries)}
        current_lines = filed_lines.lines if filed_lines and filed_lines.text == self._stored_entries.text else ()
        for line in current_lines:
            if line.item and line.item in self._neighbours.parts and line.start in positions:
                parts_by_position[positions[line.start]].append(line.item)
        filed_parts = {item for items in parts_by_position.values() for item in items}
        for position, part in matches:
            is_entry_free = (
                position not in parts_by_position and position < len(entries) and not entries[position].items
            )
            if is_entry_free and part in self._neighbours.parts and part not in filed_parts:
                parts_by_position[position].append(part)
                self._listing.matched.add(part)
        return parts_by_position

    def _add_work_of_passages(self, parts_by_position: defaultdict[int, list[IssueId]]) -> None:
        """Add to ``parts_by_position`` the work that people have linked for entries, as far as it still is work."""
        state = self._graph.state
        entries = self._stored_entries.entries
        for row in PASSAGE_WORK.of(state).get(self._plan, ()):
            is_linked = row.item in self._neighbours.parts or row.item in self._neighbours.served_by
            if not is_linked or row.passage.text != self._stored_entries.text:
                continue
            self._listing.placed.add(row.item)
            position = find_entry_position(entries, row.passage.start, row.passage.end)
            if position is None or entries[position].items:
                continue
            parts = parts_by_position[position]
            is_given_up = is_dropped(row.item, state) and not self._graph.get_neighbours(row.item).originals
            if row.is_partial or is_given_up:
                # A similar title must not settle what a person knows to be open.
                if row.item in parts and row.item in self._listing.matched:
                    parts.remove(row.item)
            elif row.item not in parts:
                parts.append(row.item)
                if row.draft:
                    self._listing.matched.add(row.item)

    def _is_listed_item_work_of_plan(self, item: IssueId, entry: PlanEntry) -> bool:
        """Return whether ``item``, which ``entry`` lists, is work of the plan. A list may also name the
        parent or siblings.
        """
        neighbours = self._neighbours
        if item in neighbours.parts or item in neighbours.served_by:
            return True
        if item not in neighbours.named or item in neighbours.parents:
            return False
        if entry.is_inferred and item in neighbours.needed_by:
            return False  # As a part it would not wait for the plan.
        if entry.is_inferred and entry.citing and item in neighbours.needs:
            return False  # As a part it would not block the other parts.
        entries_of_item = PLAN_ENTRIES.of(self._graph.state).get(item) if item in neighbours.named_by else None
        is_mutual = entries_of_item is not None and any(self._plan in entry.items for entry in entries_of_item.entries)
        return not is_mutual or self._plan in self._graph.masters
