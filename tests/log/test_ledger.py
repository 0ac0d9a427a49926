"""Tests what is specific to the ledger on disk: its file, its lock, its readers and the detection of corruption."""

from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import apsw
import pytest

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.lab.demo.power import Disk, plugged_in
from bot.log.errors import OutcomeUnknown, Stopped
from bot.log.history import Change, LogSlot, Vote
from bot.log.ledger import Ledger
from bot.log.reader import LedgerReader
from bot.record.entry import MAX_ENTRY_BYTES
from bot.record.text import make_salted_text
from tests.log.harness import commit_entries, make_slots

SECRET = make_salted_text("words that somebody takes back", b"s" * 16)


def everything_on_disk(path: Path) -> bytes:
    return b"".join(file.read_bytes() for file in path.parent.iterdir())


def test_second_writer_is_refused_with_the_path_of_the_locked_ledger(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    with pytest.raises(Misconfigured, match=f"{tmp_path}/ledger: another ecos is writing"):
        Ledger(tmp_path / "ledger")
    ledger.close()
    Ledger(tmp_path / "ledger").close()


def test_entries_and_vote_survive_reopening_the_ledger(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    commit_entries(ledger, 1, 3, SECRET)
    ledger.write(Change(vote=Vote(Term(7), ReplicaId("b")), slots=make_slots(4, 5)))
    head, tip, kept = ledger.get_head(), ledger.get_tip(), ledger.slots(Index(0))
    ledger.close()
    ledger = Ledger(tmp_path / "ledger")
    assert (ledger.get_head(), ledger.get_tip(), ledger.slots(Index(0))) == (head, tip, kept)
    assert ledger.get_vote() == Vote(Term(7), ReplicaId("b"))
    ledger.close()


def test_ledger_reader_sees_entries_committed_during_the_read(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    commit_entries(ledger, 1, 3)
    with LedgerReader(tmp_path / "ledger") as reader:
        assert reader.get_head() == ledger.get_head()
        reading = reader.read()
        next(reading)
        commit_entries(ledger, 4, 9)
        assert reader.get_head().index == 9
        assert reader.verify().is_valid
        assert len(list(reading)) == 8
    ledger.close()


def test_ledger_reader_works_without_an_open_writer(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    commit_entries(ledger, 1, 3, SECRET)
    ledger.close()
    with LedgerReader(tmp_path / "ledger") as reader:
        assert reader.verify().checked == 3
        assert reader.get_text(SECRET.id) == SECRET.content


@pytest.mark.parametrize("open_it", [Ledger, LedgerReader])
def test_ledger_with_a_newer_schema_is_refused_with_both_version_numbers(
    tmp_path: Path, open_it: type[LedgerReader]
) -> None:
    path = tmp_path / "ledger"
    Ledger(path).close()
    with apsw.Connection(str(path)) as db:
        db.execute("UPDATE meta SET value = 3 WHERE name = 'schema'")
    db.close()
    with pytest.raises(Misconfigured, match=r"newer ecos \(schema 3, this one knows 2\)"):
        open_it(path)


def test_ledger_with_schema_version_1_can_be_read_and_appended_to(tmp_path: Path) -> None:
    path = tmp_path / "ledger"
    ledger = Ledger(path)
    commit_entries(ledger, 1, 3, SECRET)
    before = ledger.get_head(), ledger.slots(Index(0))
    ledger.close()
    with apsw.Connection(str(path)) as db:
        db.execute("ALTER TABLE entries DROP COLUMN mark")
        db.execute("UPDATE meta SET value = 1 WHERE name = 'schema'")
    db.close()
    with LedgerReader(path) as reader:
        assert reader.verify().checked == 3

    ledger = Ledger(path)
    assert (ledger.get_head(), ledger.slots(Index(0))) == before
    commit_entries(ledger, 4, 5)
    assert ledger.verify().checked == 5
    ledger.close()
    Ledger(path).close()


@pytest.mark.parametrize("open_it", [Ledger, LedgerReader])
def test_foreign_sqlite_database_is_refused_and_left_unchanged(tmp_path: Path, open_it: type[LedgerReader]) -> None:
    path = tmp_path / "ledger"
    db = apsw.Connection(str(path))
    db.execute("CREATE TABLE meta (name, value)")
    db.close()
    before = path.read_bytes()
    with pytest.raises(Misconfigured, match="not a database of ecos"):
        open_it(path)
    assert path.read_bytes() == before


@pytest.mark.parametrize("open_it", [Ledger, LedgerReader])
def test_opening_a_non_database_file_fails_with_the_path_in_the_error(
    tmp_path: Path, open_it: type[LedgerReader]
) -> None:
    path = tmp_path / "ledger"
    path.write_bytes(b"a letter to a friend " * 100)
    with pytest.raises(Misconfigured, match=str(path)):
        open_it(path)


def test_ledger_row_with_a_null_payload_is_reported_as_damage(tmp_path: Path) -> None:
    path = tmp_path / "ledger"
    with closing(Ledger(path)) as ledger:
        ledger.write(Change(slots=make_slots(1, 1)))
    for statement in (
        "PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'BLOB NOT NULL', 'BLOB')",
        "UPDATE entries SET payload = NULL",
    ):
        with closing(apsw.Connection(str(path))) as db:
            db.execute(statement)
    with pytest.raises(Misconfigured, match="damaged"):
        Ledger(path)


def test_reader_of_a_missing_ledger_fails_without_creating_files(tmp_path: Path) -> None:
    with pytest.raises(Misconfigured, match="ledger"):
        LedgerReader(tmp_path / "ledger")
    assert list(tmp_path.iterdir()) == []


def test_opening_a_ledger_in_a_missing_folder_fails_with_the_folder_in_the_error(tmp_path: Path) -> None:
    with pytest.raises(Misconfigured, match="nowhere"):
        Ledger(tmp_path / "nowhere" / "ledger")


def test_ledger_defaults_to_full_sync_and_write_ahead_logging(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    assert ledger._db.pragma("synchronous") == 2
    assert ledger._db.pragma("journal_mode") == "wal"
    ledger.close()


@pytest.mark.parametrize("bad", [1, 2, 77, 300])
def test_verify_reports_the_index_of_the_entry_with_a_flipped_bit(tmp_path: Path, bad: int) -> None:
    path = tmp_path / "ledger"
    ledger = Ledger(path)
    commit_entries(ledger, 1, 300)
    ledger.close()
    data = bytearray(path.read_bytes())
    data[data.index(f"{bad:04} {bad:04} ".encode()) + 2] ^= 1
    path.write_bytes(data)
    with LedgerReader(path) as reader:
        verification = reader.verify()
        assert (verification.bad, verification.checked) == (bad, bad - 1)


@pytest.mark.parametrize(
    ("change", "bad"),
    [
        ("DELETE FROM entries WHERE idx = 5", 5),
        ("DELETE FROM entries WHERE idx = 1", 1),
        ("UPDATE entries SET recorded_at = 99 WHERE idx = 5", 5),
        ("UPDATE entries SET first = 0 WHERE idx = 5", 5),
        ("UPDATE entries SET key = 'x' WHERE idx = 5", 5),
        ("UPDATE entries SET hash = NULL WHERE idx = 5", 5),
        ("UPDATE texts SET content = x'00'", 1),
        ("UPDATE texts SET salt = x'00'", 1),
    ],
)
def test_verify_reports_the_index_of_an_altered_or_deleted_row(tmp_path: Path, change: str, bad: int) -> None:
    path = tmp_path / "ledger"
    ledger = Ledger(path)
    commit_entries(ledger, 1, 9, SECRET)
    ledger.close()
    db = apsw.Connection(str(path))
    db.execute(change)
    db.close()
    with LedgerReader(path) as reader:
        assert reader.verify().bad == bad


def secret_is_on_disk(path: Path) -> bool:
    held = everything_on_disk(path)
    return SECRET.content.encode() in held or SECRET.salt in held


def open_erasing_ledger(path: Path, vfs: str | None = None) -> Ledger:
    """Open a ledger in which an entry of kind ``erased`` erases the text ``SECRET``."""
    return Ledger(path, vfs=vfs, erases=lambda entry: [SECRET.id] if entry.kind == "erased" else [])


def make_erasure_change(index: int) -> Change:
    gone = LogSlot(Index(index), Term(1), "erased", "erased", b"", Instant(index))
    return Change(slots=[gone], commit_to=gone.index)


def test_erased_text_is_removed_from_all_ledger_files(tmp_path: Path) -> None:
    path = tmp_path / "ledger"
    ledger = open_erasing_ledger(path)
    commit_entries(ledger, 1, 3, SECRET)
    assert secret_is_on_disk(path)
    ledger.truncate_wal()
    assert secret_is_on_disk(path)
    ledger.write(make_erasure_change(4))
    assert not secret_is_on_disk(path)
    assert ledger.verify().is_valid
    ledger.close()


@pytest.mark.slow
def test_erased_text_leaves_the_write_ahead_log_once_a_read_transaction_ends(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.log.checkpoint.TRUNCATE_RETRY_SECONDS", 0.01)
    path = tmp_path / "ledger"
    ledger = open_erasing_ledger(path)
    commit_entries(ledger, 1, 3, SECRET)
    holder = apsw.Connection(str(path), flags=apsw.SQLITE_OPEN_READONLY)
    holder.execute("BEGIN; SELECT count(*) FROM entries")
    ledger.write(make_erasure_change(4))
    assert secret_is_on_disk(path)
    holder.close()
    while secret_is_on_disk(path):
        continue
    ledger.close()


def test_erasure_interrupted_by_power_loss_is_completed_at_the_next_start(tmp_path: Path) -> None:
    disk = Disk(0)
    path = tmp_path / "ledger"
    with plugged_in(disk) as vfs:
        ledger = open_erasing_ledger(path, vfs)
        commit_entries(ledger, 1, 3, SECRET)
        ledger.truncate_wal()
        disk.trouble = cut_power_before_write(disk, "ledger")
        with pytest.raises(OutcomeUnknown):
            ledger.write(make_erasure_change(4))
        ledger.close()
    assert disk.survivors is not None
    assert any(SECRET.content.encode() in data for data in disk.survivors.values())
    again = Disk.after(disk.survivors)
    with plugged_in(again) as vfs:
        ledger = open_erasing_ledger(path, vfs)
        assert ledger.get_head().index == 4
        held = b"".join(bytes(content.live) for content in again.files.values())
        assert SECRET.content.encode() not in held
        assert SECRET.salt not in held
        ledger.close()


def cut_power_before_write(disk: Disk, name: str) -> Callable[[str, str], None]:
    """Return a disk fault that cuts the power just before the next write to the file ``name``."""

    def trouble(operation: str, file: str) -> None:
        if (operation, file) == ("write", name):
            disk.go_dark()
            raise apsw.IOError("the power is off")

    return trouble


@pytest.mark.slow
def test_write_ahead_log_size_is_bounded_without_explicit_checkpoints(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.log.checkpoint.MAX_WAL_PAGES", 1_000)
    monkeypatch.setattr("bot.log.checkpoint.CHECKPOINT_INTERVAL_PAGES", 10**9)
    ledger = Ledger(tmp_path / "ledger", synchronous="OFF")
    wal = tmp_path / "ledger-wal"
    largest = 0
    for index in range(1, 100):
        (large,) = make_slots(index, index, size=MAX_ENTRY_BYTES // 5)
        ledger.write(Change(slots=[large], commit_to=large.index))
        largest = max(largest, wal.stat().st_size)
    assert 1_000 * 4096 <= largest <= 1_200 * 4096
    ledger.close()
    assert not wal.exists()


@pytest.mark.slow
def test_long_read_transaction_does_not_block_ledger_writes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("bot.log.checkpoint.MAX_WAL_PAGES", 20)
    ledger = Ledger(tmp_path / "ledger", synchronous="OFF")
    commit_entries(ledger, 1, 1)
    holder = apsw.Connection(str(tmp_path / "ledger"), flags=apsw.SQLITE_OPEN_READONLY)
    holder.execute("BEGIN; SELECT count(*) FROM entries")
    for index in range(2, 40):
        commit_entries(ledger, index, index)
    assert ledger.verify().checked == 39
    holder.close()
    ledger.close()


def test_closed_ledger_rejects_writes(tmp_path: Path) -> None:
    ledger = Ledger(tmp_path / "ledger")
    ledger.close()
    with pytest.raises(Stopped, match="closed"):
        commit_entries(ledger, 1, 1)


def test_ledger_reader_continues_past_a_long_gap_of_deleted_rows(tmp_path: Path) -> None:
    path = tmp_path / "ledger"
    ledger = Ledger(path)
    commit_entries(ledger, 1, 300, SECRET)
    ledger.close()
    db = apsw.Connection(str(path))
    db.execute("DELETE FROM entries WHERE idx BETWEEN 2 AND 298")
    db.close()
    with LedgerReader(path) as reader:
        assert [row[0] for row in reader.read_rows()] == [1, 299, 300]
