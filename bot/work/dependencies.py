"""Determines what each item waits for: stated dependencies, those of its parents, and those from a plan's order."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, ItemKind, Relation, RepoId
from bot.record.link import Link, Origin
from bot.record.text import Span
from bot.state.feature_tables.branches import contains_change_of
from bot.state.feature_tables.drops import list_dropped_bases
from bot.state.feature_tables.plans import OVERRULED_PREDECESSORS
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.model import State
from bot.work.endings import counts_as_open, get_end_reason, is_done, is_dropped, is_open, is_open_by_revert
from bot.work.graph import Graph, find_reachable, list_proofs_written_in_source_item
from bot.work.reasons import STATUS_BY_REASON, WorkStatus
from bot.work.references import (
    BlockerReference,
    are_unresolved_references_in_text_waived,
    read_possibly_unresolved_blocker_references,
)


class Dependency(Record):
    """The dependency of one item on another, with the link that is the evidence for it."""

    of: IssueId
    """The item that has the dependency, and so waits."""
    item: IssueId
    """The item that is waited for."""
    named: IssueId
    """The item that was actually named: ``item`` itself, or a duplicate of it."""
    link: Link
    """The link that holds the evidence for the dependency."""
    sequence: Span | None = None
    """The words of the plan, if the dependency follows only from the plan's order.

    Such a dependency keeps work from being ready, but does not block a pull request's dependency check.
    """

    @property
    def stating_plan(self) -> IssueId | None:
        """The plan whose entry states the dependency, if any."""
        ends = {self.link.source, self.link.target} - {self.named, self.of}
        return ends.pop() if ends else None


class DependencyGraph(Graph):
    """The graph of work, extended by how each item ended, and so by which items block which."""

    def __init__(self, state: State, sees: Callable[[RepoId], bool]) -> None:
        super().__init__(state, sees)
        self._dependencies: dict[IssueId, tuple[Dependency, ...]] = {}
        self._unmet_dependencies: dict[IssueId, tuple[Dependency, ...]] = {}
        self._references: dict[IssueId, tuple[BlockerReference, ...]] = {}
        self._ancestors_with_originals: dict[IssueId, Mapping[IssueId, IssueId]] = {}
        self._final_statuses: dict[IssueId, WorkStatus | None] = {}

    @property
    def items_read_so_far(self) -> Collection[IssueId]:
        """The items that were read for the queries so far, and on which their results therefore depend."""
        return self._neighbours.keys() | self._final_statuses

    def get_final_status(self, item: IssueId) -> WorkStatus | None:
        """Return ``DONE`` or ``DROPPED`` if ``item`` has ended according to :func:`get_end_reason`, and otherwise None.

        It reads no links, so it is faster than computing the full status.
        """
        if item not in self._final_statuses:
            end_reason = get_end_reason(item, self.state)
            self._final_statuses[item] = STATUS_BY_REASON[end_reason] if end_reason else None
        return self._final_statuses[item]

    def is_open(self, item: IssueId) -> bool:
        return is_open(item, self.state)

    def counts_as_open(self, item: IssueId) -> bool:
        return counts_as_open(item, self.state)

    def resolve_duplicate(self, item: IssueId) -> IssueId:
        """Return the original of ``item`` if it was closed as a duplicate, and otherwise ``item`` itself."""
        if self.get_final_status(item) is not WorkStatus.DROPPED:
            return item
        current = item
        seen = {item}
        while (originals := self.get_neighbours(current).originals) and is_dropped(current, self.state):
            current = min(originals)
            if current in seen:
                return item
            seen.add(current)
        return current

    def find_ancestors(self, item: IssueId) -> Mapping[IssueId, IssueId]:
        """Return the ancestors of ``item``, nearest first, each mapped to the child through which it is reached.

        Unlike in ``Graph``, the original of an ancestor that was closed as a duplicate counts as an ancestor
        too.
        """
        if (cached := self._ancestors_with_originals.get(item)) is not None:
            return cached
        ancestors = super().find_ancestors(item)
        queue = [*ancestors]
        for ancestor in queue:
            original = self.resolve_duplicate(ancestor)
            if original != item and original not in ancestors:
                original_and_ancestors = {original: ancestor, **super().find_ancestors(original)}
                new_ancestors = {
                    parent: child
                    for parent, child in original_and_ancestors.items()
                    if parent != item and parent not in ancestors
                }
                ancestors = {**ancestors, **new_ancestors}
                queue += new_ancestors
        self._ancestors_with_originals[item] = ancestors
        return ancestors

    def list_parts_inheriting_blockers(self, item: IssueId) -> list[IssueId]:
        """List the items that inherit blockers directly from ``item``: its parts, and the parts of its duplicates."""
        return [part for parent in self.list_item_and_duplicates(item) for part in self.find_parts(parent)]

    def find_direct_dependencies(self, item: IssueId) -> tuple[Dependency, ...]:
        """Return the direct dependencies of ``item``, whether or not they are done. A part never waits for
        its ancestors.
        """
        if (dependencies := self._dependencies.get(item)) is None:
            stated = self.build_dependencies_from_links(item, self.find_stated_dependencies(item))
            dependencies = self._dependencies[item] = (*stated, *self._infer_dependencies_from_plan_sequence(item))
        return dependencies

    def _infer_dependencies_from_plan_sequence(self, item: IssueId) -> Iterator[Dependency]:
        """Yield a dependency on each item that the order of a plan puts right before ``item``.

        A dropped item is skipped, and the items before it take its place.
        """
        candidates = sorted(self.find_predecessors_in_plan_sequence(item).items())
        if not candidates:
            return
        # An inference gives way to `/ecos unlink`, and to any statement about the two items.
        overruled = OVERRULED_PREDECESSORS.of(self.state).get(item, ())
        seen = {
            item,
            *overruled,
            *self.find_stated_dependencies(item),
            *self.find_stated_dependents(item),
            *self.find_ancestors(item),
        }
        for named, precedence in candidates:
            target = self.resolve_duplicate(named)
            if named in seen or target in seen:
                continue
            seen.update((named, target))
            if self.get_final_status(target) is WorkStatus.DROPPED:
                candidates += sorted(self.find_predecessors_in_plan_sequence(named).items())
            else:
                yield Dependency(item, target, named, precedence.link, precedence.words)

    def find_possible_dependents(self, item: IssueId) -> set[IssueId]:
        """Return the items that may have ``item`` among their direct dependencies."""

        def find_next_items(earlier: IssueId) -> Iterable[IssueId]:
            should_continue = earlier == item or self.get_final_status(earlier) is WorkStatus.DROPPED
            return self.find_successors_in_plan_sequence(earlier) if should_continue else ()

        return {*self.find_stated_dependents(item), *find_reachable(item, find_next_items)}

    def build_dependencies_from_links(
        self, item: IssueId, stated_links: Mapping[IssueId, Link]
    ) -> tuple[Dependency, ...]:
        """Turn the ``stated_links`` of ``item`` into dependencies, replacing each duplicate by its original.

        Left out are the item itself, the ancestors that it never waits for, and items for which an
        alternative is done.
        """
        if not stated_links:
            return ()
        exempt_ancestors = self._find_ancestors_never_waited_for(item)
        dependencies = dict[IssueId, Dependency]()
        required = (
            other for other in stated_links if not self._is_replaced_by_alternative(item, other, stated_links[other])
        )
        for named in sorted(required):
            target = self.resolve_duplicate(named)
            if target != item and target not in exempt_ancestors and (named == target or target not in dependencies):
                dependencies[target] = Dependency(item, target, named, stated_links[named])
        return tuple(dependencies.values())

    def _is_replaced_by_alternative(self, item: IssueId, named: IssueId, link: Link) -> bool:
        """Return whether ``item`` need not wait for ``named`` because an alternative to it is done.

        That is so if ``named`` is not done itself, but every text in which ``item`` needs it names an
        alternative that is done.
        """
        if link.relation is Relation.DEPENDS_ON and link.source == item:
            return self._has_done_alternative(link, item)
        for _, entry in self.find_plan_entries_naming_item(item):
            alternative_groups = (group for group in entry.alternatives if named in group)
            alternatives = (other for group in alternative_groups for other in group if self.sees(other.repo))
            if named in entry.requires and not any(map(self.is_item_or_its_original_done, alternatives)):
                return False
        direct_link = self.get_neighbours(item).needs.get(named)
        return (
            self._has_done_alternative(direct_link, item)
            if direct_link
            else not self.is_item_or_its_original_done(named)
        )

    def _has_done_alternative(self, link: Link, item: IssueId) -> bool:
        """Return whether the target of ``link`` is not done, but every text that states the link offers a
        done alternative.
        """
        record = self.state.links[link]
        if not any(proof.either for proof in record.proofs) or record.is_declared_or_native:
            return False
        done_alternatives = {
            (proof.origin, proof.either)
            for other in self.state.links_of[item]
            if other.relation is link.relation and other.source == item
            if self.sees(other.target.repo) and is_done(self.resolve_duplicate(other.target), self.state)
            for proof in self.state.links[other].active_proofs
            if proof.either
        }
        proofs = (*record.confirming_proofs, *list_proofs_written_in_source_item(link, self.state))
        has_alternative_everywhere = all((proof.origin, proof.either) in done_alternatives for proof in proofs)
        return has_alternative_everywhere and not is_done(self.resolve_duplicate(link.target), self.state)

    def _find_ancestors_never_waited_for(self, item: IssueId) -> Collection[IssueId]:
        """Return the ancestors that ``item`` never waits for, even if a dependency on them is stated.

        For a pull request, these are all its ancestors, inferred ones too, but only if its own description
        confirms a "Part of" link. Otherwise it has none, since a comment could then make its check pass.

        For an issue, an ancestor that is only inferred from a plan entry is left out, and so cancels no
        dependency. If that ancestor was closed as a duplicate, its original is still included.
        """
        snapshot = self.state.items.get(item)
        origin = Origin(item)
        if snapshot is not None and snapshot.kind is ItemKind.PULL_REQUEST:
            parent_records = (self.state.links[link] for link in self.get_neighbours(item).parents.values())
            return (
                self.find_ancestors(item)
                if any(record.is_confirmed_by_text(origin) for record in parent_records)
                else ()
            )
        inferred = super().find_ancestors(item).keys() - {*find_reachable(item, self.find_stated_parents)}
        return self.find_ancestors(item).keys() - inferred

    def find_blockers(self, item: IssueId) -> tuple[Dependency, ...]:
        """Return the unmet dependencies of ``item`` if it is open. A closed item has no blockers."""
        return self.find_unmet_dependencies(item) if self.is_open(item) else ()

    def is_blocked(self, item: IssueId) -> bool:
        """Return whether ``item`` has a blocker, or an unresolved reference to one. The item may be on hold as well."""
        return bool(self.find_blockers(item) or self.list_unresolved_blocker_references(item))

    def list_unresolved_blocker_references(self, item: IssueId) -> list[BlockerReference]:
        """List the references to blockers of ``item`` that this viewer cannot resolve to an item.

        Waived references are left out, and an item that is not open has none.
        """
        if not self.is_open(item):
            return []
        return [
            reference
            for reference in self.find_possibly_unresolved_blocker_references(item)
            if reference.is_unresolved(self.sees)
            and not are_unresolved_references_in_text_waived(item, reference.origin, self.state)
        ]

    def find_possibly_unresolved_blocker_references(self, item: IssueId) -> Iterator[BlockerReference]:
        """Yield the references to blockers of ``item`` and of its open ancestors that some viewer cannot resolve."""
        ancestors = filter(self.is_open, self.find_ancestors(item)) if self.is_linked(item) else ()
        for dependent in (item, *ancestors):
            if dependent not in self._references:
                self._references[dependent] = tuple(
                    read_possibly_unresolved_blocker_references(dependent, self, self.is_item_or_its_original_done)
                )
            yield from self._references[dependent]

    def is_item_or_its_original_done(self, item: IssueId) -> bool:
        """Return whether ``item`` is done or, if it was closed as a duplicate, whether its original is done."""
        return is_done(self.resolve_duplicate(item), self.state)

    def find_unmet_dependencies(self, item: IssueId) -> tuple[Dependency, ...]:
        """Return the dependencies of ``item`` and of its open ancestors that are neither done nor waived."""
        if (unmet := self._unmet_dependencies.get(item)) is None:
            dependencies = self.list_distinct_dependencies(item)
            unmet = self._unmet_dependencies[item] = tuple(
                dependency for dependency in dependencies if self.is_blocked_by(item, dependency)
            )
        return unmet

    def find_own_and_inherited_dependencies(self, item: IssueId) -> Iterator[Dependency]:
        """Yield the direct dependencies of ``item``, and then those that it inherits from its open ancestors.

        An ancestor's dependency on its own work blocks none of the ancestor's parts.
        """
        yield from self.find_direct_dependencies(item)
        ancestors = self.find_ancestors(item)
        for ancestor in filter(self.is_open, ancestors):
            for dependency in self.find_direct_dependencies(ancestor):
                is_inside_ancestor = ancestor in self.find_ancestors(
                    dependency.item
                ) or ancestor in self.find_containing_items(dependency.item)
                if not is_inside_ancestor and dependency.item not in ancestors:
                    yield dependency

    def list_distinct_dependencies(self, item: IssueId) -> Sequence[Dependency]:
        """List the own and inherited dependencies of ``item``, with only one for each item that it waits for.

        A stated dependency is preferred to one that follows from the order of a plan.
        """
        first_by_target: dict[IssueId, Dependency] = {}
        stated_first = sorted(self.find_own_and_inherited_dependencies(item), key=lambda path: bool(path.sequence))
        for dependency in stated_first:
            first_by_target.setdefault(dependency.item, dependency)
        return [*first_by_target.values()]

    def is_blocked_by(self, item: IssueId, dependency: Dependency) -> bool:
        """Return whether ``dependency`` still blocks ``item``, because it is neither waived nor met."""
        waiver = WAIVERS.of(self.state).get(item)
        if waiver is not None:
            since = self.state.links[dependency.link].began_at
            if any(waiver.covers_dependency(target, since) for target in (dependency.item, dependency.named)):
                return False
        return not self.is_dependency_met(item, dependency)

    def is_dependency_met(self, item: IssueId, dependency: Dependency) -> bool:
        """Return whether the dependency is done or, if ``item`` is a pull request, merged into its head or
        base branch. Work that was built on a dropped item goes on without it.
        """
        if dependency.item in list_dropped_bases(item, self.state):
            return True
        return is_done(dependency.item, self.state) or contains_change_of(item, dependency.item, self.state)

    def list_item_and_duplicates(self, item: IssueId) -> Collection[IssueId]:
        """Return ``item`` together with the closed duplicates that resolve to it."""
        if not self.get_neighbours(item).duplicates:
            return (item,)
        duplicates = find_reachable(item, lambda current: self.get_neighbours(current).duplicates)
        return (item, *(duplicate for duplicate in duplicates if self.resolve_duplicate(duplicate) == item))

    def list_items_blocked_by(self, item: IssueId) -> list[IssueId]:
        """List the open items that ``item`` blocks, including the parts that inherit the blocker from them."""
        candidates = {
            other for alias in self.list_item_and_duplicates(item) for other in self.find_possible_dependents(alias)
        }
        for candidate in [*candidates]:
            candidates.update(find_reachable(candidate, self.list_parts_inheriting_blockers))
        return sorted(
            candidate
            for candidate in candidates
            if any(blocker.item == item for blocker in self.find_blockers(candidate))
        )

    def find_open_child_work_items(self, item: IssueId) -> tuple[IssueId, ...]:
        """Return the open items in the direct work of ``item``, except those that wait for it and are not its parts.

        Master issues that only coordinate each other do not count as each other's work. Reverted work is open,
        except for a pull request that implements ``item``: the issue itself then says what is left to do.
        """
        if not (work_items := self.find_child_work_items(item)):
            return ()
        parts = self.find_parts(item)
        dependents = self.find_stated_dependents(item)
        peers = self.masters if item in self.masters else ()
        own_work = (
            work_item
            for work_item in work_items
            if work_item in parts or not (work_item in dependents or work_item in peers)
        )
        solutions = self.get_neighbours(item).implemented_by
        return tuple(
            work_item
            for work_item in sorted({*map(self.resolve_duplicate, own_work)} - {item})
            if self.is_open(work_item) or (work_item not in solutions and is_open_by_revert(work_item, self.state))
        )

    def list_open_containing_items(self, item: IssueId) -> list[IssueId]:
        """List the open items whose open work includes the open ``item``. This is the inverse of
        :meth:`find_open_child_work_items`.
        """
        containing_items = set[IssueId]()
        for alias in self.list_item_and_duplicates(item):
            parents = self.find_parents(alias)
            dependencies = self.find_stated_dependencies(alias)
            peers = self.masters if alias in self.masters else ()
            candidates = filter(self.is_open, self.find_containing_items(alias))
            containing_items.update(
                candidate
                for candidate in candidates
                if candidate in parents or not (candidate in dependencies or candidate in peers)
            )
        return sorted(containing_items - {item})

    def find_dropped_ancestors(self, item: IssueId) -> tuple[IssueId, ...]:
        """Return the dropped ancestors of ``item``, or nothing if it also belongs to a plan that is still wanted."""

        def is_given_up(candidate: IssueId) -> bool:
            return is_dropped(self.resolve_duplicate(candidate), self.state)

        dropped = tuple(filter(is_given_up, self.find_ancestors(item)))
        if not dropped:
            return ()
        wanted_ancestors = find_reachable(
            item, lambda part: (parent for parent in self.find_parents(part) if not is_given_up(parent))
        )
        return () if any(not self.find_parents(ancestor) for ancestor in wanted_ancestors) else dropped
