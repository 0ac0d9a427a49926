"""Opens the stream of live updates of a dashboard page."""

import asyncio
import re
from typing import Any

from tests.dashboard.visitor import Visitor


def open_event_stream(visitor: Visitor, address: str = "/") -> tuple[list[bytes], asyncio.Task[None]]:
    """Open a page's live update stream. Return a list that receives its events, and the task that serves it."""
    heard: list[bytes] = []

    async def send(message: Any) -> None:
        heard.extend(re.findall(rb"data: (\w+)", message.get("body", b"")))

    asked = visitor.client.build_request("GET", "/", headers={"accept": "text/event-stream"})
    headers = [(name.lower(), value) for name, value in asked.headers.raw]
    path, _, query = address.partition("?")
    scope = {"type": "http", "method": "GET", "path": path, "query_string": query.encode(), "headers": headers}
    more = {"client": None, "server": None, "asgi": {"spec_version": "2.4"}}
    with visitor.harness._life._events.running():
        task = asyncio.create_task(visitor.dashboard(scope | more, asyncio.Future, send))
    visitor.harness._life._events.run_once()
    visitor.harness.settle()
    return heard, task
