"""The connection of a run's process to ecos, which leads through the supervisor."""

import json
from threading import Lock
from typing import Any, Protocol


class PipeEnd(Protocol):
    """One end of a ``multiprocessing`` pipe, whose concrete class differs between operating systems."""

    def send_bytes(self, line: bytes, /) -> None: ...
    def recv_bytes(self, limit: int | None = None, /) -> bytes: ...
    def fileno(self) -> int: ...
    def close(self) -> None: ...


class Channel:
    def __init__(self, pipe: PipeEnd) -> None:
        self._pipe = pipe
        self._lock = Lock()

    def receive(self) -> dict[str, Any]:
        message: dict[str, Any] = json.loads(self._pipe.recv_bytes())
        return message

    def ask(self, **message: object) -> dict[str, Any]:
        """Send one message to ecos, and return its reply."""
        with self._lock:  # CrewAI calls tools from several threads.
            # A model may write half a character, which ecos could not store.
            self._pipe.send_bytes(json.dumps(message, ensure_ascii=False).encode(errors="replace"))
            return self.receive()
