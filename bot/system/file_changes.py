"""Notices that files which a person edits have changed, by reading them again and again."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterable
from pathlib import Path

from bot.system.small_files import read_bytes

INTERVAL = 1.0
"""Seconds between two looks."""


async def follow_changes(list_files: Callable[[], Iterable[Path]]) -> AsyncIterator[None]:
    """Yield after each change, and once at first, since the files may have changed after the caller read them.

    A change counts when two looks agree: an editor may have written only a part of a file, or moved it aside.
    """
    previous = reported = None
    while True:
        current = await asyncio.to_thread(lambda: {path: _read(path) for path in list_files()})
        if current == previous and current != reported:
            reported = current
            yield
        previous = current
        await asyncio.sleep(INTERVAL)


def _read(path: Path) -> bytes | None:
    """Return ``None`` for what cannot be read, and for a pipe, which could block."""
    try:
        return read_bytes(path) if path.is_file() else None
    except OSError:
        return None
