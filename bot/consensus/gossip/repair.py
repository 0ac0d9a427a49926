"""Pulls missing updates from other members, in pieces that fit into a message.

At most one pull is open with each member, and each stream is pulled from only one member at a time.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from typing import NamedTuple

from bot.basics.errors import Outage
from bot.consensus.gossip.messages import (
    MAX_CONTENT_BYTES,
    LengthsVersion,
    Piece,
    Pull,
    StreamId,
    StreamLength,
    estimate_row_bytes,
)
from bot.consensus.gossip.peer_state import HEARTBEAT_INTERVAL_MS, PeerState
from bot.consensus.gossip.port import Streams

_UPDATE_OVERHEAD_BYTES = 5
"""The most bytes that the encoding adds to an update."""


class PieceStore:
    """Reads and stores the updates of streams in pieces that fit into a message.

    ``on_outage`` is called for each outage of the streams, with the name of the operation that was tried.
    """

    def __init__(self, streams: Streams, on_outage: Callable[[str, Outage], None]) -> None:
        self.lengths = streams.lengths
        self._streams = streams
        self._on_outage = on_outage

    def get_length(self, stream: StreamId) -> int:
        return self.lengths().get(stream[0], {}).get(stream[1], 0)

    def is_missing_updates(self, stream: StreamId, length: int) -> bool:
        """Return whether the topic of ``stream`` is wanted here, and the stream is shorter than ``length``."""
        return stream[0] in self.lengths() and self.get_length(stream) < length

    def read(self, rows: Iterable[StreamLength]) -> list[Piece]:
        """Return the updates that follow the lengths in ``rows``, as many as fit into a message."""
        pieces: list[Piece] = []
        bytes_left = MAX_CONTENT_BYTES
        for stream, start in rows:
            bytes_left -= estimate_row_bytes(stream)
            if bytes_left <= 0 or start >= self.get_length(stream):
                continue
            try:
                stored_updates = self._streams.read(*stream, start, bytes_left)
            except Outage as error:
                self._on_outage("read", error)
                continue
            updates = []
            for update in stored_updates:
                bytes_left -= len(update) + _UPDATE_OVERHEAD_BYTES
                if bytes_left < 0:
                    break
                updates.append(update)
            pieces.append(Piece(stream, start, updates, self.get_length(stream)))
        return pieces

    def add(self, piece: Piece) -> bool:
        """Store the updates of ``piece`` that continue its stream, and return whether the stream grew."""
        overlap = self.get_length(piece.stream) - piece.start
        if overlap < 0 or not self.is_missing_updates(piece.stream, piece.start + len(piece.updates)):
            return False
        try:
            self._streams.extend(*piece.stream, piece.updates[overlap:])
        except Outage as error:
            self._on_outage("store", error)
            return False
        return True


RandomBits = Callable[[], int]
"""A function that returns 60 random bits."""


class _OpenPull(NamedTuple):
    """A pull that waits for its answer."""

    pull: Pull
    until: int
    """The time at which the pull is given up."""


class PullTracker:
    """Decides which streams to pull from which member, and tracks the pulls that wait for an answer."""

    def __init__(self, piece_store: PieceStore, random_bits: RandomBits) -> None:
        self._piece_store = piece_store
        self._random_bits = random_bits
        self._open_pulls: dict[str, _OpenPull] = {}

    def expire_pulls(self, connected_names: Collection[str], now: int) -> None:
        """Forget the pulls that have timed out, or whose member is no longer connected."""
        self._open_pulls = {
            name: open_pull
            for name, open_pull in self._open_pulls.items()
            if name in connected_names and now < open_pull.until
        }

    def mark_answered(self, name: str, ticket: int) -> None:
        if name in self._open_pulls and self._open_pulls[name].pull.ticket == ticket:
            del self._open_pulls[name]

    def start_pull(self, peer: PeerState, own_version: LengthsVersion, now: int) -> Pull | None:
        """Return a request for the updates that only ``peer`` has, or None if nothing should be pulled from it now."""
        versions = own_version, peer.lengths.version
        if peer.name in self._open_pulls or (peer.synced_versions == versions and not peer.offered_lengths):
            return None
        missing = dict.fromkeys(self._iter_missing_streams(peer))
        peer.offered_lengths, peer.synced_versions = {}, None if missing else versions
        being_pulled = {stream for open_pull in self._open_pulls.values() for stream, _ in open_pull.pull.rows}
        available = [stream for stream in missing if stream not in being_pulled]
        if not available:
            return None
        # A random start, so that a stream that cannot be stored does not block the rest.
        first = self._random_bits() % len(available)
        rows: list[StreamLength] = []
        bytes_left = MAX_CONTENT_BYTES // 4
        for stream in available[first:] + available[:first]:
            rows.append((stream, self._piece_store.get_length(stream)))
            if (bytes_left := bytes_left - estimate_row_bytes(stream)) < 0:
                break
        pull = Pull(self._random_bits(), rows)
        self._open_pulls[peer.name] = _OpenPull(pull, now + 2 * HEARTBEAT_INTERVAL_MS)
        return pull

    def _iter_missing_streams(self, peer: PeerState) -> Iterator[StreamId]:
        yield from (
            stream
            for stream, length in peer.offered_lengths.items()
            if self._piece_store.is_missing_updates(stream, length)
        )
        for topic, own_lengths in self._piece_store.lengths().items():
            peer_lengths = peer.lengths.topics.get(topic, own_lengths)
            if peer_lengths != own_lengths:
                yield from (
                    (topic, origin) for origin in peer_lengths if peer_lengths[origin] > own_lengths.get(origin, 0)
                )
