"""Runs the gossip protocol on the event loop, and carries its messages over ``Peers`` as msgpack."""

import asyncio
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from random import Random

import msgspec
import structlog

from bot.basics.errors import Outage
from bot.consensus.gossip.messages import Message, StreamId
from bot.consensus.gossip.node import GossipNode
from bot.consensus.gossip.port import MAX_GOSSIP_ITEM_BYTES, Standing, Streams
from bot.consensus.gossip.repair import PieceStore
from bot.messaging.peers import MemberIdentity, Peers

GOSSIP_TOPIC = "gossip"
TICK_SECONDS = 0.1
"""The time between two ticks of the protocol, and so until a new connection is noticed."""
_CONVERGENCE_WAIT_SECONDS = (0.01, 0.02, 0.04, 0.08, 0.15, 0.2)
"""How long ``wait_for_convergence`` waits after each of its attempts."""
_WARNING_SUPPRESSION_SECONDS = 60.0
"""A problem is logged again only if it has not occurred for this long."""
encode = msgspec.msgpack.Encoder().encode
decode: Callable[[bytes], Message] = msgspec.msgpack.Decoder(Message).decode
_log = structlog.get_logger()


class GossipDriver:
    """Drives this member's gossip node: it supplies time and messages, and sends what the node produces.

    ``members`` returns the names in the roster. ``seed`` must differ for each member and each start of its
    process.
    """

    def __init__(
        self,
        peers: Peers,
        streams: Streams,
        members: Callable[[], Collection[str]],
        notified: Callable[[bytes], None],
        seed: int,
    ) -> None:
        self._peers = peers
        self._streams = streams
        self._members = members
        self._on_notification = notified
        random_bits = partial(Random(seed).getrandbits, 60)  # noqa: S311 - no secret
        self._node = GossipNode(peers.me.name, PieceStore(streams, self._warn_of_stream_failure), random_bits)
        self._extended_streams: dict[StreamId, None] = {}
        self._message_received = asyncio.Event()
        self._suppressed_until: dict[tuple[str, str], float] = {}
        self._running = False

    async def run(self) -> None:
        """Run the protocol until cancelled. Streams are read and extended only while this runs."""
        self._peers.register_message_handler(GOSSIP_TOPIC, self._handle_message)
        self._running = True
        try:
            while True:
                with self._step_node() as node:
                    node.tick()
                await asyncio.sleep(TICK_SECONDS)
        finally:
            self._running = False

    def disseminate(self, topic: str, origin: str) -> None:
        """Push the new updates of a stream that this member has extended to the others.

        The updates of one turn of the event loop travel together.
        """
        if not self._extended_streams:
            asyncio.get_running_loop().call_soon(self._push_extended_streams)
        self._extended_streams[topic, origin] = None

    def announce_presence(self, presence: bytes) -> None:
        """Replace the presence data that this member shares with the others.

        Data that exceeds gossip's size limit for one item is logged and dropped.
        """
        if self._check_item_size("presence", presence):
            with self._step_node() as node:
                node.announce_presence(presence)

    def broadcast_notification(self, body: bytes) -> None:
        """Send ``body`` to all other processes. Each gets it at most once, and never after a later notification.

        The size limit is that of :meth:`announce_presence`.
        """
        if self._check_item_size("notification", body):
            with self._step_node() as node:
                node.broadcast_notification(body)

    def get_presences(self) -> Mapping[str, bytes]:
        """Return the presence data of the other members that have announced some and are not dead, by name."""
        with self._step_node() as node:
            return node.get_peer_presences()

    def list_standings(self, topic: str) -> list[Standing]:
        """Return each other member's health, and how far it is ahead of or behind this one in ``topic``."""
        with self._step_node() as node:
            return node.list_standings(topic)

    async def wait_for_convergence(self, topic: str) -> None:
        """Wait until all live members have the updates of ``topic`` that this one has now, and it has theirs.

        The wait ends after 0.5 s at the latest.
        """
        initial_lengths = dict(self._streams.lengths().get(topic, {}))
        list_unsettled = partial(self._node.list_unsynced_peers, topic, initial_lengths, self._node.ticket)
        for seconds in _CONVERGENCE_WAIT_SECONDS:
            with self._step_node() as node:
                node.sync_with_peers(list_unsettled())
            with suppress(TimeoutError):
                async with asyncio.timeout(seconds):
                    while list_unsettled():
                        self._message_received.clear()
                        await self._message_received.wait()
                    return

    @contextmanager
    def _step_node(self) -> Iterator[GossipNode]:
        """Give the node the time and the membership, yield it, and then send its messages and deliver its
        notifications.
        """
        node = self._node
        routes = {peer.name: peer.replica for peer in self._peers.connected}
        node.update_time_and_members(round(asyncio.get_running_loop().time() * 1_000), self._members(), routes)
        yield node
        outbox, node.outbox = node.outbox, []
        for names, message in outbox:
            body = encode(message)
            for name in filter(routes.__contains__, names):
                self._peers.send_message(routes[name], GOSSIP_TOPIC, body)
        while node.notifications:
            self._on_notification(node.notifications.pop(0))

    def _push_extended_streams(self) -> None:
        extended, self._extended_streams = self._extended_streams, {}
        if self._running:
            with self._step_node() as node:
                for stream in extended:
                    node.push_updates(stream)

    def _handle_message(self, sender: MemberIdentity, body: bytes) -> None:
        if not self._running:
            return
        try:
            message = decode(body)
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            self._warn_throttled("cannot read a member's gossip", sender.name, error)
            return
        with self._step_node() as node:
            node.receive(sender.name, message)
        self._message_received.set()

    def _check_item_size(self, item_kind: str, body: bytes) -> bool:
        """Return whether ``body`` is small enough for gossip, and log a warning if it is not."""
        if len(body) > MAX_GOSSIP_ITEM_BYTES:
            size = f"{len(body)} bytes; the limit is {MAX_GOSSIP_ITEM_BYTES}"
            self._warn_throttled(f"a {item_kind} is too large for gossip", self._peers.me.name, size)
        return len(body) <= MAX_GOSSIP_ITEM_BYTES

    def _warn_of_stream_failure(self, verb: str, error: Outage) -> None:
        self._warn_throttled(f"gossip cannot {verb} updates, and keeps trying", self._peers.me.name, error)

    def _warn_throttled(self, problem: str, member: str, error: object) -> None:
        """Log ``problem``, unless it has occurred for ``member`` within the last minute."""
        now = asyncio.get_running_loop().time()
        if now >= self._suppressed_until.get((problem, member), now):
            _log.warning(problem, member=member, error=str(error))
        self._suppressed_until[problem, member] = now + _WARNING_SUPPRESSION_SECONDS
