"""Runs gossip on the event loop, and carries its messages over ``Peers`` as msgpack."""

import asyncio
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from random import Random

import msgspec
import structlog

from bot.consensus.gossip.messages import Message, Stream
from bot.consensus.gossip.node import Node
from bot.consensus.gossip.port import ITEM_LIMIT, Standing, Streams
from bot.consensus.gossip.repair import Pieces
from bot.errors import Outage
from bot.messaging.peers import MemberIdentity, Peers

TOPIC = "gossip"
TICK = 0.1
"""Seconds until a new connection is noticed."""
_SETTLING = (0.01, 0.02, 0.04, 0.08, 0.15, 0.2)
"""Seconds that ``settle`` waits after each of its attempts."""
_QUIET = 60.0
"""A problem is logged again if it did not occur for this many seconds."""
encode = msgspec.msgpack.Encoder().encode
decode: Callable[[bytes], Message] = msgspec.msgpack.Decoder(Message).decode
_log = structlog.get_logger()


class Gossip:
    """``members``: the names in the roster. ``seed`` must differ for each member and each start of its process."""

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
        self._notified = notified
        dice = partial(Random(seed).getrandbits, 60)  # noqa: S311 - no secret
        self._node = Node(peers.me.name, Pieces(streams, self._failed), dice)
        self._extended: dict[Stream, None] = {}
        self._heard = asyncio.Event()
        self._problems: dict[tuple[str, str], float] = {}
        self._running = False

    async def run(self) -> None:
        """Until it is cancelled. Only meanwhile are streams read and extended."""
        self._peers.register_message_handler(TOPIC, self._hear)
        self._running = True
        try:
            while True:
                with self._step() as node:
                    node.tick()
                await asyncio.sleep(TICK)
        finally:
            self._running = False

    def spread(self, topic: str, origin: str) -> None:
        """This member extended its own stream. The updates of one turn of the loop travel together."""
        if not self._extended:
            asyncio.get_running_loop().call_soon(self._push)
        self._extended[topic, origin] = None

    def announce(self, presence: bytes) -> None:
        """Replace this member's presence. One above ``ITEM_LIMIT`` is logged and dropped."""
        if self._fits("presence", presence):
            with self._step() as node:
                node.announce(presence)

    def notify(self, body: bytes) -> None:
        """Each other process gets it at most once, and never after a later one. The limit is that of ``announce``."""
        if self._fits("notification", body):
            with self._step() as node:
                node.notify(body)

    def presence(self) -> Mapping[str, bytes]:
        """Of the other members that have announced one and are not dead."""
        with self._step() as node:
            return node.presence()

    def standings(self, topic: str) -> list[Standing]:
        with self._step() as node:
            return node.standings(topic)

    async def settle(self, topic: str) -> None:
        """Return when all live members have what this one has now, and it has theirs; at the latest after 0.5 s."""
        had = dict(self._streams.lengths().get(topic, {}))
        unsettled = partial(self._node.unsettled, topic, had, self._node.ticket)
        for seconds in _SETTLING:
            with self._step() as node:
                node.exchange(unsettled())
            with suppress(TimeoutError):
                async with asyncio.timeout(seconds):
                    while unsettled():
                        self._heard.clear()
                        await self._heard.wait()
                    return

    @contextmanager
    def _step(self) -> Iterator[Node]:
        node = self._node
        routes = {one.name: one.replica for one in self._peers.connected}
        node.observe(round(asyncio.get_running_loop().time() * 1_000), self._members(), routes)
        yield node
        outbox, node.outbox = node.outbox, []
        for names, message in outbox:
            body = encode(message)
            for name in filter(routes.__contains__, names):
                self._peers.send_message(routes[name], TOPIC, body)
        while node.notifications:
            self._notified(node.notifications.pop(0))

    def _push(self) -> None:
        extended, self._extended = self._extended, {}
        if self._running:
            with self._step() as node:
                for stream in extended:
                    node.spread(stream)

    def _hear(self, sender: MemberIdentity, body: bytes) -> None:
        if not self._running:
            return
        try:
            message = decode(body)
        except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
            self._warn("cannot read a member's gossip; check its version", sender.name, error)
            return
        with self._step() as node:
            node.receive(sender.name, message)
        self._heard.set()

    def _fits(self, what: str, body: bytes) -> bool:
        if len(body) > ITEM_LIMIT:
            size = f"{len(body)} bytes; the limit is {ITEM_LIMIT}"
            self._warn(f"a {what} is too large for gossip", self._peers.me.name, size)
        return len(body) <= ITEM_LIMIT

    def _failed(self, verb: str, error: Outage) -> None:
        self._warn(f"gossip cannot {verb} updates, and keeps trying", self._peers.me.name, error)

    def _warn(self, problem: str, member: str, error: object) -> None:
        now = asyncio.get_running_loop().time()
        if now >= self._problems.get((problem, member), now):
            _log.warning(problem, member=member, error=str(error))
        self._problems[problem, member] = now + _QUIET
