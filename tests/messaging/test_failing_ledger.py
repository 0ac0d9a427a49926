"""The store of events reads the ledger when the bot stops, also if it stops because that disk failed."""

import apsw
import pytest

from bot.errors import Outage
from bot.log.memory import MemoryHistory
from bot.messaging.events.store import EventStore
from bot.vocabulary import Index


class Unreadable(MemoryHistory):
    def get_entry(self, index: Index) -> None:
        raise apsw.IOError("the power is off")


def test_it_is_an_outage() -> None:
    with pytest.raises(Outage, match="the ledger cannot be read"):
        EventStore(None, Unreadable()).add_records((), Index(1))
