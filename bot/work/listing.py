"""The entries of one description as they count for a viewer: which items each stands for, and what those wait for."""

from collections import defaultdict
from collections.abc import Callable, Mapping
from typing import Protocol

from bot.frozen import dataclass, field, replace
from bot.record.fact import PlanEntry
from bot.record.link import Link, Origin
from bot.state.feature_tables.plans import ENTRIES, MATCHED, SERVED, Entries
from bot.state.model import State
from bot.vocabulary import IssueId, ItemKind, RepoId
from bot.work.near import Near


@dataclass(slots=True)
class Listing:
    entries: list[PlanEntry] = field(default_factory=list)
    """The pieces of work: each has an item or a box, or is unresolved."""
    goals: list[PlanEntry] = field(default_factory=list)
    """The plain entries that have no work."""
    items_at: dict[int, tuple[IssueId, ...]] = field(default_factory=dict)
    """The items of each entry, by its position among all entries of the description."""
    requires: dict[IssueId, dict[IssueId, Link]] = field(default_factory=dict)
    """For each item that the entries stand for by name, the dependencies that they state."""
    required_by: dict[IssueId, list[IssueId]] = field(default_factory=dict)
    stated: set[IssueId] = field(default_factory=set)
    """The items whose entry is a statement. The others are parts only by inference."""
    matched: set[IssueId] = field(default_factory=set)
    """The parts that belong to their entry only because they have its words."""
    mentioned: set[IssueId] = field(default_factory=set)
    """The items that the description names and that exist, also those that are hidden or unconfirmed."""
    naming: dict[IssueId, list[PlanEntry]] = field(default_factory=dict)
    """For each item in ``requires``, its entries as they are stored: they may name hidden and missing items."""


_EMPTY = Listing()


class Links(Protocol):
    """What this file needs of ``Graph``."""

    state: State

    @property
    def sees(self) -> Callable[[RepoId], bool]: ...

    @property
    def masters(self) -> frozenset[IssueId]: ...

    def near(self, item: IssueId) -> Near: ...


def read_listing(plan: IssueId, graph: Links, *, as_master: bool = False) -> Listing:
    """Read the entries of ``plan``. ``as_master``: as they will count once it is a master issue."""
    known = ENTRIES.of(graph.state).get(plan)
    return _EMPTY if known is None else _Reader(plan, known, graph).read(as_master=as_master)


class _Reader:
    def __init__(self, plan: IssueId, known: Entries, graph: Links) -> None:
        self._plan = plan
        self._known = known
        self._graph = graph
        self._near = graph.near(plan)
        self._listing = Listing()
        statement = graph.state.statements.get(Origin(plan))
        stated_evidence = statement.evidence if statement else ()
        for evidence in stated_evidence:
            self._listing.mentioned.update((evidence.link.source, evidence.link.target))

    def read(self, *, as_master: bool) -> Listing:
        added = self._find_unnamed_parts()
        has_steps = any(entry.step for entry in self._known.entries)
        counts_steps = has_steps and not self._has_own_issues(added)
        for position, entry in enumerate(self._known.entries):
            if not entry.loose or as_master or self._plan in self._graph.masters:
                counted = (
                    replace(entry, ticked=entry.finished) if entry.step and counts_steps else entry
                )
                self._add_entry(position, counted, added.get(position, []))
        return self._listing

    def _has_own_issues(self, added: Mapping[int, list[IssueId]]) -> bool:
        """Whether people track the work by items that are no steps. The steps may then describe the same work."""
        state = self._graph.state
        paired = {item for items in added.values() for item in items}
        if paired - self._listing.matched:  # A split has filed issues for the plan's lines.
            return False
        if {*self._near.parts, *self._near.served_by} - paired:
            return True
        # A pull request that is only listed is often history.
        listed = (
            item
            for entry in self._known.entries
            for item in entry.items
            if self._may_be_part(item, entry)
        )
        others = filter(None, map(state.items.get, set(listed) - paired))
        return any(item.kind is ItemKind.ISSUE for item in others)

    def _add_entry(self, position: int, entry: PlanEntry, unnamed: list[IssueId]) -> None:
        listing = self._listing
        named = self._near.named
        items = [item for item in entry.items if self._may_be_part(item, entry)]
        needed = {
            item: named[item] for item in entry.requires if item in named and item not in items
        }
        for item in filter(named.__contains__, items):
            listing.requires.setdefault(item, {}).update(needed)
            for dependency in needed:
                listing.required_by.setdefault(dependency, []).append(item)
            listing.naming.setdefault(item, []).append(entry)
            if not entry.is_inferred:
                listing.stated.add(item)
        counted = replace(
            entry,
            items=tuple(dict.fromkeys((*items, *unnamed))),
            requires=tuple(needed),
            unresolved=entry.unresolved or not all(map(self._is_found, entry.items)),
        )
        listing.items_at[position] = counted.items
        if counted.items or counted.ticked is not None or counted.unresolved:
            listing.entries.append(counted)
        elif not (entry.items or entry.finished) and self._near.parts.keys().isdisjoint(
            entry.cites
        ):
            listing.goals.append(counted)

    def _is_found(self, item: IssueId) -> bool:
        """Whether the viewer can tell that ``item`` exists. A hidden item and a missing one look the same."""
        exists = item in self._listing.mentioned or item in self._graph.state.items
        return exists and self._graph.sees(item.repo)

    def _find_unnamed_parts(self) -> Mapping[int, list[IssueId]]:
        """Find, by position, the parts that a split filed for an entry or that have its words as their title."""
        state = self._graph.state
        served = SERVED.of(state).get(self._plan)
        matches = MATCHED.of(state).get(self._plan, ())
        found = defaultdict[int, list[IssueId]](list)
        if not served and not matches:
            return found
        entries = self._known.entries
        positions = {entry.start: position for position, entry in enumerate(entries)}
        current_lines = served.lines if served and served.text == self._known.text else ()
        for line in current_lines:
            if line.item and line.item in self._near.parts and line.start in positions:
                found[positions[line.start]].append(line.item)
        filed = {item for items in found.values() for item in items}
        for position, part in matches:
            is_free = (
                position not in found and position < len(entries) and not entries[position].items
            )
            if is_free and part in self._near.parts and part not in filed:
                found[position].append(part)
                self._listing.matched.add(part)
        return found

    def _may_be_part(self, item: IssueId, entry: PlanEntry) -> bool:
        """Whether a listed ``item`` is work of the plan: a list may also name the parent, or siblings."""
        near = self._near
        if item in near.parts or item in near.served_by:
            return True
        if item not in near.named or item in near.parents:
            return False
        if entry.is_inferred and item in near.needed_by:
            return False  # As a part it would not wait for the plan.
        if entry.is_inferred and entry.citing and item in near.needs:
            return False  # As a part it would not hold up the other parts.
        theirs = ENTRIES.of(self._graph.state).get(item) if item in near.named_by else None
        is_mutual = theirs is not None and any(
            self._plan in entry.items for entry in theirs.entries
        )
        return not is_mutual or self._plan in self._graph.masters
