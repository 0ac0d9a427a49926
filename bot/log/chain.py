"""Computes the hash chain over committed entries, and the values that are set at commit: time, ``first`` and hash.

The chain reveals corruption. It reveals forgery only if the head's hash is also kept elsewhere.
"""

from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from struct import Struct

from bot.basics.vocabulary import Index, Instant
from bot.log.history import DEDUPLICATION_WINDOW_MS, CommittedHead, LogCheck, LogSlot
from bot.record.entry import CommittedEntry, Entry

_FIXED_FIELDS = Struct(">QQqBIII")
"""The layout of the fixed-size fields that go into the hash of an entry."""
_EMPTY_SHA256 = sha256()
"""An empty hash object that is copied for each entry, since OpenSSL sets up a new one more slowly."""


def hash_entry(previous: bytes, committed: CommittedEntry) -> bytes:
    """Return the hash of one entry, given the hash of its predecessor (32 zero bytes before the first entry).

    It is ``sha256(previous ‖ index u64 ‖ term u64 ‖ recorded_at i64 ‖ first u8 ‖ len(kind) u32 ‖ len(key) u32
    ‖ len(payload) u32 ‖ kind ‖ key ‖ payload)``, big-endian, with kind and key as UTF-8.
    """
    entry = committed.entry
    kind = entry.kind.encode()
    key = entry.key.encode()
    fixed_fields = _FIXED_FIELDS.pack(
        entry.index, entry.term, entry.recorded_at, committed.first, len(kind), len(key), len(entry.payload)
    )
    digest = _EMPTY_SHA256.copy()
    digest.update(b"".join((previous, fixed_fields, kind, key, entry.payload)))
    return digest.digest()


def build_committed_entries(
    head: CommittedHead,
    slots: Sequence[LogSlot],
    first_times: Mapping[tuple[str, str], Instant],
    once_kinds: frozenset[str],
) -> list[tuple[CommittedEntry, bytes]]:
    """Turn the ``slots`` that follow ``head`` into committed entries, and return each with its hash.

    This sets the recorded time and ``first`` of each. ``first_times`` maps (kind, key) to the time when its
    last ``first`` entry was recorded. It needs only the keys of those ``slots`` whose kind is in
    ``once_kinds``.
    """
    updated_first_times = dict(first_times)
    time = head.recorded_at
    digest = head.hash
    hashed_entries = []
    for slot in slots:
        time = slot.stamped_at if time is None else max(time, slot.stamped_at)
        is_first = True
        if slot.kind in once_kinds:
            cause = (slot.kind, slot.key)
            last_first_time = updated_first_times.get(cause)
            is_first = last_first_time is None or time - last_first_time >= DEDUPLICATION_WINDOW_MS
            if is_first:
                updated_first_times[cause] = time
        entry = Entry(
            index=slot.index, term=slot.term, kind=slot.kind, key=slot.key, payload=slot.payload, recorded_at=time
        )
        committed = CommittedEntry(entry, is_first)
        digest = hash_entry(digest, committed)
        hashed_entries.append((committed, digest))
    return hashed_entries


def verify_chain(rows: Iterable[tuple[CommittedEntry, bytes]]) -> LogCheck:
    """Check the order, the times and the hashes of a whole log, from its first entry on."""
    digest = bytes(32)
    time = None
    checked_count = 0
    for committed, stored_hash in rows:
        entry = committed.entry
        expected_index = Index(checked_count + 1)
        if entry.index != expected_index:
            return LogCheck(checked_count, expected_index, f"entry {expected_index} is missing")
        if time is not None and entry.recorded_at < time:
            return LogCheck(checked_count, expected_index, "recorded before its predecessor")
        digest = hash_entry(digest, committed)
        if digest != stored_hash:
            return LogCheck(checked_count, expected_index, "hash does not match the content")
        time = entry.recorded_at
        checked_count += 1
    return LogCheck(checked_count)
