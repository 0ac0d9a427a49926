"""The hash chain over committed entries, and the values that are set at commit: time, ``first`` and hash.

The chain reveals corruption. It reveals forgery only if the head's hash is also kept elsewhere.
"""

from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from struct import Struct

from bot.log.history import RETENTION, Head, LogCheck, Slot
from bot.record.entry import CommittedEntry, Entry
from bot.vocabulary import Index, Instant

_FIXED = Struct(">QQqBIII")
_SHA256 = sha256()
"""Copied for each entry, since OpenSSL sets up a new one more slowly."""


def link(previous: bytes, committed: CommittedEntry) -> bytes:
    """Hash of one entry, given its predecessor's (32 zero bytes before the first).

    ``sha256(previous ‖ index u64 ‖ term u64 ‖ recorded_at i64 ‖ first u8 ‖ len(kind) u32 ‖
    len(key) u32 ‖ len(payload) u32 ‖ kind ‖ key ‖ payload)``, big-endian, kind and key as UTF-8.
    """
    entry = committed.entry
    kind = entry.kind.encode()
    key = entry.key.encode()
    fixed = _FIXED.pack(
        entry.index,
        entry.term,
        entry.recorded_at,
        committed.first,
        len(kind),
        len(key),
        len(entry.payload),
    )
    digest = _SHA256.copy()
    digest.update(b"".join((previous, fixed, kind, key, entry.payload)))
    return digest.digest()


def settle(
    head: Head,
    slots: Sequence[Slot],
    known: Mapping[tuple[str, str], Instant],
    once_kinds: frozenset[str],
) -> list[tuple[CommittedEntry, bytes]]:
    """Commit ``slots`` after ``head``: set the recorded time, ``first`` and hash of each.

    ``known`` maps (kind, key) to the time when its last ``first`` entry was recorded. It needs only
    the keys of ``slots`` whose kind is in ``once_kinds``.
    """
    seen = dict(known)
    time = head.recorded_at
    digest = head.hash
    settled = []
    for slot in slots:
        time = slot.stamped_at if time is None else max(time, slot.stamped_at)
        first = True
        if slot.kind in once_kinds:
            cause = (slot.kind, slot.key)
            before = seen.get(cause)
            first = before is None or time - before >= RETENTION
            if first:
                seen[cause] = time
        entry = Entry(
            index=slot.index,
            term=slot.term,
            kind=slot.kind,
            key=slot.key,
            payload=slot.payload,
            recorded_at=time,
        )
        committed = CommittedEntry(entry, first)
        digest = link(digest, committed)
        settled.append((committed, digest))
    return settled


def audit(rows: Iterable[tuple[CommittedEntry, bytes]]) -> LogCheck:
    """Check a whole log from its first entry: order, times, hashes."""
    digest = bytes(32)
    time = None
    checked = 0
    for committed, claimed in rows:
        entry = committed.entry
        expected = Index(checked + 1)
        if entry.index != expected:
            return LogCheck(checked, expected, f"entry {expected} is missing")
        if time is not None and entry.recorded_at < time:
            return LogCheck(checked, expected, "recorded before its predecessor")
        digest = link(digest, committed)
        if digest != claimed:
            return LogCheck(checked, expected, "hash does not match the content")
        time = entry.recorded_at
        checked += 1
    return LogCheck(checked)
