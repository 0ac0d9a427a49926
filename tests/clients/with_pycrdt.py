"""A y-websocket client made of pycrdt and websockets. It connects again unless it is refused."""

import asyncio
import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from itertools import count
from typing import Any, Self

from pycrdt import Doc, Map, Text, create_sync_message, create_update_message, handle_sync_message
from websockets.asyncio.client import ClientConnection, connect
from websockets.exceptions import ConnectionClosed, InvalidHandshake

from bot.features.sessions.yjs.binary import BinaryReader, pack_values
from bot.system.clock import wall_clock


def socket_to(url: str, token: str = "", **more: Any) -> connect:
    headers = {"authorization": f"Bearer {token}"} if token else {}
    more |= {"proxy": None, "open_timeout": None, "ping_interval": None, "max_size": None}
    return connect(url.replace("http", "ws", 1), additional_headers=headers, **more)


class Client:
    """``told``: the server's notices. ``closes``: its close codes. ``states``: awareness, by client id."""

    def __init__(self, name: str, token: str, client: int | None = None) -> None:
        self.name, self.token = name, token
        self.notes: Map[Any] = Map()
        self.pad = Text()
        self.doc: Doc[Any] = Doc({"notes": self.notes, "pad": self.pad}, client_id=client)
        self.synced = self.refused = False
        self.told: list[str] = []
        self.closes: list[int] = []
        self.states: dict[int, Any] = {}
        self._numbers = count(1)
        self._news = asyncio.Event()
        self._out: asyncio.Queue[bytes | str] = asyncio.Queue()
        self._task: asyncio.Task[None] | None = None

    @property
    def texts(self) -> list[str]:
        return sorted(one["text"] for one in self.notes.values())

    async def go(self, url: str | None = None) -> None:
        """Move to another replica, or offline."""
        if task := self._task:
            task.cancel()
            with suppress(asyncio.CancelledError):
                await task
        self._task = asyncio.create_task(self._run(url)) if url else None

    async def join(self, url: str) -> Self:
        await self.go(url)
        await self.until(lambda: self.synced or self.refused)
        return self

    async def until(self, holds: Callable[[], object]) -> None:
        while not holds():
            assert not self.refused, self.told
            if self._task and self._task.done():
                self._task.result()
            self._news.clear()
            await self._news.wait()

    async def refusal(self) -> str:
        await self.until(lambda: self.refused)
        return self.told[-1]

    async def hears(self, words: str) -> None:
        await self.until(lambda: any(words in one for one in self.told))

    def send(self, message: bytes | str) -> None:
        self._out.put_nowait(message)

    @contextmanager
    def editing(self) -> Iterator[None]:
        watch = self.doc.observe(lambda event: self.send(create_update_message(event.update)))
        yield
        self.doc.unobserve(watch)

    def note(self, text: str, **fields: object) -> str:
        """Returns its key."""
        key = f"{self.name}/{self.doc.client_id:x}-{next(self._numbers)}"
        note = {"by": self.name, "kind": "note", "text": text, "at": float(wall_clock())}
        with self.editing():
            self.notes[key] = note | fields
        return key

    def type(self, text: str, at: int = 0) -> None:
        """``at`` counts bytes of UTF-8."""
        with self.editing():
            self.pad.insert(at, text)

    def show(self, state: object) -> None:
        self.send(
            pack_values(
                1, pack_values(1, self.doc.client_id, next(self._numbers), json.dumps(state))
            )
        )

    async def _run(self, url: str) -> None:
        while not self.refused:
            try:
                with suppress(OSError, InvalidHandshake):
                    async with socket_to(url, self.token, max_queue=None) as socket:
                        await self._talk(socket)
            except ConnectionClosed as closed:
                self.closes.append(closed.rcvd.code if closed.rcvd else 1006)
                self.refused = 4400 <= self.closes[-1] < 4500
            finally:
                self.synced = False
                self._news.set()
            await asyncio.sleep(0.05)

    async def _talk(self, socket: ClientConnection) -> None:
        self._out = asyncio.Queue()
        self.send(create_sync_message(self.doc))
        writing = asyncio.create_task(self._write(socket))
        try:
            while True:
                self._take(await socket.recv(decode=False))
                self._news.set()
        finally:
            writing.cancel()

    async def _write(self, socket: ClientConnection) -> None:
        with suppress(ConnectionClosed):
            while True:
                await socket.send(await self._out.get())

    def _take(self, message: bytes) -> None:
        if message[0] == 0:
            if reply := handle_sync_message(message[1:], self.doc):
                self.send(reply)
            self.synced |= message[1] == 1
        elif message[0] == 1:
            reader = BinaryReader(BinaryReader(message[1:]).read_block())
            for _ in range(reader.read_varint()):
                client, _ = reader.read_varint(), reader.read_varint()
                self.states[client] = json.loads(reader.read_string())
        else:
            self.told.append(BinaryReader(message[2:]).read_string())
