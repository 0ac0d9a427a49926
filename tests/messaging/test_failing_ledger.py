"""Tests the event store with an unreadable ledger.

The store reads the ledger when the bot stops, even if the bot stops because the ledger's disk failed.
"""

import apsw
import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Index
from bot.log.memory import MemoryHistory
from bot.messaging.events.store import EventStore


class Unreadable(MemoryHistory):
    def get_entry(self, index: Index) -> None:
        raise apsw.IOError("the power is off")


def test_event_store_raises_outage_when_the_ledger_is_unreadable() -> None:
    with pytest.raises(Outage, match="the database cannot be read"):
        EventStore(None, Unreadable()).add_records((), Index(1))
