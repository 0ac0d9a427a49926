"""Builds numbered log entries, and commits them to a ledger."""

from bot.basics.vocabulary import Index, Instant, Term
from bot.log.history import Change, LogSlot
from bot.log.ledger import Ledger
from bot.record.text import Text


def make_slots(first: int, last: int, *texts: Text, size: int = 100) -> list[LogSlot]:
    """Return log slots with the indexes ``first`` to ``last``, each of which carries ``texts``."""
    return [
        LogSlot(Index(i), Term(1), "received", f"key {i}", f"{i:04} ".encode() * size, Instant(i), texts)
        for i in range(first, last + 1)
    ]


def commit_entries(ledger: Ledger, first: int, last: int, *texts: Text) -> None:
    """Write and commit entries with the indexes ``first`` to ``last``, each of which carries ``texts``."""
    ledger.write(Change(slots=make_slots(first, last, *texts), commit_to=Index(last)))
