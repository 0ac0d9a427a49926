"""One connection between two members: frames with a length prefix, and a limit on what waits to be sent.

A frame is ``length u32 ‖ kind u8 ‖ number u32 ‖ len(topic) u8 ‖ topic ‖ body``, big-endian; ``length`` is the body's.
"""

import asyncio
from collections.abc import Callable
from enum import IntEnum
from struct import Struct
from typing import NamedTuple, cast

from bot.cluster.mesh.certificates import holder
from bot.messaging.peers import MAX_MESSAGE_BYTES, MemberIdentity

QUEUE_LIMIT = 16 * 1024 * 1024
"""While so many bytes wait to be sent, further frames are dropped."""
HELLO_LIMIT = 4_096
HEAD = Struct(">IBIB")


class Kind(IntEnum):
    HELLO = 0
    REFUSED = 1
    PING = 2
    TELL = 3
    ASK = 4
    ANSWER = 5
    OUTAGE = 6
    MISTAKE = 7


class Frame(NamedTuple):
    """``number``: of a request, and of its answer."""

    kind: int
    body: bytes = b""
    topic: str = ""
    number: int = 0


class Link(asyncio.Protocol):
    """``peer`` is set once its hello is accepted. ``silent``: rounds of the mesh since it last sent something."""

    def __init__(
        self,
        opened: Callable[["Link"], None],
        heard: Callable[["Link", Frame], None],
        closed: Callable[["Link"], None],
    ) -> None:
        self._opened, self._heard, self._closed = opened, heard, closed
        self._buffer = bytearray()
        self.peer: MemberIdentity | None = None
        self.silent = 0
        self.asked: dict[int, asyncio.Future[Frame]] = {}
        self.serving: set[asyncio.Task[None]] = set()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast("asyncio.Transport", transport)
        certificate = transport.get_extra_info("ssl_object").getpeercert(binary_form=True)
        self.name, self.serial = holder(certificate)
        self._opened(self)

    def connection_lost(self, exc: Exception | None) -> None:
        self._closed(self)

    def data_received(self, data: bytes) -> None:
        self.silent = 0
        buffer = self._buffer
        buffer += data
        while len(buffer) >= HEAD.size:
            length, kind, number, named = HEAD.unpack_from(buffer)
            if length > (MAX_MESSAGE_BYTES if self.peer else HELLO_LIMIT):
                self.transport.abort()
                return
            start = HEAD.size + named
            if len(buffer) < start + length:
                return
            topic = buffer[HEAD.size : start].decode(errors="replace")
            frame = Frame(kind, bytes(buffer[start : start + length]), topic, number)
            del buffer[: start + length]
            self._heard(self, frame)

    def send(self, frame: Frame) -> bool:
        """Returns False if it was dropped."""
        transport, topic = self.transport, frame.topic.encode()
        if transport.is_closing() or len(frame.body) > MAX_MESSAGE_BYTES:
            return False
        if transport.get_write_buffer_size() > QUEUE_LIMIT:
            return False
        head = HEAD.pack(len(frame.body), frame.kind, frame.number, len(topic))
        transport.write(head + topic + frame.body)
        return True
