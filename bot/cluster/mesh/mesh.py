"""Keeps connections to all other members of a group, and implements ``Peers`` on them.

Either side may open a connection, and both use it. So a new member needs no addresses.
"""

import asyncio
import os
import socket
import ssl
from collections.abc import Callable, Collection, Mapping
from itertools import count
from urllib.parse import urlsplit

import structlog

from bot import __version__
from bot.api.rpc.versions import explain_other_member, parse_version
from bot.basics.errors import OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import ReplicaId
from bot.cluster.mesh.certificates import TlsCredentials
from bot.cluster.mesh.connection import Frame, FrameKind, PeerConnection
from bot.messaging.peers import MemberIdentity, MessageHandler, Removed, RequestHandler

_HELLO_PREFIX = "ecos-"
"""The first frame of each side is ``ecos-VERSION GROUP REPLICA``. Up to 0.6.0, its first word was ``1``."""
PING_INTERVAL_SECONDS = 0.25
"""The length of a tick: the time between two pings, and between two tries to connect."""
MAX_SILENT_TICKS = 20
"""The number of ticks after which a silent connection is closed.

Time in which this process stood still does not count.
"""
CONNECT_TIMEOUT_SECONDS = 3.0
"""How long TCP and TLS may take to connect."""
MAX_CONCURRENT_REQUESTS = 1_024
"""How many requests of one connection are answered at the same time."""
_REMOVED_REASON = "removed from the group"

log = structlog.get_logger()


