"""Loads the golden log, a fixed event log that is never regenerated, and its expected state hash for each
fold version.
"""

import json
from pathlib import Path

from bot.basics.vocabulary import Index, Instant, Term
from bot.record.entry import CommittedEntry, Entry

GOLDEN_FOLDER = Path(__file__).parent / "golden"
STATE_HASHES: dict[str, str] = json.loads((GOLDEN_FOLDER / "hashes.json").read_text("utf-8"))
"""The hash of the state that results from the golden log, by fold version."""


def golden_log() -> list[CommittedEntry]:
    """Return the committed entries of the golden log."""
    lines = (GOLDEN_FOLDER / "log.jsonl").read_text("utf-8").splitlines()
    return [_parse_log_row(*json.loads(line)) for line in lines]


def _parse_log_row(*row: object) -> CommittedEntry:
    index, term, kind, key, payload, recorded_at, first = row
    assert isinstance(index, int)
    assert isinstance(term, int)
    assert isinstance(recorded_at, int)
    entry = Entry(Index(index), Term(term), str(kind), str(key), str(payload).encode(), Instant(recorded_at))
    return CommittedEntry(entry, bool(first))
