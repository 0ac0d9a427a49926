"""Replicas of one group on etcd, in one process, and a relay that loses requests or answers."""

import asyncio
from base64 import b64encode
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from dataclasses import replace
from itertools import count

from bot.cluster.etcd.election import EtcdTimeouts
from bot.cluster.etcd.engine import EtcdEngine
from bot.cluster.etcd.founding import upload_log
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway
from bot.cluster.etcd.keys import Stored, build_transaction
from bot.config.group import EtcdAddress
from bot.log.history import History
from bot.log.memory import MemoryHistory
from bot.record.codec import list_erased_texts
from bot.record.entry import Proposal
from bot.record.text import Text
from bot.vocabulary import Instant, ReplicaId

LONG_TIMEOUTS = EtcdTimeouts(lease=3600, timeout=3600, fresh=3600, abandoned=3600)


def memory() -> MemoryHistory:
    return MemoryHistory(("received",), list_erased_texts)


def said(key: str, *texts: Text) -> list[Proposal]:
    return [Proposal("received", key, b"", texts)]


def keys_in(history: History) -> list[str]:
    return [one.entry.key for one in history.read() if one.entry.kind == "received"]


async def until(done: Callable[[], object]) -> None:
    while not done():  # noqa: ASYNC110 - any condition, not an event
        await asyncio.sleep(0.005)


class Relay:
    """Between a replica and one node. Requests that contain ``blocked`` are lost. The answer to the next one that
    contains ``unanswered`` is lost. ``answering`` is called with each request that is answered.
    """

    def __init__(self, target: str) -> None:
        self.url = ""
        self.blocked: bytes | None = None
        self.unanswered: bytes | None = None
        self.answering: Callable[[bytes], object] = lambda _: None
        self.lost = 0
        self._port = int(target.rpartition(":")[2])
        self.open = 0

    async def serve(self, reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        self.open += 1
        answers, node = await asyncio.open_connection("127.0.0.1", self._port)
        asked = bytearray()

        def forward(data: bytes) -> bool:
            asked.extend(data)
            return self.blocked is None or self.blocked not in asked

        def back(_: bytes) -> bool:
            if self.unanswered and self.unanswered in asked:
                self.unanswered = None
                return False
            self.answering(bytes(asked))
            asked.clear()
            return True

        await asyncio.gather(self._pipe(reader, node, forward), self._pipe(answers, client, back))
        self.open -= 1

    async def _pipe(
        self, source: asyncio.StreamReader, to: asyncio.StreamWriter, lets: Callable[[bytes], bool]
    ) -> None:
        with suppress(ConnectionError):
            while data := await source.read(1 << 20):
                if not lets(data):
                    self.lost += 1
                    break
                to.write(data)
        to.transport.abort()


class EtcdGroup:
    def __init__(self, address: EtcdAddress, stack: AsyncExitStack) -> None:
        self.address = address
        self.now = Instant(7)
        self.gateway = EtcdGateway(address)
        self._stack = stack
        self._numbers = count(1)
        stack.push_async_callback(self.gateway.close)

    def start(
        self,
        history: History | None = None,
        pace: EtcdTimeouts = LONG_TIMEOUTS,
        relay: Relay | None = None,
    ) -> EtcdEngine:
        history = history or memory()
        address = replace(self.address, endpoints=(relay.url,)) if relay else self.address
        name = history.get_vote().member or ReplicaId(f"replica-{next(self._numbers)}")
        replica = EtcdEngine(history, name, address, lambda: self.now, pace)
        self._stack.push_async_callback(replica.close)
        return replica

    async def leader(
        self,
        history: History | None = None,
        pace: EtcdTimeouts = LONG_TIMEOUTS,
        relay: Relay | None = None,
    ) -> EtcdEngine:
        replica = self.start(history, pace, relay)
        await replica.claim_leadership()
        return replica

    async def relay(self) -> Relay:
        relay = Relay(self.address.endpoints[0])
        server = await asyncio.start_server(relay.serve, "127.0.0.1", 0)
        self._stack.callback(server.close)
        self._stack.push_async_callback(until, lambda: not relay.open)
        relay.url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        return relay

    def put_of(self, name: str) -> bytes:
        """How a write to this key begins in a request."""
        return b'"request_put":{"key":"' + b64encode((self.address.key_prefix + name).encode())

    async def stored(self, name: str) -> list[Stored]:
        keys = self.gateway.keys
        read = build_transaction([keys.build_get(name, keys_only=True)])
        return keys.parse_get_results(await self.gateway.call(TRANSACTION_PATH, read))[0]

    async def emptied(self, name: str) -> None:
        while await self.stored(name):  # noqa: ASYNC110 - etcd is asked
            await asyncio.sleep(0.01)


@asynccontextmanager
async def founded(address: EtcdAddress, founder: History | None = None) -> AsyncIterator[EtcdGroup]:
    await upload_log(founder or memory(), address)
    async with AsyncExitStack() as stack:
        yield EtcdGroup(address, stack)