class Mesh:
    """Connects this member to all others over mutual TLS, and carries their messages and requests.

    ``fixed_ids`` gives the replica id of each name, for groups whose members do not trust each other. With
    it, no member can take another's id or remove another member.
    """

    def __init__(
        self,
        group: str,
        replica: ReplicaId,
        credentials: TlsCredentials,
        fixed_ids: Mapping[str, ReplicaId] | None = None,
    ) -> None:
        self._fixed_ids = fixed_ids
        self.me = MemberIdentity(credentials.name, credentials.serial, replica)
        self.connection_problems: dict[str, str] = {}
        """For each member's name, the reason why the last connection with it failed."""
        self._group = group
        self._credentials = credentials
        self._connections: list[PeerConnection] = []
        self._routes: dict[ReplicaId, PeerConnection] = {}
        self._message_handlers: dict[str, MessageHandler] = {}
        self._request_handlers: dict[str, RequestHandler] = {}
        self._disconnect_handlers: list[Callable[[ReplicaId], None]] = []
        self._addresses: Mapping[str, str] = {}
        self._revoked_serials: Collection[str] = ()
        self._connect_tasks: dict[str, asyncio.Task[None]] = {}
        self._request_numbers = count()
        self._removed = self._ended = False

    @property
    def connected(self) -> Collection[MemberIdentity]:
        return [connection.peer for connection in self._routes.values() if connection.peer]

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        connection = self._routes.get(to)
        return connection is not None and connection.send(Frame(FrameKind.TELL, body, topic))

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self._message_handlers[topic] = handler

    async def send_request(self, to: ReplicaId, topic: str, body: bytes) -> bytes:
        connection, number = self._routes.get(to), next(self._request_numbers) % 2**32
        if connection is None or not connection.send(Frame(FrameKind.ASK, body, topic, number)):
            raise Outage("another member of the group cannot be reached; try again")
        connection.pending_requests[number] = asyncio.get_running_loop().create_future()
        try:
            answer = await connection.pending_requests[number]
        finally:
            del connection.pending_requests[number]
        if answer.kind == FrameKind.ANSWER:
            return answer.body
        message = answer.body.decode()
        if answer.kind == FrameKind.MISTAKE:
            raise UserMistake(message)
        raise (OperationFailed if answer.kind == FrameKind.OPERATION_FAILED else Outage)(message)

    def register_request_handler(self, topic: str, handler: RequestHandler) -> None:
        self._request_handlers[topic] = handler

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self._disconnect_handlers.append(handler)

    def update_connections_and_revocations(self, addresses: Mapping[str, str], revoked: Collection[str]) -> None:
        self._addresses, self._revoked_serials = addresses, revoked
        for connection in [
            connection for connection in self._connections if connection.peer and connection.serial in revoked
        ]:
            self._refuse_connection(connection, _REMOVED_REASON)

    async def run(self, listening: socket.socket) -> None:
        """Accept connections on ``listening`` and keep all connections up, until the task is cancelled.

        Raises Removed when another member says that this one was removed from the group.
        """
        server = await asyncio.get_running_loop().create_server(
            self._create_connection,
            sock=listening,
            ssl=self._credentials.server,
            ssl_handshake_timeout=CONNECT_TIMEOUT_SECONDS,
        )
        try:
            while not self._removed:
                self._maintain_connections()
                await asyncio.sleep(PING_INTERVAL_SECONDS)
            raise Removed(self.me.name)
        finally:
            self._ended = True
            server.close()
            for task in self._connect_tasks.values():
                task.cancel()
            for connection in [*self._connections]:
                connection.transport.abort()
            await asyncio.gather(asyncio.sleep(0), *self._connect_tasks.values(), return_exceptions=True)

    def _maintain_connections(self) -> None:
        """Run one tick: close silent connections, ping the others, and connect to the members that are missing."""
        for connection in [*self._connections]:
            connection.silent_ticks += 1
            if connection.silent_ticks > MAX_SILENT_TICKS:
                connection.transport.abort()
            elif connection.peer:
                connection.send(Frame(FrameKind.PING))
        self._connect_tasks = {name: task for name, task in self._connect_tasks.items() if not task.done()}
        skipped_names = {self.me.name, *self._connect_tasks, *(connection.name for connection in self._connections)}
        for name in self._addresses.keys() - skipped_names:
            self._connect_tasks[name] = asyncio.create_task(self._connect_to_member(name, self._addresses[name]))

    async def _connect_to_member(self, name: str, address: str) -> None:
        url = urlsplit(f"//{address}")
        try:
            async with asyncio.timeout(CONNECT_TIMEOUT_SECONDS):
                transport, connection = await asyncio.get_running_loop().create_connection(
                    self._create_connection, url.hostname or "", url.port or 0, ssl=self._credentials.client
                )
        except ssl.SSLError:
            self._record_problem(name, f"what listens at {address} has no certificate of this group")
        except OSError as error:
            reason = os.strerror(error.errno) if error.errno and error.errno > 0 else error.strerror
            self._record_problem(name, f"{address}: {(reason or 'no answer').lower()}")
        else:
            if connection.name != name:
                transport.abort()
                self._record_problem(name, f"{connection.name} listens at {address}")

    def _create_connection(self) -> PeerConnection:
        return PeerConnection(self._on_connection_opened, self._on_frame_received, self._on_connection_closed)

    def _on_connection_opened(self, connection: PeerConnection) -> None:
        self._connections.append(connection)
        hello = f"{_HELLO_PREFIX}{__version__} {self._group} {self.me.replica}"
        connection.send(Frame(FrameKind.HELLO, hello.encode()))
        if self._ended:
            connection.transport.abort()

    def _on_frame_received(self, connection: PeerConnection, frame: Frame) -> None:
        if connection.transport.is_closing():
            return
        if frame.kind == FrameKind.REFUSED:
            reason = frame.body.decode(errors="replace")
            self._removed |= reason == _REMOVED_REASON and connection.peer is not None and self._fixed_ids is None
            self._record_problem(connection.name, f"it refuses this member: {reason}")
            connection.transport.abort()
        elif connection.peer is None:
            if frame.kind == FrameKind.HELLO:
                self._handle_hello(connection, frame.body.decode(errors="replace"))
        elif frame.kind == FrameKind.TELL:
            if handler := self._message_handlers.get(frame.topic):
                handler(connection.peer, frame.body)
        elif frame.kind == FrameKind.ASK:
            task = asyncio.create_task(self._answer_request(connection, connection.peer, frame))
            connection.handler_tasks.add(task)
            task.add_done_callback(connection.handler_tasks.discard)
        elif frame.kind in (FrameKind.ANSWER, FrameKind.OUTAGE, FrameKind.MISTAKE, FrameKind.OPERATION_FAILED):
            pending = connection.pending_requests.get(frame.number)
            if pending is not None and not pending.done():
                pending.set_result(frame)

    def _handle_hello(self, connection: PeerConnection, hello: str) -> None:
        """Check the other side's hello, and either accept it as a peer or refuse the connection."""
        program, _, identity = hello.partition(" ")
        if program != f"{_HELLO_PREFIX}{__version__}":
            # The other side reads this member's hello, and refuses it in the same way.
            version = parse_version(program.removeprefix(_HELLO_PREFIX)) if program.startswith(_HELLO_PREFIX) else ""
            self._record_problem(connection.name, explain_other_member(connection.name, version, self.me.name))
            return connection.transport.close()
        words = identity.split()
        if len(words) != 2 or words[0] != self._group:
            return self._refuse_connection(connection, "its file names another group")
        if connection.serial in self._revoked_serials:
            return self._refuse_connection(connection, _REMOVED_REASON)
        peer = MemberIdentity(connection.name, connection.serial, ReplicaId(words[1]))
        if self._fixed_ids is not None and self._fixed_ids.get(peer.name) != peer.replica:
            return self._refuse_connection(connection, f"{peer.name} has another id in this group")
        others = (self.me, *(other for other in self.connected if other != peer))
        if any(other.name == peer.name or other.replica == peer.replica for other in others):
            return self._refuse_connection(connection, f"another process is connected as {peer.name}")
        connection.peer = peer
        if self._routes.setdefault(peer.replica, connection) is connection:
            self.connection_problems.pop(peer.name, None)
        return None

    def _refuse_connection(self, connection: PeerConnection, reason: str) -> None:
        """Tell the other side why it is refused, and stop using the connection.

        The other side closes the connection, so that it reads the reason first.
        """
        connection.send(Frame(FrameKind.REFUSED, reason.encode()))
        self._record_problem(connection.name, reason)
        self._release_connection(connection)

    async def _answer_request(self, connection: PeerConnection, peer: MemberIdentity, request: Frame) -> None:
        try:
            if request.topic not in self._request_handlers or len(connection.handler_tasks) > MAX_CONCURRENT_REQUESTS:
                raise Outage(f"{self.me.name} does not answer this at present; try again")
            answer = Frame(FrameKind.ANSWER, await self._request_handlers[request.topic](peer, request.body))
        except OperationFailed as failure:
            answer = Frame(FrameKind.OPERATION_FAILED, str(failure).encode(errors="replace"))
        except (Outage, UserMistake) as error:
            kind = FrameKind.OUTAGE if isinstance(error, Outage) else FrameKind.MISTAKE
            answer = Frame(kind, str(error).encode(errors="replace"))
        except Exception:
            log.exception("a request of another member failed", topic=request.topic)
            message = f"a bug in ecos: see the log of {self.me.name}"
            answer = Frame(FrameKind.OPERATION_FAILED, message.encode())
        if not connection.send(answer._replace(number=request.number)):
            connection.transport.abort()  # else the other side would wait for ever

    def _on_connection_closed(self, connection: PeerConnection) -> None:
        if connection in self._connections:
            self._connections.remove(connection)
            self._release_connection(connection)

    def _release_connection(self, connection: PeerConnection) -> None:
        """Fail the connection's open requests and cancel its handlers.

        If it was the route to its peer, switch to another connection to that peer, or report the peer as
        lost.
        """
        peer, connection.peer = connection.peer, None
        outage_frame = Frame(FrameKind.OUTAGE, f"the connection to {connection.name} was lost; try again".encode())
        for pending in connection.pending_requests.values():
            if not pending.done():
                pending.set_result(outage_frame)
        for task in connection.handler_tasks:
            task.cancel()
        if peer is None or self._routes.get(peer.replica) is not connection:
            return
        del self._routes[peer.replica]
        if replacement := next((candidate for candidate in self._connections if candidate.peer == peer), None):
            self._routes[peer.replica] = replacement
        elif not self._ended:
            for handler in self._disconnect_handlers:
                handler(peer.replica)

    def _record_problem(self, name: str, reason: str) -> None:
        if self.connection_problems.get(name) != reason:
            log.warning("no connection", member=name, why=reason)
        self.connection_problems[name] = reason
