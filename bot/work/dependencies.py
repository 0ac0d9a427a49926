"""What each item waits for: by statements, through its parents, and by the order of a plan."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from bot.frozen import dataclass
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state.feature_tables.branches import has_change_of
from bot.state.feature_tables.plans import OVERRULED
from bot.state.feature_tables.waivers import WAIVED
from bot.state.model import State
from bot.vocabulary import IssueId, ItemKind, ItemState, Relation, RepoId
from bot.work.endings import ending, is_done, is_dropped
from bot.work.graph import Graph, own_proofs, reached
from bot.work.reasons import STATUS_OF, Status
from bot.work.references import (
    BlockerReference,
    is_text_waived,
    read_references,
)


@dataclass(frozen=True, slots=True)
class Dependency:
    """``of`` depends on ``item``, or on its duplicate ``named``. ``link`` has the evidence for that."""

    of: IssueId
    item: IssueId
    named: IssueId
    link: Link
    order: Span | None = None
    """The words of the plan, if only its order says so. That keeps work from being ready, and holds no gate."""

    @property
    def listed_in(self) -> IssueId | None:
        """The plan whose entry states the dependency, if any."""
        ends = {self.link.source, self.link.target} - {self.named, self.of}
        return ends.pop() if ends else None


class DependencyGraph(Graph):
    """The graph together with how its items ended, and so with their blockers."""

    def __init__(self, state: State, sees: Callable[[RepoId], bool]) -> None:
        super().__init__(state, sees)
        self._dependencies: dict[IssueId, tuple[Dependency, ...]] = {}
        self._unmet: dict[IssueId, tuple[Dependency, ...]] = {}
        self._references: dict[IssueId, tuple[BlockerReference, ...]] = {}
        self._ends: dict[IssueId, Status | None] = {}

    @property
    def consulted(self) -> Collection[IssueId]:
        """The items that the answers so far depend on."""
        return self._near.keys() | self._ends

    def end(self, item: IssueId) -> Status | None:
        """Done or dropped, if ``item`` has an :func:`ending`. It reads no links, so it is faster than the status."""
        if item not in self._ends:
            why = ending(item, self.state)
            self._ends[item] = STATUS_OF[why] if why else None
        return self._ends[item]

    def is_open(self, item: IssueId) -> bool:
        known = self.state.items.get(item)
        return known is not None and known.state is ItemState.OPEN

    def original(self, item: IssueId) -> IssueId:
        """The original of an item that was closed as a duplicate; for any other item, the item itself."""
        if self.end(item) is not Status.DROPPED:
            return item
        at = item
        seen = {item}
        while (originals := self.near(at).originals) and is_dropped(at, self.state):
            at = min(originals)
            if at in seen:
                return item
            seen.add(at)
        return at

    def ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """As in the graph, and above an ancestor that was closed as a duplicate also its original."""
        found = super().ancestors(item)
        queue = [*found]
        for whole in queue:
            original = self.original(whole)
            if original != item and original not in found:
                above = {original: whole, **super().ancestors(original)}
                new = {up: below for up, below in above.items() if up != item and up not in found}
                found = {**found, **new}
                queue += new
        return found

    def heirs(self, item: IssueId) -> list[IssueId]:
        """The items that inherit blockers directly from ``item``: its parts, and those of its duplicates."""
        return [part for whole in self.stood_for(item) for part in self.parts(whole)]

    def dependencies(self, item: IssueId) -> tuple[Dependency, ...]:
        """The direct dependencies of ``item``, done or not. A part never waits for its ancestors."""
        if (known := self._dependencies.get(item)) is None:
            stated = self._resolved(item, self.needs(item))
            known = self._dependencies[item] = (*stated, *self._infer_dependencies(item))
        return known

    def _infer_dependencies(self, item: IssueId) -> Iterator[Dependency]:
        """Yield what the order of a plan puts before ``item``. A dropped item is skipped, for those before it."""
        ahead = sorted(self.predecessors(item).items())
        if not ahead:
            return
        # An inference gives way to `/ecos unlink`, and to any statement about the two items.
        overruled = OVERRULED.of(self.state).get(item, ())
        seen = {item, *overruled, *self.needs(item), *self.needed_by(item), *self.ancestors(item)}
        for named, precedence in ahead:
            target = self.original(named)
            if named in seen or target in seen:
                continue
            seen.update((named, target))
            if self.end(target) is Status.DROPPED:
                ahead += sorted(self.predecessors(named).items())
            else:
                yield Dependency(item, target, named, precedence.link, precedence.words)

    def followers(self, item: IssueId) -> set[IssueId]:
        """The items that may have ``item`` among their direct :meth:`dependencies`."""

        def find_next(earlier: IssueId) -> Iterable[IssueId]:
            passes_on = earlier == item or self.end(earlier) is Status.DROPPED
            return self.successors(earlier) if passes_on else ()

        return {*self.needed_by(item), *reached(item, find_next)}

    def _resolved(self, item: IssueId, needs: Mapping[IssueId, Link]) -> tuple[Dependency, ...]:
        if not needs:
            return ()
        wholes = self._exempt(item)
        found = dict[IssueId, Dependency]()
        required = (other for other in needs if not self._is_spared(item, other, needs[other]))
        for named in sorted(required):
            target = self.original(named)
            if target != item and target not in wholes and (named == target or target not in found):
                found[target] = Dependency(item, target, named, needs[named])
        return tuple(found.values())

    def _is_spared(self, item: IssueId, named: IssueId, link: Link) -> bool:
        """Whether ``named`` is not done, but each text in which ``item`` needs it names an alternative that is."""
        if link.relation is Relation.DEPENDS_ON and link.source == item:
            return self._has_done_alternative(link, item)
        for _, entry in self.entries_for(item):
            choices = (group for group in entry.alternatives if named in group)
            others = (other for group in choices for other in group if self.sees(other.repo))
            if named in entry.requires and not any(map(self._counts_as_done, others)):
                return False
        own = self.near(item).needs.get(named)
        return self._has_done_alternative(own, item) if own else not self._counts_as_done(named)

    def _has_done_alternative(self, link: Link, item: IssueId) -> bool:
        record = self.state.links[link]
        if not any(one.either for one in record.proofs) or record.by_deed:
            return False
        done = {
            (proof.origin, proof.either)
            for other in self.state.links_of[item]
            if other.relation is link.relation and other.source == item
            if self.sees(other.target.repo) and is_done(self.original(other.target), self.state)
            for proof in self.state.links[other].live
            if proof.either
        }
        proofs = (*record.weighty, *own_proofs(link, self.state))
        needless = all((one.origin, one.either) in done for one in proofs)
        return needless and not is_done(self.original(link.target), self.state)

    def _exempt(self, item: IssueId) -> Collection[IssueId]:
        """The ancestors that ``item`` never waits for.

        A pull request has none unless its own description says "Part of". Otherwise a comment could make its check
        pass. An ancestor that is only inferred cancels no dependency."""
        known = self.state.items.get(item)
        origin = Origin(item)
        if known is not None and known.kind is ItemKind.PULL_REQUEST:
            links = (self.state.links[one] for one in self.near(item).parents.values())
            return self.ancestors(item) if any(one.confirmed_at(origin) for one in links) else ()
        inferred = super().ancestors(item).keys() - {*reached(item, self.stated_parents)}
        return self.ancestors(item).keys() - inferred

    def blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """The :meth:`unmet` dependencies of an open item; none for a closed one."""
        return self.unmet(item) if self.is_open(item) else ()

    def is_blocked(self, item: IssueId) -> bool:
        """Whether ``item`` has a blocker, resolved or not. It may be on hold as well."""
        return bool(self.blockers(item) or self.unresolved(item))

    def unresolved(self, item: IssueId) -> list[BlockerReference]:
        """The :meth:`references` of an open item that this viewer cannot resolve, unless they are waived."""
        if not self.is_open(item):
            return []
        return [
            reference
            for reference in self.references(item)
            if reference.is_unresolved(self.sees)
            and not is_text_waived(item, reference.origin, self.state)
        ]

    def references(self, item: IssueId) -> Iterator[BlockerReference]:
        """The references to blockers of ``item`` and of its open ancestors that some viewer cannot resolve."""
        ancestors = filter(self.is_open, self.ancestors(item)) if self.is_linked(item) else ()
        for holder in (item, *ancestors):
            if holder not in self._references:
                self._references[holder] = tuple(
                    read_references(holder, self, self._counts_as_done)
                )
            yield from self._references[holder]

    def _counts_as_done(self, item: IssueId) -> bool:
        return is_done(self.original(item), self.state)

    def unmet(self, item: IssueId) -> tuple[Dependency, ...]:
        """The dependencies of ``item`` and of its open ancestors that are neither done nor waived."""
        if (known := self._unmet.get(item)) is None:
            needed = self._inherited(item)
            known = self._unmet[item] = tuple(one for one in needed if self.holds_up(item, one))
        return known

    def paths_to_dependencies(self, item: IssueId) -> Iterator[Dependency]:
        """The dependencies of ``item``, then of its ancestors. An ancestor's own work blocks none of its parts."""
        yield from self.dependencies(item)
        wholes = self.ancestors(item)
        for whole in filter(self.is_open, wholes):
            for needed in self.dependencies(whole):
                inside = whole in self.ancestors(needed.item) or whole in self.wholes(needed.item)
                if not inside and needed.item not in wholes:
                    yield needed

    def _inherited(self, item: IssueId) -> Sequence[Dependency]:
        first: dict[IssueId, Dependency] = {}
        stated_first = sorted(self.paths_to_dependencies(item), key=lambda path: bool(path.order))
        for needed in stated_first:
            first.setdefault(needed.item, needed)
        return [*first.values()]

    def holds_up(self, item: IssueId, dependency: Dependency) -> bool:
        waiver = WAIVED.of(self.state).get(item)
        if waiver is not None:
            since = self.state.links[dependency.link].since
            if any(waiver.covers(one, since) for one in (dependency.item, dependency.named)):
                return False
        return not self.is_met(item, dependency)

    def is_met(self, item: IssueId, dependency: Dependency) -> bool:
        """Whether the dependency is done or, for a pull request, already merged into its head or base branch."""
        return is_done(dependency.item, self.state) or has_change_of(
            item, dependency.item, self.state
        )

    def stood_for(self, item: IssueId) -> Collection[IssueId]:
        """``item`` and the duplicates that it stands for."""
        if not self.near(item).duplicates:
            return (item,)
        duplicates = reached(item, lambda one: self.near(one).duplicates)
        return (item, *(one for one in duplicates if self.original(one) == item))

    def dependents(self, item: IssueId) -> list[IssueId]:
        """The open items that ``item`` blocks, with the parts that it blocks through them."""
        waiting = {other for one in self.stood_for(item) for other in self.followers(one)}
        for one in [*waiting]:
            waiting.update(reached(one, self.heirs))
        return sorted(one for one in waiting if any(by.item == item for by in self.blockers(one)))
