"""Polls files that a person edits, to notice when they have changed."""

import asyncio
from collections.abc import AsyncIterator, Callable, Iterable
from pathlib import Path

from bot.system.small_files import read_small_file

POLL_INTERVAL_SECONDS = 1.0
"""The time between two reads of the watched files."""


async def watch_files(list_files: Callable[[], Iterable[Path]]) -> AsyncIterator[None]:
    """Yield each time the content of the listed files has changed.

    It also yields once at the start, since the files may have changed after the caller read them. A change
    counts only when two reads in a row agree: an editor may have written only a part of a file, or moved it
    aside.
    """
    previous = reported = None
    while True:
        current = await asyncio.to_thread(lambda: {path: _read_if_regular_file(path) for path in list_files()})
        if current == previous and current != reported:
            reported = current
            yield
        previous = current
        await asyncio.sleep(POLL_INTERVAL_SECONDS)


def _read_if_regular_file(path: Path) -> bytes | None:
    """Return the file's content, or ``None`` if it cannot be read or is no regular file. A pipe could block."""
    try:
        return read_small_file(path) if path.is_file() else None
    except OSError:
        return None
