"""Finds items that depend on one another, or are parts of one another, in a cycle.

ecos reports cycles and never breaks them. A cycle is a path of confirmed links of one relation that ends
where it began. The module is pure.
"""

from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.record.link import Link
from bot.state.model import State

ACYCLIC_RELATIONS = (Relation.DEPENDS_ON, Relation.PART_OF)
"""The relations in which a cycle is a mistake."""

_SMALLEST_ITEM_ID = IssueId(RepoId(0), 0)
ItemPath = tuple[IssueId, ...]
SuccessorFunction = Callable[[IssueId], Iterable[IssueId]]
"""A function that returns the items to which the edges of a graph lead from a given item."""


def make_successor_function(state: State, relation: Relation) -> SuccessorFunction:
    """Return a function that gives the items to which an item has a confirmed link of ``relation``."""

    def find_successors(item: IssueId) -> Iterator[IssueId]:
        links = state.links_of.get(item, ())
        # the links are sorted, and an item may be the target of far more links than it is the source of
        for link in islice(links, bisect_left(links, Link(item, relation, _SMALLEST_ITEM_ID)), None):
            if (link.source, link.relation) != (item, relation):
                return
            if state.links[link].is_confirmed:
                yield link.target

    return find_successors


def closes_cycle(link: Link, get_successors: SuccessorFunction) -> bool:
    """Return whether ``link`` completes a cycle, because a path leads from its target back to its source."""
    return find_cycle_through_link(link, get_successors) is not None


def find_cycle_through_link(link: Link, get_successors: SuccessorFunction) -> ItemPath | None:
    """Return the shortest cycle that ``link`` completes, beginning at its source, or None if there is none."""
    path_back = _find_shortest_path(link.target, link.source, get_successors)
    return None if path_back is None else (link.source, *path_back)


def find_all_cycles(state: State) -> Iterator[tuple[Relation, ItemPath]]:
    """Yield the cycles of dependencies and of parts, each as its relation and a path that ends where it began."""
    for relation in ACYCLIC_RELATIONS:
        starts = {link.source for link in state.links if link.relation is relation}
        for path in find_cycles(starts, make_successor_function(state, relation)):
            yield relation, path


def find_cycles(starts: Iterable[IssueId], get_successors: SuccessorFunction) -> Iterator[ItemPath]:
    """Yield the cycles that can be reached from ``starts``.

    For each item that is in no cycle yielded earlier, the shortest cycle through that item is yielded.
    """
    edges = _prune_dead_ends(_collect_reachable_edges(starts, get_successors))
    seen: set[IssueId] = set()
    for item in sorted(edges):
        if item in seen:
            continue
        for path in _find_shortest_cycle(item, edges):
            seen.update(path)
            yield path


def _find_shortest_cycle(item: IssueId, edges: dict[IssueId, tuple[IssueId, ...]]) -> Iterator[ItemPath]:
    """Yield the shortest cycle through ``item``, or nothing if the item is in no cycle."""
    paths_back = [
        path_back
        for target in edges[item]
        if (path_back := _find_shortest_path(target, item, lambda current: edges.get(current, ()))) is not None
    ]
    if paths_back:
        yield (item, *min(paths_back, key=lambda path: (len(path), path)))


def _collect_reachable_edges(
    starts: Iterable[IssueId], get_successors: SuccessorFunction
) -> dict[IssueId, tuple[IssueId, ...]]:
    """Map each item that can be reached from ``starts`` to its sorted successors."""
    edges: dict[IssueId, tuple[IssueId, ...]] = {}
    to_visit = list(starts)
    while to_visit:
        item = to_visit.pop()
        if item not in edges:
            edges[item] = tuple(sorted(set(get_successors(item))))
            to_visit += edges[item]
    return edges


def _prune_dead_ends(edges: dict[IssueId, tuple[IssueId, ...]]) -> dict[IssueId, tuple[IssueId, ...]]:
    """Return ``edges`` without the items that lead into no cycle."""
    predecessors: dict[IssueId, list[IssueId]] = {item: [] for item in edges}
    remaining_edge_counts = {item: len(targets) for item, targets in edges.items()}
    for item, targets in edges.items():
        for target in targets:
            predecessors[target].append(item)
    dead_ends = [item for item, count in remaining_edge_counts.items() if not count]
    while dead_ends:
        dead_end = dead_ends.pop()
        del remaining_edge_counts[dead_end]
        for item in predecessors[dead_end]:
            remaining_edge_counts[item] -= 1
            if not remaining_edge_counts[item]:
                dead_ends.append(item)
    return {
        item: tuple(successor for successor in targets if successor in remaining_edge_counts)
        for item, targets in edges.items()
        if item in remaining_edge_counts
    }


def _find_shortest_path(start: IssueId, goal: IssueId, get_successors: SuccessorFunction) -> ItemPath | None:
    """Return the shortest path from ``start`` to ``goal``, or None if there is none."""
    came_from: dict[IssueId, IssueId | None] = {start: None}
    queue = deque([start])
    while queue:
        item = queue.popleft()
        if item == goal:
            return _reconstruct_path(item, came_from)
        for successor in get_successors(item):
            if successor not in came_from:
                came_from[successor] = item
                queue.append(successor)
    return None


def _reconstruct_path(end: IssueId, came_from: dict[IssueId, IssueId | None]) -> ItemPath:
    """Return the path from the start of a search to ``end``, by following ``came_from`` backwards."""
    path = [end]
    while (previous := came_from[path[-1]]) is not None:
        path.append(previous)
    return tuple(reversed(path))


def find_strongly_connected_components(
    starts: Iterable[IssueId], get_successors: SuccessorFunction, low_links: dict[IssueId, int]
) -> Iterator[list[IssueId]]:
    """Yield the strongly connected components in reverse topological order, using Tarjan's algorithm.

    ``low_links`` holds the items that were visited already, and is updated in place.
    """
    finished_marker = 2**62
    for start in starts:
        if start in low_links:
            continue
        low_links[start] = 0
        stack = [start]
        path = [(start, 0, iter(get_successors(start)))]
        while path:
            item, stack_position, successors = path[-1]
            for successor in successors:
                if successor not in low_links:
                    low_links[successor] = len(stack)
                    path.append((successor, len(stack), iter(get_successors(successor))))
                    stack.append(successor)
                    break
                low_links[item] = min(low_links[item], low_links[successor])
            else:
                path.pop()
                if low_links[item] < stack_position:
                    low_links[path[-1][0]] = min(low_links[path[-1][0]], low_links[item])
                    continue
                component = stack[stack_position:]
                stack[stack_position:] = []
                low_links.update(dict.fromkeys(component, finished_marker))
                yield component
