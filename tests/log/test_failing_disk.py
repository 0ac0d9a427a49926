"""Tests the log on a full or broken disk: waiting callers learn whether their outcome is known, and writing stops."""

import asyncio
from collections.abc import Callable
from pathlib import Path

import apsw
import pytest

from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.lab.demo.power import Disk, plugged_in
from bot.log.errors import NotCommitted, OutcomeUnknown, Stopped
from bot.log.history import Change, LogSlot
from bot.log.ledger import Ledger
from bot.log.port import ReplicaRole
from bot.log.solo import SoloLog
from bot.record.entry import Proposal

Trouble = Callable[[str, str], None]


def full(operation: str, name: str) -> None:
    if operation == "write" and name.endswith("-wal"):
        raise apsw.FullError("no space left")


def broken(operation: str, name: str) -> None:
    if operation == "sync" and name.endswith("-wal"):
        raise apsw.IOError("cannot sync")


def broken_checkpoint(operation: str, name: str) -> None:
    if operation == "sync" and name == "ledger":
        raise apsw.IOError("cannot sync")


def slot(index: int) -> LogSlot:
    return LogSlot(Index(index), Term(1), "received", str(index), b"payload", Instant(0))


@pytest.mark.parametrize(("trouble", "error"), [(full, NotCommitted), (broken, OutcomeUnknown)], ids=["full", "broken"])
def test_failed_ledger_write_reports_whether_outcome_is_known_and_stops_further_writes(
    tmp_path: Path, trouble: Trouble, error: type[Exception]
) -> None:
    disk = Disk(0)
    with plugged_in(disk) as vfs:
        ledger = Ledger(tmp_path / "ledger", vfs=vfs)
        ledger.write(Change(slots=[slot(1)], commit_to=Index(1)))
        healthy, disk.trouble = disk.trouble, trouble
        with pytest.raises(error) as failure:
            ledger.write(Change(slots=[slot(2)], commit_to=Index(2)))
        assert type(failure.value) is error
        assert ledger.get_head().index == 1
        disk.trouble = healthy
        operations = disk.operations
        with pytest.raises(Stopped):
            ledger.write(Change(slots=[slot(2)], commit_to=Index(2)))
        ledger.close()
        assert disk.operations == operations, "a disk that failed was written to again"
        again = Ledger(tmp_path / "ledger", vfs=vfs)
        assert again.verify().is_valid
        assert again.get_entry(Index(1)) is not None
        if error is NotCommitted:
            assert again.get_tip().index == 1
        again.close()


def test_failed_checkpoint_stops_further_ledger_writes(tmp_path: Path) -> None:
    disk = Disk(0)
    with plugged_in(disk) as vfs:
        ledger = Ledger(tmp_path / "ledger", vfs=vfs)
        ledger.write(Change(slots=[slot(1)], commit_to=Index(1)))
        disk.trouble = broken_checkpoint
        with pytest.raises(OutcomeUnknown):
            ledger.truncate_wal()
        with pytest.raises(Stopped):
            ledger.write(Change(slots=[slot(2)], commit_to=Index(2)))
        ledger.close()


def test_failed_background_checkpoint_stops_further_ledger_writes(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.log.checkpoint.CHECKPOINT_INTERVAL_PAGES", 1)
    disk = Disk(0)
    with plugged_in(disk) as vfs:
        ledger = Ledger(tmp_path / "ledger", vfs=vfs)
        disk.trouble = broken_checkpoint
        ledger.write(Change(slots=[slot(1)], commit_to=Index(1)))
        ledger._checkpointer._thread.join()
        with pytest.raises(Stopped):
            ledger.write(Change(slots=[slot(2)], commit_to=Index(2)))
        ledger.close()


@pytest.mark.parametrize(("trouble", "error"), [(full, NotCommitted), (broken, OutcomeUnknown)], ids=["full", "broken"])
def test_disk_failure_fails_all_pending_appends_and_stops_the_replica(
    tmp_path: Path, trouble: Trouble, error: type[Exception]
) -> None:
    async def story(ledger: Ledger) -> None:
        solo = SoloLog(ledger, ReplicaId("a"), lambda: Instant(0))
        await solo.claim_leadership()
        disk.trouble = trouble
        waiting = [solo.append([Proposal("received", str(n), b"")]) for n in range(20)]
        outcomes = await asyncio.gather(*waiting, return_exceptions=True)
        assert {type(outcome) for outcome in outcomes} <= {error, Stopped}
        assert error in {type(outcome) for outcome in outcomes}
        assert solo.get_status().role is ReplicaRole.STOPPED
        assert solo.get_status().waiting == 0
        assert solo.get_status().fault is not None
        with pytest.raises(Stopped):
            await solo.append([Proposal("received", "x", b"")])
        with pytest.raises(Stopped):
            await solo.fetch_read_index()
        with pytest.raises(Stopped):
            await solo.claim_leadership()
        following = solo.follow_entries(Index(0))
        assert len(await anext(following)) == 1
        with pytest.raises(Stopped):
            await anext(following)
        await solo.close()

    disk = Disk(0)
    with plugged_in(disk) as vfs:
        ledger = Ledger(tmp_path / "ledger", vfs=vfs)
        asyncio.run(story(ledger))
        ledger.close()
