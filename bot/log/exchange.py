"""The committed log as JSON lines, to store elsewhere and to check without ecos's database.

Texts are not included: an exported log refers to them by id only.
"""

import json
from base64 import b64decode, b64encode
from binascii import Error as Base64Error
from collections.abc import Iterable, Iterator

from bot.log.chain import audit
from bot.log.history import LogCheck
from bot.record.entry import CommittedEntry, Entry
from bot.vocabulary import Index, Instant, Term


def line(committed: CommittedEntry, digest: bytes) -> bytes:
    """One entry as one line: ASCII, keys in this order, payload in base64, hash in hex."""
    entry = committed.entry
    fields = {
        "index": entry.index,
        "term": entry.term,
        "kind": entry.kind,
        "key": entry.key,
        "recorded_at": entry.recorded_at,
        "first": committed.first,
        "hash": digest.hex(),
        "payload": b64encode(entry.payload).decode("ascii"),
    }
    return json.dumps(fields, separators=(",", ":")).encode("ascii") + b"\n"


def parse(text: bytes) -> tuple[CommittedEntry, bytes]:
    """The inverse of :func:`line`. Raises ``ValueError`` for anything else."""
    try:
        fields = json.loads(text)
        entry = Entry(
            index=Index(int(fields["index"])),
            term=Term(int(fields["term"])),
            kind=str(fields["kind"]),
            key=str(fields["key"]),
            payload=b64decode(fields["payload"], validate=True),
            recorded_at=Instant(int(fields["recorded_at"])),
        )
        return CommittedEntry(entry, bool(fields["first"])), bytes.fromhex(fields["hash"])
    except (KeyError, TypeError, Base64Error) as error:
        raise ValueError(f"not a line of an exported log: {text[:80]!r}") from error


def verify_export(lines: Iterable[bytes]) -> LogCheck:
    """Check an exported log as the ledger checks itself. A line that cannot be parsed counts as the bad index."""
    read = 0
    unreadable: str | None = None

    def rows() -> Iterator[tuple[CommittedEntry, bytes]]:
        nonlocal read, unreadable
        for text in lines:
            try:
                row = parse(text)
            except ValueError as error:
                unreadable = str(error)
                return
            read += 1
            yield row

    verdict = audit(rows())
    if verdict.holds and unreadable is not None:
        return LogCheck(read, Index(read + 1), unreadable)
    return verdict
