"""Runs the replicas of an etcd-backed group in one process, with a TCP relay that can drop requests or responses."""

import asyncio
from base64 import b64encode
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from copy import replace
from itertools import count

from bot.basics.vocabulary import Instant, ReplicaId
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

LONG_TIMEOUTS = EtcdTimeouts(lease=3600, timeout=3600, fresh=3600, abandoned=3600)


def make_memory_history() -> MemoryHistory:
    """Create an empty in-memory history that supports erasure."""
    return MemoryHistory(("received",), list_erased_texts)


def make_received_batch(key: str, *texts: Text) -> list[Proposal]:
    """Build a batch with a single ``received`` proposal that has ``key`` and ``texts``."""
    return [Proposal("received", key, b"", texts)]


def list_received_keys(history: History) -> list[str]:
    """Return the keys of the ``received`` entries in ``history``, in log order."""
    return [row.entry.key for row in history.read() if row.entry.kind == "received"]


async def until(condition: Callable[[], object]) -> None:
    """Poll until ``condition`` is true."""
    while not condition():  # noqa: ASYNC110 - any condition, not an event
        await asyncio.sleep(0.005)


class Relay:
    """A TCP proxy between a replica and one etcd node that can drop requests and responses."""

    def __init__(self, target: str) -> None:
        self.url = ""
        self.blocked: bytes | None = None
        """Requests that contain these bytes are dropped."""
        self.unanswered: bytes | None = None
        """The response to the next request that contains these bytes is dropped."""
        self.on_response: Callable[[bytes], object] = lambda _: None
        """A callback that receives each request whose response is delivered."""
        self.lost = 0
        """The number of requests and responses that were dropped."""
        self._port = int(target.rpartition(":")[2])
        self.open_connections = 0

    async def serve(self, reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        """Relay one client connection to the etcd node until it ends."""
        self.open_connections += 1
        responses, node = await asyncio.open_connection("127.0.0.1", self._port)
        request = bytearray()

        def allow_request(data: bytes) -> bool:
            request.extend(data)
            return self.blocked is None or self.blocked not in request

        def allow_response(_: bytes) -> bool:
            if self.unanswered and self.unanswered in request:
                self.unanswered = None
                return False
            self.on_response(bytes(request))
            request.clear()
            return True

        await asyncio.gather(
            self._copy_stream(reader, node, allow_request), self._copy_stream(responses, client, allow_response)
        )
        self.open_connections -= 1

    async def _copy_stream(
        self, source: asyncio.StreamReader, destination: asyncio.StreamWriter, is_allowed: Callable[[bytes], bool]
    ) -> None:
        """Copy data to ``destination`` until the source ends or ``is_allowed`` rejects a chunk. Then abort
        the connection.
        """
        with suppress(ConnectionError):
            while data := await source.read(1 << 20):
                if not is_allowed(data):
                    self.lost += 1
                    break
                destination.write(data)
        destination.transport.abort()


class EtcdGroup:
    """Starts replicas and relays for one group on etcd, and closes them when its exit stack ends."""

    def __init__(self, address: EtcdAddress, stack: AsyncExitStack) -> None:
        self.address = address
        self.now = Instant(7)
        self.gateway = EtcdGateway(address)
        self._stack = stack
        self._numbers = count(1)
        stack.push_async_callback(self.gateway.close)

    def start(
        self, history: History | None = None, pace: EtcdTimeouts = LONG_TIMEOUTS, relay: Relay | None = None
    ) -> EtcdEngine:
        history = history or make_memory_history()
        address = replace(self.address, endpoints=(relay.url,)) if relay else self.address
        name = history.get_vote().member or ReplicaId(f"replica-{next(self._numbers)}")
        replica = EtcdEngine(history, name, address, lambda: self.now, pace)
        self._stack.push_async_callback(replica.close)
        return replica

    async def start_leader(
        self, history: History | None = None, pace: EtcdTimeouts = LONG_TIMEOUTS, relay: Relay | None = None
    ) -> EtcdEngine:
        """Start a replica, and wait until it has claimed the leadership."""
        replica = self.start(history, pace, relay)
        await replica.claim_leadership()
        return replica

    async def start_relay(self) -> Relay:
        """Start a relay in front of the first etcd node."""
        relay = Relay(self.address.endpoints[0])
        server = await asyncio.start_server(relay.serve, "127.0.0.1", 0)
        self._stack.callback(server.close)
        self._stack.push_async_callback(until, lambda: not relay.open_connections)
        relay.url = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        return relay

    def encode_put_prefix(self, name: str) -> bytes:
        """Return the bytes with which a write to the key ``name`` begins in a request to etcd."""
        return b'"request_put":{"key":"' + b64encode((self.address.key_prefix + name).encode())

    async def list_stored_keys(self, name: str) -> list[Stored]:
        """Return the keys that etcd stores under ``name``, without their values."""
        keys = self.gateway.keys
        read = build_transaction([keys.build_get(name, keys_only=True)])
        return keys.parse_get_results(await self.gateway.call(TRANSACTION_PATH, read))[0]

    async def wait_until_empty(self, name: str) -> None:
        """Wait until etcd stores no key under ``name``."""
        while await self.list_stored_keys(name):  # noqa: ASYNC110 - etcd is asked
            await asyncio.sleep(0.01)


@asynccontextmanager
async def open_etcd_group(address: EtcdAddress, founder: History | None = None) -> AsyncIterator[EtcdGroup]:
    """Found a group at ``address`` by uploading the history ``founder``, or an empty one, and yield the group."""
    await upload_log(founder or make_memory_history(), address)
    async with AsyncExitStack() as stack:
        yield EtcdGroup(address, stack)
