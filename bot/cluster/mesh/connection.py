"""One connection between two members. It carries frames with a length prefix, and limits what waits to be sent.

A frame is ``length u32 ‖ kind u8 ‖ number u32 ‖ len(topic) u8 ‖ topic ‖ body``, big-endian, where ``length``
is the length of the body.
"""

import asyncio
from collections.abc import Callable
from enum import IntEnum
from struct import Struct
from typing import NamedTuple, cast

from bot.cluster.mesh.certificates import parse_name_and_serial
from bot.messaging.peers import MAX_MESSAGE_BYTES, MemberIdentity

MAX_SEND_QUEUE_BYTES = 16 * 1024 * 1024
"""While more bytes than this wait to be sent, further frames are dropped."""
MAX_HELLO_BYTES = 4_096
"""The largest body of a frame before the peer's hello is accepted."""
FRAME_HEADER = Struct(">IBIB")


class FrameKind(IntEnum):
    HELLO = 0
    REFUSED = 1
    PING = 2
    TELL = 3
    ASK = 4
    ANSWER = 5
    OUTAGE = 6
    MISTAKE = 7
    OPERATION_FAILED = 8


class Frame(NamedTuple):
    """One message on a connection between two members."""

    kind: int
    body: bytes = b""
    topic: str = ""
    number: int = 0
    """The number of a request. Its answer has the same number."""


class PeerConnection(asyncio.Protocol):
    """A TLS connection to another member, which splits the received bytes into frames."""

    def __init__(
        self,
        on_open: Callable[[PeerConnection], None],
        on_frame: Callable[[PeerConnection, Frame], None],
        on_close: Callable[[PeerConnection], None],
    ) -> None:
        self._on_open, self._on_frame, self._on_close = on_open, on_frame, on_close
        self._buffer = bytearray()
        self.peer: MemberIdentity | None = None
        """The identity of the other side. It is set once its hello is accepted."""
        self.silent_ticks = 0
        """The number of mesh ticks since the other side last sent something."""
        self.pending_requests: dict[int, asyncio.Future[Frame]] = {}
        """This member's requests that wait for an answer, by number."""
        self.handler_tasks: set[asyncio.Task[None]] = set()
        """The tasks that answer requests of the other side."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast("asyncio.Transport", transport)
        certificate = transport.get_extra_info("ssl_object").getpeercert(binary_form=True)
        self.name, self.serial = parse_name_and_serial(certificate)
        self._on_open(self)

    def connection_lost(self, exc: Exception | None) -> None:
        self._on_close(self)

    def data_received(self, data: bytes) -> None:
        self.silent_ticks = 0
        buffer = self._buffer
        buffer += data
        while len(buffer) >= FRAME_HEADER.size:
            length, kind, number, topic_length = FRAME_HEADER.unpack_from(buffer)
            if length > (MAX_MESSAGE_BYTES if self.peer else MAX_HELLO_BYTES):
                self.transport.abort()
                return
            body_start = FRAME_HEADER.size + topic_length
            if len(buffer) < body_start + length:
                return
            topic = buffer[FRAME_HEADER.size : body_start].decode(errors="replace")
            frame = Frame(kind, bytes(buffer[body_start : body_start + length]), topic, number)
            del buffer[: body_start + length]
            self._on_frame(self, frame)

    def send(self, frame: Frame) -> bool:
        """Queue ``frame`` for sending. Return False if it was dropped instead."""
        transport, topic = self.transport, frame.topic.encode()
        if transport.is_closing() or len(frame.body) > MAX_MESSAGE_BYTES:
            return False
        if transport.get_write_buffer_size() > MAX_SEND_QUEUE_BYTES:
            return False
        header = FRAME_HEADER.pack(len(frame.body), frame.kind, frame.number, len(topic))
        transport.write(header + topic + frame.body)
        return True
