"""``ecos group init`` copies the founder's whole log into etcd."""

from contextlib import closing

import pytest

from bot.basics.vocabulary import Index
from bot.cluster.etcd.founding import _split_log_into_batches
from bot.log.history import Change
from bot.log.ledger import Ledger
from tests.log.harness import make_slots

pytestmark = pytest.mark.slow


def test_upload_has_every_committed_entry_although_the_ledger_returns_short_pages(tmp_path):
    with closing(Ledger(tmp_path / "ledger")) as ledger:
        ledger.write(Change(slots=make_slots(1, 42, size=10_000), commit_to=Index(40)))
        assert len(ledger.slots(Index(0))) < 40
        batches = _split_log_into_batches(ledger, "founder")
        keys = [row.key for batch in batches for row in batch.rows]
    assert keys == [f"key {index}" for index in range(1, 41)]
