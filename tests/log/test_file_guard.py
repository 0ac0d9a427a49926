"""A ledger whose files are deleted, replaced or overwritten while it is open."""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.log.errors import OutcomeUnknown, Stopped
from bot.log.ledger import Ledger
from bot.log.reader import LedgerReader
from tests.log.harness import commit_entries


@pytest.fixture
def ledger(tmp_path: Path) -> Iterator[Ledger]:
    """Yield an open ledger with 40 entries, the last of which is in the write-ahead log.

    The file ``backup`` is a copy with only the first two entries.
    """
    (path := tmp_path / "data" / "ledger").parent.mkdir()
    with closing(Ledger(path, synchronous="OFF")) as first:
        commit_entries(first, 1, 2)
    shutil.copy(path, tmp_path / "backup")
    with closing(Ledger(path, synchronous="OFF")) as opened:
        commit_entries(opened, 3, 39)
        opened.truncate_wal()
        commit_entries(opened, 40, 40)
        yield opened


def count_verified_entries(path: Path) -> int:
    with LedgerReader(path) as reader:
        assert reader.verify().is_valid
        return reader.get_head().index


def backup(path: Path) -> Path:
    return path.parent.parent / "backup"


HARMS: dict[str, Callable[[Path], object]] = {
    "deleted": Path.unlink,
    "replaced": lambda path: backup(path).replace(path),
    "overwritten": lambda path: shutil.copyfile(backup(path), path),
    "emptied": lambda path: os.truncate(path, 0),
    "wal deleted": lambda path: path.with_name("ledger-wal").unlink(),
    "folder deleted": lambda path: shutil.rmtree(path.parent),
    "folder moved": lambda path: path.parent.rename(path.parent.with_name("old")),
}


@pytest.mark.parametrize("harm", HARMS)
def test_writes_fail_after_ledger_files_are_deleted_moved_or_overwritten(ledger: Ledger, harm: str) -> None:
    HARMS[harm](ledger.path)
    with pytest.raises(OutcomeUnknown, match="while ecos ran"):
        commit_entries(ledger, 41, 41)
    with pytest.raises(Stopped):
        commit_entries(ledger, 41, 41)


@pytest.mark.parametrize("harm", ["deleted", "replaced", "overwritten", "wal deleted"])
def test_lost_ledger_file_is_detected_without_a_write_and_blocks_the_next_start(ledger: Ledger, harm: str) -> None:
    HARMS[harm](ledger.path)
    with pytest.raises(Stopped, match="while ecos ran"):
        ledger.check_usable()
    ledger.close()
    with pytest.raises(Misconfigured, match=r"while ecos ran.*remove \S+ledger\.lost and start"):
        Ledger(ledger.path)


def test_replaced_ledger_is_saved_to_a_rescue_file_and_the_replacement_stays_intact(ledger: Ledger) -> None:
    HARMS["replaced"](path := ledger.path)
    ledger.close()
    rescued = path.with_name("ledger.rescued")
    assert rescued.stat().st_mode & 0o077 == 0
    assert (count_verified_entries(path), count_verified_entries(rescued)) == (2, 40)

    rescued.replace(path)
    path.with_name("ledger.lost").unlink()
    with closing(Ledger(path)) as again:
        commit_entries(again, 41, 41)
    assert count_verified_entries(path) == 41


def test_entries_of_a_deleted_write_ahead_log_survive_closing_the_ledger(ledger: Ledger) -> None:
    HARMS["wal deleted"](ledger.path)
    ledger.close()
    assert count_verified_entries(ledger.path) == 40


def test_touch_or_checkpoint_by_another_program_does_not_stop_ledger_writes(ledger: Ledger) -> None:
    os.utime(ledger.path, (1, 1))
    commit_entries(ledger, 41, 41)
    code = "import apsw, sys; apsw.Connection(sys.argv[1]).pragma('wal_checkpoint', 'TRUNCATE')"
    subprocess.run([sys.executable, "-c", code, ledger.path], check=True)
    assert ledger.path.stat().st_mtime > 1
    commit_entries(ledger, 42, 42)
    ledger.close()
    assert count_verified_entries(ledger.path) == 42


def test_copied_or_restored_ledger_reports_the_last_index_taken_from_the_original(tmp_path: Path) -> None:
    def start(path: Path) -> int:
        with closing(Ledger(path, synchronous="OFF")) as started:
            copied_upto = started.detect_copy()
            commit_entries(started, started.get_head().index + 1, started.get_head().index + 2)
            return copied_upto

    path, saved, copy = tmp_path / "ledger", tmp_path / "backup", tmp_path / "copy"
    assert [start(path), start(path)] == [0, 0]
    shutil.copy(path, copy)
    assert [start(copy), start(copy)] == [4, 4]
    with LedgerReader(path) as reader:
        reader.copy_to(saved)
    start(path)
    shutil.copy(saved, path)
    assert start(path) == 4
