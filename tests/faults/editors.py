"""Two Yjs clients, from npm and from pycrdt, that accept the same orders.

Each word in the shared pad is unique, and ends with a space.
"""

import asyncio
import json
import os
from asyncio.subprocess import PIPE
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Any

from tests.clients.with_pycrdt import Client
from tests.end_to_end.process import ROOT

PACKAGES = ROOT / ".clients/node_modules"
Editor = Callable[[str, Any], Awaitable[Any]]
"""A function that sends an order and its argument to a Yjs client. ``orders`` in ``with_yjs.mjs`` lists the orders."""


@asynccontextmanager
async def start_npm_editor(name: str, token: str) -> AsyncIterator[Editor]:
    """Start the Yjs client from npm in a Node process, and yield a function that sends orders to it."""
    command = ("node", ROOT / "tests/clients/with_yjs.mjs", PACKAGES, name)
    process = await asyncio.create_subprocess_exec(
        *command, env=os.environ | {"ECOS_TOKEN": token}, stdin=PIPE, stdout=PIPE, limit=2**26
    )

    async def send_order(order: str, argument: Any) -> Any:
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write(f"{json.dumps([order, argument])}\n".encode())
        line = await process.stdout.readline()
        assert line, f"{name} has ended"
        return json.loads(line)

    try:
        yield send_order
    finally:
        if process.returncode is None:
            process.kill()
        await process.communicate()


@asynccontextmanager
async def start_pycrdt_editor(name: str, token: str) -> AsyncIterator[Editor]:
    """Create a pycrdt client in this process, and yield a function that executes orders with it."""
    client = Client(name, token)

    async def execute_order(order: str, argument: Any) -> Any:
        assert not client.server_notices, client.server_notices
        if order == "go":
            return await client.switch_replica(argument)
        if order == "edit":
            return [_apply_edit(client, *edit) for edit in argument]
        return str(client.pad), [f"{note['by']}: {note['text']}" for note in client.notes.values()]

    try:
        yield execute_order
    finally:
        await client.switch_replica()


def _apply_edit(client: Client, operation: str, word: str, share: float) -> str:
    """Add a note, or insert or delete a word in the pad. Return the deleted word, or an empty string.

    ``share`` is the position in the pad, from 0 to 1.
    """
    if operation == "note":
        client.note(word)
        return ""
    text = str(client.pad).encode()
    start = text.rfind(b" ", 0, int(share * len(text))) + 1
    if operation == "insert":
        client.type(f"{word} ", start)
        return ""
    if deleted := text[start : text.find(b" ", start) + 1]:
        with client.send_edits():
            del client.pad[start : start + len(deleted)]
    return deleted.decode().strip()
