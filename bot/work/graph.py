"""Which items are parts, work and dependencies of which, by confirmed links and by the entries of plans."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import Any, NamedTuple

from bot.frozen import dataclass, replace
from bot.record.fact import PlanEntry
from bot.record.link import Link, Origin
from bot.state.feature_tables.plans import ENTRIES, SERVED
from bot.state.model import Proof, State
from bot.state.repo_settings import masters
from bot.vocabulary import IssueId, ItemKind, Relation, RepoId, TextId
from bot.work.pulls import has_pull_as_parent, may_be_parent, ties_pull_to_issue

Ends = Mapping[IssueId, Link]
"""Items, each with the link that leads to it."""
NONE: Ends = {}

_ROLES = {
    Relation.PART_OF: ("parents", "parts"),
    Relation.IMPLEMENTS: ("serves", "served_by"),
    Relation.COORDINATES: ("served_by", "serves"),
    Relation.DEPENDS_ON: ("needs", "needed_by"),
    Relation.DUPLICATES: ("originals", "duplicates"),
    Relation.CLOSES: ("closes", "closed_by"),
}
"""For each relation that matters to work, the field of :class:`Near` at its source, and that at its target."""


class Near(NamedTuple):
    """The other ends of one item's confirmed links. ``served_by``: its work besides parts.

    ``named``: the items that its description names, and ``named_by`` the reverse; only for descriptions with entries.
    ``unconfirmed``: links that only their source states, written by somebody without triage rights.
    """

    parents: Ends = NONE
    parts: Ends = NONE
    serves: Ends = NONE
    served_by: Ends = NONE
    needs: Ends = NONE
    needed_by: Ends = NONE
    originals: Ends = NONE
    duplicates: Ends = NONE
    closes: Ends = NONE
    closed_by: Ends = NONE
    implements: Ends = NONE
    """At a pull request: the issues that it implements, whether that is stated or inferred."""
    implemented_by: Ends = NONE
    named: Ends = NONE
    named_by: Ends = NONE
    unconfirmed: Sequence[Link] = ()


_UNLINKED = Near()


@dataclass(frozen=True, slots=True)
class _Listed:
    """The entries of one plan. ``requires``: for each item in them, the dependencies that they state."""

    entries: tuple[PlanEntry, ...]
    requires: Mapping[IssueId, Ends]
    required_by: Mapping[IssueId, Sequence[IssueId]]


_NO_ENTRIES = _Listed((), {}, {})


class Graph:
    """The graph for a viewer who ``sees`` some repositories; others have no effect. Items are read lazily, once."""

    def __init__(self, state: State, sees: Callable[[RepoId], bool]) -> None:
        self.state, self.sees = state, sees
        self._entries = ENTRIES.of(state)
        self._near: dict[IssueId, Near] = {}
        self._listed: dict[IssueId, _Listed] = {}
        self._ancestors: dict[IssueId, Mapping[IssueId, IssueId]] = {}
        self.progresses: dict[IssueId, Any] = {}
        """The cache of :func:`bot.work.plan.progress`."""

    def reuse(self, earlier: "Graph", changed: Iterable[IssueId]) -> None:
        """Take over the cache of ``earlier``, a graph for the same viewer, except for the ``changed`` items."""
        near = self._near = earlier._near  # noqa: SLF001 of the same class
        earlier._near = {}  # noqa: SLF001 a copy would cost more than reading the few that it still needs
        for item in changed:
            near.pop(item, None)
            for link in self.state.links_of.get(item, ()) if item in self._entries else ():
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

    def entries(self, plan: IssueId) -> tuple[PlanEntry, ...]:
        """The entries of ``plan`` that count. They name only visible items whose mention is confirmed, and the
        parts that a split filed for them.
        """
        return self._list(plan).entries

    def parts(self, item: IssueId) -> Ends:
        near, listed = self.near(item), self._list(item).requires
        return {one: near.named[one] for one in listed} | {**near.parts} if listed else near.parts

    def parents(self, item: IssueId) -> Ends:
        near = self.near(item)
        if not near.named_by:
            return near.parents
        named = near.named_by.items()
        return {one: link for one, link in named if item in self._list(one).requires} | {
            **near.parents
        }

    def work_of(self, item: IssueId) -> Ends:
        """The parts of ``item``, the items that implement it, and the items that it coordinates."""
        parts, others = self.parts(item), self.near(item).served_by
        return {**others, **parts} if others else parts

    def wholes(self, item: IssueId) -> Ends:
        """The inverse of :meth:`work_of`."""
        parents, others = self.parents(item), self.near(item).serves
        return {**others, **parents} if others else parents

    def ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """The ancestors of ``item``, nearest first, each with the child through which it is reached."""
        if (known := self._ancestors.get(item)) is None:
            found: dict[IssueId, IssueId] = {}
            for part in (queue := [item]):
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
            if more := self._list(plan).requires.get(item):
                links = self.state.links
                found = {**more} | {
                    one: link
                    for one, link in found.items()
                    if one not in more or not links[link].is_alternative
                }
        return found

    def with_needs(self) -> set[IssueId]:
        """The items that may have :meth:`needs`. It reads all links."""
        found = {one.source for one in self.state.links if one.relation is Relation.DEPENDS_ON}
        for known in self._entries.values():
            found.update(item for entry in known.entries if entry.requires for item in entry.items)
        return {one for one in found if self.sees(one.repo)}

    def needed_by(self, item: IssueId) -> Collection[IssueId]:
        near = self.near(item)
        listed = (self._list(plan).required_by.get(item, ()) for plan in near.named_by)
        return {*near.needed_by}.union(*listed) if near.named_by else near.needed_by

    def _read(self, item: IssueId, links: Iterable[Link]) -> Near:
        records, entries, sees = self.state.links, self._entries, self.sees
        found, unconfirmed = defaultdict[str, dict[IssueId, Link]](dict), list[Link]()
        lists = item in entries
        for link in links:
            outward = link.source == item
            other = link.target if outward else link.source
            roles, listing = _ROLES.get(link.relation), other in entries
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

    def _list(self, plan: IssueId) -> _Listed:
        if (known := self._listed.get(plan)) is None:
            known = self._listed[plan] = self._read_list(plan)
        return known

    def _read_list(self, plan: IssueId) -> _Listed:
        near, known = self.near(plan), self._entries.get(plan)
        if known is None:
            return _NO_ENTRIES
        entries: list[PlanEntry] = []
        requires, required_by = dict[IssueId, dict[IssueId, Link]](), defaultdict(list)
        filed = self._filed(plan, known.text)
        for entry in known.entries:
            if entry.loose and plan not in self.masters:
                continue
            items = tuple(one for one in entry.items if self._may_be_part(one, plan))
            needed = {one: near.named[one] for one in entry.requires if one in near.named}
            needed = {one: link for one, link in needed.items() if one not in items}
            for item in filter(near.named.__contains__, items):
                requires.setdefault(item, {}).update(needed)
                for one in needed:
                    required_by[one].append(item)
            if entry.start in filed:
                items = tuple(dict.fromkeys((*items, *filed[entry.start])))
            if items or entry.ticked is not None:
                entries.append(replace(entry, items=items, requires=tuple(needed)))
        return _Listed(tuple(entries), requires, required_by)

    def _filed(self, plan: IssueId, text: TextId) -> Mapping[int, Sequence[IssueId]]:
        """The parts of ``plan`` that a split filed, by the start of their entry in ``text``."""
        served, found = SERVED.of(self.state).get(plan), defaultdict[int, list[IssueId]](list)
        for line in served.lines if served and served.text == text else ():
            if line.item and line.item in self.near(plan).parts:
                found[line.start].append(line.item)
        return found

    def _may_be_part(self, item: IssueId, plan: IssueId) -> bool:
        """Whether a listed ``item`` is work of ``plan``: a list may also name the parent, or siblings."""
        near = self.near(plan)
        if item in near.parts or item in near.served_by:
            return True
        if item not in near.named or item in near.parents:
            return False
        theirs = self._entries.get(item) if item in near.named_by else None
        mutual = theirs is not None and any(plan in one.items for one in theirs.entries)
        return not mutual or plan in self.masters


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


def reached(start: IssueId, onward: Callable[[IssueId], Iterable[IssueId]]) -> Iterator[IssueId]:
    """The items reachable from ``start``, breadth first, without ``start``."""
    found, queue = {start}, [start]
    for item in queue:
        for one in onward(item):
            if one not in found:
                found.add(one)
                queue.append(one)
                yield one
