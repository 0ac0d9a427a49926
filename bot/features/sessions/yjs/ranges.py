"""A set of Yjs ids, kept as ranges."""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Iterator
from itertools import pairwise

from bot.features.sessions.yjs.update import Id, Range


class Ranges:
    """For each client a sorted list of edges: start, end, start, end and so on."""

    def __init__(self, ranges: Iterable[Range] = ()) -> None:
        self._edges: dict[int, list[int]] = {}
        for one in ranges:
            self.add(*one)

    def __contains__(self, one: Id) -> bool:
        return bisect_right(self._edges.get(one[0], ()), one[1]) % 2 == 1

    def __iter__(self) -> Iterator[Range]:
        for client, edges in sorted(self._edges.items()):
            for start, end in zip(edges[::2], edges[1::2], strict=True):
                yield client, start, end

    def copy(self) -> "Ranges":
        other = Ranges()
        other._edges = {client: [*edges] for client, edges in self._edges.items()}
        return other

    def add(self, client: int, start: int, end: int) -> None:
        if start < end:
            edges = self._edges.setdefault(client, [])
            first = bisect_left(edges, start)
            last = bisect_right(edges, end)
            edges[first:last] = ([] if first % 2 else [start]) + ([] if last % 2 else [end])

    def split(self, client: int, start: int, end: int) -> Iterator[tuple[int, int, bool]]:
        """The parts of a range, each with whether it is in this set."""
        edges = self._edges.get(client, [])
        first = bisect_right(edges, start)
        last = bisect_left(edges, end)
        for nth, (begin, stop) in enumerate(pairwise((start, *edges[first:last], end)), first):
            if begin < stop:
                yield begin, stop, nth % 2 == 1

    def outside(self, ranges: Iterable[Range]) -> list[Range]:
        """The parts of ``ranges`` that are not in this set."""
        return [
            (one[0], start, end)
            for one in ranges
            for start, end, inside in self.split(*one)
            if not inside
        ]
