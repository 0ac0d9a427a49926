"""Lets the test runs of one repository go side by side, or one of them alone. It works across processes."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, closing
from pathlib import Path

from bot.runner.git.program import Git
from bot.system.locks import SEAT_PATTERN, take_free_seat
from bot.system.private_files import make_private_folder


@asynccontextmanager
async def take_run_lock(git: Git, clone_folder: Path, *, is_alone: bool) -> AsyncIterator[None]:
    """Wait until a run may begin. With ``is_alone``, all others have ended, and none begins until the block ends.

    Each run holds the lock of a numbered seat, and takes it behind one gate.
    """
    folder = clone_folder / "runs"
    make_private_folder(folder)
    async with git.take_lock(folder / "gate.lock"):
        if is_alone:
            for seat_path in sorted(folder.glob(SEAT_PATTERN)):
                async with git.take_lock(seat_path):
                    pass
            yield
            return
        seat = take_free_seat(folder)
    with closing(seat):
        yield
