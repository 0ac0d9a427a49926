"""Tracks the running calls of MCP tools, so that a later message of the same client can cancel one."""

import asyncio
from collections.abc import Coroutine, Hashable
from dataclasses import dataclass, field
from time import monotonic
from typing import Any

from bot.api.arguments import JsonObject

MIN_CLIENT_TIMEOUT_SECONDS = 10.0
"""Two calls of a client that begin closer together than this are meant to run side by side, and are no retry."""
SUPERSEDED_RESULT = {
    "ok": False,
    "reason": "superseded",
    "message": "A later call of this client took its place. Workers that wait side by side need a connection each.",
}


@dataclass(slots=True)
class RunningCall:
    """A call of a tool that is in progress."""

    client: Hashable
    request_id: object
    tool: str
    began: float = field(default_factory=monotonic)
    waits: bool = False
    """Whether the call asked to wait for news."""
    superseded: bool = False


class RunningCalls:
    """The calls that are in progress, of all clients."""

    def __init__(self) -> None:
        self._calls: dict[asyncio.Task[JsonObject], RunningCall] = {}

    async def run(self, call: RunningCall, work: Coroutine[Any, Any, JsonObject]) -> JsonObject | None:
        """Return the result of ``work``, None if ``call`` is cancelled, or a refusal if it is superseded."""
        # In a task of its own, the tool is cancelled once. The library would cancel each await of its cleanup too.
        task = asyncio.create_task(work)
        self._calls[task] = call
        try:
            await asyncio.wait({task})
            if task.cancelled():
                return SUPERSEDED_RESULT if call.superseded else None
            return task.result()
        finally:
            del self._calls[task]
            task.cancel()

    def cancel(self, client: Hashable, request_id: object) -> None:
        for task, call in self._calls.items():
            if (call.client, call.request_id) == (client, request_id):
                task.cancel()

    def cancel_superseded(self, later: RunningCall) -> None:
        """Cancel the client's earlier waiting calls of the same tool, which the call ``later`` replaces.

        Some clients time out without cancelling, and call again. The first call would then get the issue, and
        nobody would hear of it.
        """
        for task, call in self._calls.items():
            is_repeated = call.waits and (call.client, call.tool) == (later.client, later.tool)
            if is_repeated and later.began - call.began >= MIN_CLIENT_TIMEOUT_SECONDS:
                call.superseded |= task.cancel()
