"""Cycles: items that depend on one another, or are parts of one another, in a cycle. ecos reports them and never
breaks them.

Pure. A cycle is a path of confirmed links of one relation that ends where it began.
"""

from bisect import bisect_left
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from bot.record.link import Link
from bot.state.model import State
from bot.vocabulary import IssueId, Relation, RepoId

RELATIONS = (Relation.DEPENDS_ON, Relation.PART_OF)
"""The relations that make no sense in a cycle."""

_BEFORE_ALL = IssueId(RepoId(0), 0)
Path = tuple[IssueId, ...]
Onward = Callable[[IssueId], Iterable[IssueId]]


def onward(state: State, relation: Relation) -> Onward:
    """A function that returns the items to which an item has a confirmed ``relation``."""

    def steps(item: IssueId) -> Iterator[IssueId]:
        links = state.links_of.get(item, ())
        # the links are sorted, and an item may be the target of far more links than it is the source of
        for link in islice(links, bisect_left(links, Link(item, relation, _BEFORE_ALL)), None):
            if (link.source, link.relation) != (item, relation):
                return
            if state.links[link].confirmed:
                yield link.target

    return steps


def closes_cycle(link: Link, steps: Onward) -> bool:
    """Whether ``steps`` lead from the target of ``link`` back to its source."""
    return cycle_through(link, steps) is not None


def cycle_through(link: Link, steps: Onward) -> Path | None:
    """The shortest cycle that ``link`` closes, from its source on."""
    back = _back(link.target, link.source, steps)
    return None if back is None else (link.source, *back)


def all_cycles(state: State) -> Iterator[tuple[Relation, Path]]:
    """The cycles of each relation, as paths that end where they began."""
    for relation in RELATIONS:
        starts = {link.source for link in state.links if link.relation is relation}
        for path in find_cycles(starts, onward(state, relation)):
            yield relation, path


def find_cycles(starts: Iterable[IssueId], steps: Onward) -> Iterator[Path]:
    """The cycles within reach of ``starts``: for each item that is in no earlier one, the shortest through it."""
    edges = _knots(_reached(starts, steps))
    seen: set[IssueId] = set()
    for item in sorted(edges):
        if item in seen:
            continue
        for path in _first(item, edges):
            seen.update(path)
            yield path


def _first(item: IssueId, edges: dict[IssueId, tuple[IssueId, ...]]) -> Iterator[Path]:
    found = [
        back
        for target in edges[item]
        if (back := _back(target, item, lambda one: edges.get(one, ()))) is not None
    ]
    if found:
        yield (item, *min(found, key=lambda path: (len(path), path)))


def _reached(starts: Iterable[IssueId], steps: Onward) -> dict[IssueId, tuple[IssueId, ...]]:
    edges: dict[IssueId, tuple[IssueId, ...]] = {}
    ahead = list(starts)
    while ahead:
        item = ahead.pop()
        if item not in edges:
            edges[item] = tuple(sorted(set(steps(item))))
            ahead += edges[item]
    return edges


def _knots(edges: dict[IssueId, tuple[IssueId, ...]]) -> dict[IssueId, tuple[IssueId, ...]]:
    """``edges`` without the items that lead into no cycle."""
    behind: dict[IssueId, list[IssueId]] = {item: [] for item in edges}
    left = {item: len(targets) for item, targets in edges.items()}
    for item, targets in edges.items():
        for target in targets:
            behind[target].append(item)
    ends = [item for item, count in left.items() if not count]
    while ends:
        gone = ends.pop()
        del left[gone]
        for item in behind[gone]:
            left[item] -= 1
            if not left[item]:
                ends.append(item)
    return {
        item: tuple(one for one in targets if one in left)
        for item, targets in edges.items()
        if item in left
    }


def _back(start: IssueId, goal: IssueId, steps: Onward) -> Path | None:
    """The shortest path from ``start`` to ``goal``."""
    came: dict[IssueId, IssueId | None] = {start: None}
    ahead = deque([start])
    while ahead:
        item = ahead.popleft()
        if item == goal:
            return _way(item, came)
        for one in steps(item):
            if one not in came:
                came[one] = item
                ahead.append(one)
    return None


def _way(end: IssueId, came: dict[IssueId, IssueId | None]) -> Path:
    path = [end]
    while (before := came[path[-1]]) is not None:
        path.append(before)
    return tuple(reversed(path))


def components(
    starts: Iterable[IssueId], steps: Onward, low: dict[IssueId, int]
) -> Iterator[list[IssueId]]:
    """Tarjan's strongly connected components, in reverse topological order. ``low`` has the visited items."""
    done = 2**62
    for start in starts:
        if start in low:
            continue
        low[start] = 0
        stack = [start]
        path = [(start, 0, iter(steps(start)))]
        while path:
            item, place, onward = path[-1]
            for one in onward:
                if one not in low:
                    low[one] = len(stack)
                    path.append((one, len(stack), iter(steps(one))))
                    stack.append(one)
                    break
                low[item] = min(low[item], low[one])
            else:
                path.pop()
                if low[item] < place:
                    low[path[-1][0]] = min(low[path[-1][0]], low[item])
                    continue
                group = stack[place:]
                stack[place:] = []
                low.update(dict.fromkeys(group, done))
                yield group
