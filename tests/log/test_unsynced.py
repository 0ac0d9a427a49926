"""A commit index is written without a sync, where a power loss may undo it."""

from pathlib import Path

import pytest

from bot.basics.vocabulary import Index, Instant, Term, TextId
from bot.lab.demo.power import Disk, plugged_in
from bot.log.history import Change, LogSlot
from bot.log.ledger import Ledger
from bot.log.port import MEMBERSHIP_CHANGED
from bot.record.entry import Entry

pytestmark = pytest.mark.slow


def erases(entry: Entry) -> list[TextId]:
    return [TextId("t")] if entry.kind == "erased" else []


@pytest.mark.parametrize(("kind", "heads"), [("received", {2, 3}), ("erased", {3}), (MEMBERSHIP_CHANGED, {3})])
def test_power_loss_may_undo_last_unsynced_commit_but_not_an_erasure_or_membership_change(
    tmp_path: Path, kind: str, heads: set[int]
) -> None:
    found = set()
    for seed in range(12):
        disk, path = Disk(seed), tmp_path / str(seed)
        with plugged_in(disk) as vfs, Ledger(path, vfs=vfs, erases=erases) as ledger:
            for at in map(Index, (1, 2, 3)):
                ledger.write(Change(slots=[LogSlot(at, Term(1), kind, "k", b"", Instant(0))]))
                ledger.write(Change(commit_to=at, sync=False))
            disk.go_dark()
        assert disk.survivors is not None
        with plugged_in(Disk.after(disk.survivors)) as vfs, Ledger(path, vfs=vfs) as ledger:
            found.add(ledger.get_head().index)
            ledger.write(Change(commit_to=Index(3)))
            assert (ledger.verify().is_valid, ledger.get_head().index) == (True, 3)

    assert found == heads
