"""A y-websocket test client built on pycrdt and websockets. It reconnects unless the server refuses it."""

import asyncio
import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from itertools import count
from typing import Any, Self

from pycrdt import Doc, Map, Text, create_sync_message, create_update_message, handle_sync_message
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed, InvalidHandshake

from bot.features.agents.sessions.yjs.binary import BinaryReader, pack_values
from bot.system.clock import wall_clock


def open_websocket(url: str, token: str = "", **options: Any) -> connect:
    """Open a WebSocket to the HTTP ``url``, with ``token`` as the bearer token if there is one."""
    headers = {"authorization": f"Bearer {token}"} if token else {}
    options |= {"proxy": None, "open_timeout": None, "ping_interval": None, "max_size": None}
    return connect(url.replace("http", "ws", 1), additional_headers=headers, **options)


class Client:
    """A user who edits a shared document, made of notes and a text pad, over a WebSocket."""

    def __init__(self, name: str, token: str, client: int | None = None) -> None:
        self.name, self.token = name, token
        self.notes: Map[Any] = Map()
        self.pad = Text()
        self.doc: Doc[Any] = Doc({"notes": self.notes, "pad": self.pad}, client_id=client)
        self.synced = self.refused = False
        self.server_notices: list[str] = []
        """The notices that the server has sent."""
        self.close_codes: list[int] = []
        """The codes with which connections were closed."""
        self.awareness_states: dict[int, Any] = {}
        """The awareness state of each client, by client id."""
        self._numbers = count(1)
        self._changed = asyncio.Event()
        self._outgoing: asyncio.Queue[bytes | str] = asyncio.Queue()
        self._task: asyncio.Task[None] | None = None

    @property
    def texts(self) -> list[str]:
        """The texts of all notes, sorted."""
        return sorted(note["text"] for note in self.notes.values())

    async def switch_replica(self, url: str | None = None) -> None:
        """Disconnect, and connect to the replica at ``url``. Without a URL, stay offline."""
        if task := self._task:
            task.cancel()
            with suppress(asyncio.CancelledError):
                await task
        self._task = asyncio.create_task(self._stay_connected(url)) if url else None

    async def join(self, url: str) -> Self:
        """Connect to ``url``, and wait until the document is synced or the server refuses the client."""
        await self.switch_replica(url)
        await self.until(lambda: self.synced or self.refused)
        return self

    async def until(self, condition: Callable[[], object]) -> None:
        """Wait until ``condition`` is true. Fail if the server refuses the client first."""
        while not condition():
            assert not self.refused, self.server_notices
            if self._task and self._task.done():
                self._task.result()
            self._changed.clear()
            await self._changed.wait()

    async def wait_for_refusal(self) -> str:
        """Wait until the server refuses the client, and return the server's last notice."""
        await self.until(lambda: self.refused)
        return self.server_notices[-1]

    async def wait_for_notice(self, words: str) -> None:
        """Wait until a notice from the server contains ``words``."""
        await self.until(lambda: any(words in notice for notice in self.server_notices))

    def send(self, message: bytes | str) -> None:
        self._outgoing.put_nowait(message)

    @contextmanager
    def send_edits(self) -> Iterator[None]:
        """Send the server every change that is made to the document inside the ``with`` block."""
        watch = self.doc.observe(lambda event: self.send(create_update_message(event.update)))
        yield
        self.doc.unobserve(watch)

    def note(self, text: str, **fields: object) -> str:
        """Add a note to the document, and return the note's key."""
        key = f"{self.name}/{self.doc.client_id:x}-{next(self._numbers)}"
        note = {"by": self.name, "kind": "note", "text": text, "at": float(wall_clock())}
        with self.send_edits():
            self.notes[key] = note | fields
        return key

    def type(self, text: str, at: int = 0) -> None:
        """Insert ``text`` into the pad at the offset ``at``, which counts bytes of UTF-8."""
        with self.send_edits():
            self.pad.insert(at, text)

    def send_awareness(self, state: object) -> None:
        """Publish ``state`` as the awareness state of this client."""
        self.send(pack_values(1, pack_values(1, self.doc.client_id, next(self._numbers), json.dumps(state))))

    async def _stay_connected(self, url: str) -> None:
        while not self.refused:
            try:
                with suppress(OSError, InvalidHandshake):
                    async with open_websocket(url, self.token, max_queue=None) as socket:
                        await self._exchange_messages(socket)
            except ConnectionClosed as closed:
                self.close_codes.append(closed.rcvd.code if closed.rcvd else 1006)
                self.refused = 4400 <= self.close_codes[-1] < 4500
            finally:
                self.synced = False
                self._changed.set()
            await asyncio.sleep(0.05)

    async def _exchange_messages(self, socket: ClientConnection) -> None:
        self._outgoing = asyncio.Queue()
        self.send(create_sync_message(self.doc))
        writing = asyncio.create_task(self._send_queued_messages(socket))
        try:
            while True:
                self._handle_message(await socket.recv(decode=False))
                self._changed.set()
        finally:
            writing.cancel()

    async def _send_queued_messages(self, socket: ClientConnection) -> None:
        with suppress(ConnectionClosed):
            while True:
                await socket.send(await self._outgoing.get())

    def _handle_message(self, message: bytes) -> None:
        if message[0] == 0:
            if reply := handle_sync_message(message[1:], self.doc):
                self.send(reply)
            self.synced |= message[1] == 1
        elif message[0] == 1:
            reader = BinaryReader(BinaryReader(message[1:]).read_block())
            for _ in range(reader.read_varint()):
                client, _ = reader.read_varint(), reader.read_varint()
                self.awareness_states[client] = json.loads(reader.read_string())
        else:
            self.server_notices.append(BinaryReader(message[2:]).read_string())
