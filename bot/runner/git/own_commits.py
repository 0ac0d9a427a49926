"""Remembers which commits of a clone are its user's, so that GitHub need not be asked who has pushed them."""

from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

_FILE_NAME = "own-commits"


def record_own_commits(clone: Path, commits: Iterable[str]) -> None:
    """Record that this machine has made ``commits``, or that the account of its token has pushed them."""
    with clone.with_name(_FILE_NAME).open("a", encoding="ascii") as file:
        file.write("".join(f"{commit}\n" for commit in commits))


def read_own_commits(clone: Path) -> set[str]:
    with suppress(FileNotFoundError):
        return {*clone.with_name(_FILE_NAME).read_text("ascii", errors="replace").split()}
    return set()
