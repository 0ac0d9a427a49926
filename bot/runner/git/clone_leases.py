"""Marks the clones that are in use, so that no runner on this machine removes them."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from pathlib import Path

from bot.system.locks import FileLock, is_any_seat_taken, take_free_seat
from bot.system.private_files import make_private_folder

_LEASES_FOLDER = "leases"
_LAST_USE_FILE = "last-use"
Leases = dict[Path, FileLock]
"""The lock on each clone, by the clone's folder."""
_leases_of_task = ContextVar[Leases]("leases")


@contextmanager
def release_clones_afterwards() -> Iterator[None]:
    """Let the leases that this block and its tasks take end with the block."""
    leases: Leases = {}
    token = _leases_of_task.set(leases)
    try:
        yield
    finally:
        _leases_of_task.reset(token)
        release_clones(leases)


def release_clones(leases: Leases) -> None:
    while leases:
        leases.popitem()[1].close()


def lease_clone(folder: Path, lasting_leases: Leases) -> None:
    """Keep the clone in ``folder``. Outside of :func:`release_clones_afterwards`, that joins ``lasting_leases``."""
    leases = _leases_of_task.get(lasting_leases)
    if folder not in leases:
        make_private_folder(folder / _LEASES_FOLDER)
        leases[folder] = take_free_seat(folder / _LEASES_FOLDER)
        (folder / _LAST_USE_FILE).touch()


def is_leased(folder: Path) -> bool:
    return is_any_seat_taken(folder / _LEASES_FOLDER)


def list_by_last_use(root: Path) -> list[Path]:
    """List the folders in ``root`` whose clones were ever leased, the latest first."""
    stamps = sorted(root.glob(f"*/{_LAST_USE_FILE}"), key=lambda stamp: stamp.stat().st_mtime_ns, reverse=True)
    return [stamp.parent for stamp in stamps]
