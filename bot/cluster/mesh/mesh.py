"""Implements ``Peers``. Either side may open a connection, and both use it; so a new member needs no addresses."""

import asyncio
import os
import socket
import ssl
from collections.abc import Callable, Collection, Mapping
from itertools import count
from urllib.parse import urlsplit

import structlog

from bot.cluster.mesh.certificates import Credentials
from bot.cluster.mesh.link import Frame, Kind, Link
from bot.errors import Outage, UserMistake
from bot.messaging.peers import MemberIdentity, MessageHandler, Removed, RequestHandler
from bot.vocabulary import ReplicaId

PROTOCOL = "1"
"""The first frame of each side is ``PROTOCOL group replica``. Members with different protocols do not connect."""
ROUND = 0.25
"""Seconds between two pings, and between two tries to connect."""
SILENCE = 20
"""Rounds after which a silent connection is closed. Time in which this process stood still does not count."""
CONNECTING = 3.0
"""Seconds for TCP and TLS to connect."""
REQUESTS = 1_024
"""Requests of one connection that are answered at once."""
_REVOKED = "removed from the group"

log = structlog.get_logger()


class Mesh:
    """``problems``: why the last connection with each name failed.

    ``fixed``: the id of each name, if members do not trust each other. Then none can take another's id, or remove it.
    """

    def __init__(
        self,
        group: str,
        replica: ReplicaId,
        credentials: Credentials,
        fixed: Mapping[str, ReplicaId] | None = None,
    ) -> None:
        self._fixed = fixed
        self.me = MemberIdentity(credentials.name, credentials.serial, replica)
        self.problems: dict[str, str] = {}
        self._group = group
        self._credentials = credentials
        self._links: list[Link] = []
        self._routes: dict[ReplicaId, Link] = {}
        self._hearing: dict[str, MessageHandler] = {}
        self._serving: dict[str, RequestHandler] = {}
        self._lost: list[Callable[[ReplicaId], None]] = []
        self._addresses: Mapping[str, str] = {}
        self._revoked: Collection[str] = ()
        self._dialing: dict[str, asyncio.Task[None]] = {}
        self._numbers = count()
        self._removed = self._ended = False

    @property
    def connected(self) -> Collection[MemberIdentity]:
        return [link.peer for link in self._routes.values() if link.peer]

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        link = self._routes.get(to)
        return link is not None and link.send(Frame(Kind.TELL, body, topic))

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self._hearing[topic] = handler

    async def send_request(self, to: ReplicaId, topic: str, body: bytes) -> bytes:
        link, number = self._routes.get(to), next(self._numbers) % 2**32
        if link is None or not link.send(Frame(Kind.ASK, body, topic, number)):
            raise Outage("another member of the group cannot be reached; try again")
        link.asked[number] = asyncio.get_running_loop().create_future()
        try:
            answer = await link.asked[number]
        finally:
            del link.asked[number]
        if answer.kind == Kind.ANSWER:
            return answer.body
        raise (UserMistake if answer.kind == Kind.MISTAKE else Outage)(answer.body.decode())

    def register_request_handler(self, topic: str, handler: RequestHandler) -> None:
        self._serving[topic] = handler

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self._lost.append(handler)

    def set_expected_members(self, addresses: Mapping[str, str], revoked: Collection[str]) -> None:
        self._addresses, self._revoked = addresses, revoked
        for link in [link for link in self._links if link.peer and link.serial in revoked]:
            self._refuse(link, _REVOKED)

    async def run(self, listening: socket.socket) -> None:
        """Until it is cancelled. Raises Removed when another member says so."""
        server = await asyncio.get_running_loop().create_server(
            self._link,
            sock=listening,
            ssl=self._credentials.server,
            ssl_handshake_timeout=CONNECTING,
        )
        try:
            while not self._removed:
                self._round()
                await asyncio.sleep(ROUND)
            raise Removed(self.me.name)
        finally:
            self._ended = True
            server.close()
            for task in self._dialing.values():
                task.cancel()
            for link in [*self._links]:
                link.transport.abort()
            await asyncio.gather(asyncio.sleep(0), *self._dialing.values(), return_exceptions=True)

    def _round(self) -> None:
        for link in [*self._links]:
            link.silent += 1
            if link.silent > SILENCE:
                link.transport.abort()
            elif link.peer:
                link.send(Frame(Kind.PING))
        self._dialing = {name: task for name, task in self._dialing.items() if not task.done()}
        busy = {self.me.name, *self._dialing, *(link.name for link in self._links)}
        for name in self._addresses.keys() - busy:
            self._dialing[name] = asyncio.create_task(self._dial(name, self._addresses[name]))

    async def _dial(self, name: str, address: str) -> None:
        place = urlsplit(f"//{address}")
        try:
            async with asyncio.timeout(CONNECTING):
                transport, link = await asyncio.get_running_loop().create_connection(
                    self._link, place.hostname or "", place.port or 0, ssl=self._credentials.client
                )
        except ssl.SSLError:
            self._problem(name, f"what listens at {address} has no certificate of this group")
        except OSError as error:
            why = os.strerror(error.errno) if error.errno and error.errno > 0 else error.strerror
            self._problem(name, f"{address}: {(why or 'no answer').lower()}")
        else:
            if link.name != name:
                transport.abort()
                self._problem(name, f"{link.name} listens at {address}")

    def _link(self) -> Link:
        return Link(self._opened, self._heard, self._closed)

    def _opened(self, link: Link) -> None:
        self._links.append(link)
        link.send(Frame(Kind.HELLO, f"{PROTOCOL} {self._group} {self.me.replica}".encode()))
        if self._ended:
            link.transport.abort()

    def _heard(self, link: Link, frame: Frame) -> None:
        if frame.kind == Kind.REFUSED:
            why = frame.body.decode(errors="replace")
            self._removed |= why == _REVOKED and link.peer is not None and self._fixed is None
            self._problem(link.name, f"it refuses this member: {why}")
            link.transport.abort()
        elif link.peer is None:
            if frame.kind == Kind.HELLO:
                self._greet(link, frame.body.decode(errors="replace").split())
        elif frame.kind == Kind.TELL:
            if handler := self._hearing.get(frame.topic):
                handler(link.peer, frame.body)
        elif frame.kind == Kind.ASK:
            task = asyncio.create_task(self._answer(link, link.peer, frame))
            link.serving.add(task)
            task.add_done_callback(link.serving.discard)
        elif frame.kind in (Kind.ANSWER, Kind.OUTAGE, Kind.MISTAKE):
            asked = link.asked.get(frame.number)
            if asked is not None and not asked.done():
                asked.set_result(frame)

    def _greet(self, link: Link, hello: list[str]) -> None:
        if len(hello) != 3 or hello[0] != PROTOCOL:
            return self._refuse(link, f"its protocol is not {PROTOCOL}: install the same ecos")
        if hello[1] != self._group:
            return self._refuse(link, "its file names another group")
        if link.serial in self._revoked:
            return self._refuse(link, _REVOKED)
        peer = MemberIdentity(link.name, link.serial, ReplicaId(hello[2]))
        if self._fixed is not None and self._fixed.get(peer.name) != peer.replica:
            return self._refuse(link, f"{peer.name} has another id in this group")
        others = (self.me, *(one for one in self.connected if one != peer))
        if any(one.name == peer.name or one.replica == peer.replica for one in others):
            return self._refuse(link, f"another process is connected as {peer.name}")
        link.peer = peer
        if self._routes.setdefault(peer.replica, link) is link:
            self.problems.pop(peer.name, None)
        return None

    def _refuse(self, link: Link, why: str) -> None:
        """The other side closes the connection, so that it reads the reason first."""
        link.send(Frame(Kind.REFUSED, why.encode()))
        self._problem(link.name, why)
        self._forget(link)

    async def _answer(self, link: Link, peer: MemberIdentity, asked: Frame) -> None:
        try:
            if asked.topic not in self._serving or len(link.serving) > REQUESTS:
                raise Outage(f"{self.me.name} does not answer this at present; try again")
            kind, body = Kind.ANSWER, await self._serving[asked.topic](peer, asked.body)
        except (Outage, UserMistake) as error:
            kind = Kind.OUTAGE if isinstance(error, Outage) else Kind.MISTAKE
            body = str(error).encode(errors="replace")
        except Exception:
            log.exception("a request of another member failed", topic=asked.topic)
            kind, body = Kind.OUTAGE, f"a bug in ecos: see the log of {self.me.name}".encode()
        if not link.send(Frame(kind, body, number=asked.number)):
            link.transport.abort()  # else the other side would wait for ever

    def _closed(self, link: Link) -> None:
        if link in self._links:
            self._links.remove(link)
            self._forget(link)

    def _forget(self, link: Link) -> None:
        peer, link.peer = link.peer, None
        lost = Frame(Kind.OUTAGE, f"the connection to {link.name} was lost; try again".encode())
        for asked in link.asked.values():
            if not asked.done():
                asked.set_result(lost)
        for task in link.serving:
            task.cancel()
        if peer is None or self._routes.get(peer.replica) is not link:
            return
        del self._routes[peer.replica]
        if other := next((one for one in self._links if one.peer == peer), None):
            self._routes[peer.replica] = other
        elif not self._ended:
            for handler in self._lost:
                handler(peer.replica)

    def _problem(self, name: str, why: str) -> None:
        if self.problems.get(name) != why:
            log.warning("no connection", member=name, why=why)
        self.problems[name] = why
