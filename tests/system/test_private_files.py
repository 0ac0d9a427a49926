"""Tests that only their owner can read the ledger's files, even in a readable folder and while they are being
created.
"""

import os
from collections.abc import Iterator
from pathlib import Path
from stat import S_IMODE

import apsw
import pytest

from bot.basics.vocabulary import Index, Instant, Term
from bot.log.history import Change, LogSlot
from bot.log.ledger import Ledger
from bot.system.private_files import ensure_private_file

ENTRY = LogSlot(Index(1), Term(1), "received", "key", b"words", Instant(1))


class Watching(apsw.VFS):
    """The real disk; notes the mode of each file at the moment at which SQLite has opened it."""

    def __init__(self) -> None:
        self.modes: dict[str, set[int]] = {}
        super().__init__("watching", "")

    def xOpen(self, name: str | apsw.URIFilename | None, flags: list[int]) -> apsw.VFSFile:  # noqa: N802 - SQLite's name
        opened = apsw.VFSFile("", name, flags)
        path = Path(name.filename() if isinstance(name, apsw.URIFilename) else str(name))
        self.modes.setdefault(path.name, set()).add(S_IMODE(path.stat().st_mode))
        return opened


@pytest.fixture
def watching() -> Iterator[Watching]:
    """For a process that hides nothing by itself."""
    before, disk = os.umask(0), Watching()
    yield disk
    disk.unregister()
    os.umask(before)


def modes(folder: Path) -> dict[str, int]:
    return {file.name: S_IMODE(file.stat().st_mode) for file in folder.iterdir()}


def test_no_file_of_a_new_ledger_is_ever_readable_by_others(tmp_path: Path, watching: Watching) -> None:
    tmp_path.chmod(0o755)
    ledger = Ledger(tmp_path / "ledger", vfs="watching")
    ledger.write(Change(slots=[ENTRY], commit_to=Index(1)))
    left = modes(tmp_path)
    ledger.close()

    assert left == dict.fromkeys(("ledger", "ledger-wal", "ledger-shm", "ledger.lock"), 0o600)
    assert watching.modes.keys() >= {"ledger", "ledger-wal"}
    assert set().union(*watching.modes.values()) == {0o600}
    assert S_IMODE(tmp_path.stat().st_mode) == 0o755, "the folder is its maker's"


def test_world_readable_ledger_files_are_made_private_before_writing(tmp_path: Path, watching: Watching) -> None:
    Ledger(tmp_path / "ledger").close()
    for name in ("ledger", "ledger-wal", "ledger-shm", "ledger.lock"):
        (tmp_path / name).touch()
        (tmp_path / name).chmod(0o644)

    ledger = Ledger(tmp_path / "ledger", vfs="watching")
    ledger.write(Change(slots=[ENTRY], commit_to=Index(1)))
    left = modes(tmp_path)
    ledger.close()

    assert set(left.values()) == {0o600}
    assert set().union(*watching.modes.values()) == {0o600}


def test_ledger_still_opens_when_chmod_fails(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    Ledger(tmp_path / "ledger").close()
    (tmp_path / "ledger").chmod(0o644)

    def of_another(*_: object, **__: object) -> None:
        raise PermissionError(1, "Operation not permitted")

    monkeypatch.setattr("os.chmod", of_another)

    Ledger(tmp_path / "ledger").close()

    assert modes(tmp_path)["ledger"] == 0o644, "ecos doctor names it"


def test_make_private_leaves_mode_of_named_pipe_unchanged(tmp_path: Path) -> None:
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    pipe.chmod(0o622)

    ensure_private_file(pipe)

    assert S_IMODE(pipe.stat().st_mode) == 0o622
