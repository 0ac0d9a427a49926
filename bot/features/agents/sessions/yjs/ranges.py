"""A set of Yjs ids, kept as ranges."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator
from itertools import pairwise

from bot.features.agents.sessions.yjs.update import IdRange, YjsId


class IdRangeSet:
    """A set of Yjs ids, stored for each client as a sorted list of edges: start, end, start, end and so on."""

    def __init__(self, ranges: Iterable[IdRange] = ()) -> None:
        self._edges: dict[int, list[int]] = {}
        for id_range in ranges:
            self.add(*id_range)

    def __contains__(self, yjs_id: YjsId) -> bool:
        return bisect_right(self._edges.get(yjs_id[0], ()), yjs_id[1]) % 2 == 1

    def __iter__(self) -> Iterator[IdRange]:
        for client, edges in sorted(self._edges.items()):
            for start, end in zip(edges[::2], edges[1::2], strict=True):
                yield client, start, end

    def copy(self) -> IdRangeSet:
        other = IdRangeSet()
        other._edges = {client: [*edges] for client, edges in self._edges.items()}
        return other

    def add(self, client: int, start: int, end: int) -> None:
        if start < end:
            edges = self._edges.setdefault(client, [])
            first = bisect_left(edges, start)
            last = bisect_right(edges, end)
            edges[first:last] = ([] if first % 2 else [start]) + ([] if last % 2 else [end])

    def split_by_membership(self, client: int, start: int, end: int) -> Iterator[tuple[int, int, bool]]:
        """Split a client's range at the edges of this set, and yield each part with whether it is in the set."""
        edges = self._edges.get(client, [])
        first = bisect_right(edges, start)
        last = bisect_left(edges, end)
        for edge_index, (begin, stop) in enumerate(pairwise((start, *edges[first:last], end)), first):
            if begin < stop:
                yield begin, stop, edge_index % 2 == 1

    def subtract_from(self, ranges: Iterable[IdRange]) -> list[IdRange]:
        """Return the parts of ``ranges`` that are not in this set."""
        return [
            (id_range[0], start, end)
            for id_range in ranges
            for start, end, inside in self.split_by_membership(*id_range)
            if not inside
        ]
