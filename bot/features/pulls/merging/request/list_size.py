"""Says whether the list of a merge can be recorded."""

from bot.record.codec import to_bytes
from bot.record.entry import MAX_ENTRY_BYTES

MAX_LIST_BYTES = MAX_ENTRY_BYTES * 9 // 10
"""The rest of an entry is for the versions of the items that its decision has read."""


def fits_into_one_entry(*records: object) -> bool:
    return sum(len(to_bytes(record)) for record in records) <= MAX_LIST_BYTES
