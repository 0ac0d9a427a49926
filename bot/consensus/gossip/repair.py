"""Pulls what is missing, in pieces that fit into a message.

One pull at a time from each member, and each stream from only one.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from typing import NamedTuple

from bot.consensus.gossip.messages import ROOM, Piece, Pull, Row, Stream, Version, weight
from bot.consensus.gossip.other import ROUND, Other
from bot.consensus.gossip.port import Streams
from bot.errors import Outage

_HEADER = 5
"""Bytes that the encoding adds to an update, at most."""


class Pieces:
    """``failed`` is told of each outage, with what was tried."""

    def __init__(self, streams: Streams, failed: Callable[[str, Outage], None]) -> None:
        self.lengths = streams.lengths
        self._streams = streams
        self._failed = failed

    def length(self, stream: Stream) -> int:
        return self.lengths().get(stream[0], {}).get(stream[1], 0)

    def lacks(self, stream: Stream, length: int) -> bool:
        return stream[0] in self.lengths() and self.length(stream) < length

    def read(self, rows: Iterable[Row]) -> list[Piece]:
        """What follows after ``rows``, as far as it fits."""
        pieces: list[Piece] = []
        room = ROOM
        for stream, start in rows:
            room -= weight(stream)
            if room <= 0 or start >= self.length(stream):
                continue
            try:
                found = self._streams.read(*stream, start, room)
            except Outage as error:
                self._failed("read", error)
                continue
            updates = []
            for update in found:
                room -= len(update) + _HEADER
                if room < 0:
                    break
                updates.append(update)
            pieces.append(Piece(stream, start, updates, self.length(stream)))
        return pieces

    def add(self, piece: Piece) -> bool:
        """Returns whether the stream grew."""
        known = self.length(piece.stream) - piece.start
        if known < 0 or not self.lacks(piece.stream, piece.start + len(piece.updates)):
            return False
        try:
            self._streams.extend(*piece.stream, piece.updates[known:])
        except Outage as error:
            self._failed("store", error)
            return False
        return True


Dice = Callable[[], int]
"""Returns 60 random bits."""


class _Open(NamedTuple):
    pull: Pull
    until: int


class Repair:
    def __init__(self, pieces: Pieces, dice: Dice) -> None:
        self._pieces = pieces
        self._dice = dice
        self._open: dict[str, _Open] = {}

    def expire(self, links: Collection[str], now: int) -> None:
        self._open = {
            name: one for name, one in self._open.items() if name in links and now < one.until
        }

    def answered(self, name: str, ticket: int) -> None:
        if name in self._open and self._open[name].pull.ticket == ticket:
            del self._open[name]

    def pull(self, other: Other, own: Version, now: int) -> Pull | None:
        versions = own, other.copy.version
        if other.name in self._open or (other.compared == versions and not other.offered):
            return None
        missing = dict.fromkeys(self._missing(other))
        other.offered, other.compared = {}, None if missing else versions
        taken = {stream for one in self._open.values() for stream, _ in one.pull.rows}
        free = [stream for stream in missing if stream not in taken]
        if not free:
            return None
        # A random start, so that a stream that cannot be stored does not block the rest.
        first = self._dice() % len(free)
        rows: list[Row] = []
        room = ROOM // 4
        for stream in free[first:] + free[:first]:
            rows.append((stream, self._pieces.length(stream)))
            if (room := room - weight(stream)) < 0:
                break
        pull = Pull(self._dice(), rows)
        self._open[other.name] = _Open(pull, now + 2 * ROUND)
        return pull

    def _missing(self, other: Other) -> Iterator[Stream]:
        yield from (one for one, length in other.offered.items() if self._pieces.lacks(one, length))
        for topic, own in self._pieces.lengths().items():
            theirs = other.copy.topics.get(topic, own)
            if theirs != own:
                yield from ((topic, one) for one in theirs if theirs[one] > own.get(one, 0))
