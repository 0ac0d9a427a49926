"""Stores when this machine slept while ecos ran, so that ``ecos brief`` can say it also after a restart."""

from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from bot.basics.vocabulary import Instant
from bot.system.private_files import write_private_file

MAX_STORED_SLEEPS = 1_000


class Sleep(NamedTuple):
    began: Instant
    ended: Instant


def load_sleeps(path: Path) -> list[Sleep]:
    """Return the stored sleeps, the oldest first. A missing or damaged file has none."""
    try:
        rows = map(str.split, path.read_text("ascii").splitlines())
        return [Sleep(Instant(int(began)), Instant(int(ended))) for began, ended in rows]
    except OSError, ValueError:
        return []


def save_sleep(path: Path, latest: Sleep) -> None:
    sleeps = [*load_sleeps(path), latest][-MAX_STORED_SLEEPS:]
    with suppress(OSError):  # A full disk is reported where it stops the work.
        write_private_file(path, "".join(f"{sleep.began} {sleep.ended}\n" for sleep in sleeps))
