"""Encodes the committed log as JSON lines, which can be stored elsewhere and checked without ecos's database.

Texts are not included: an exported log refers to them by id only.
"""

import json
from base64 import b64decode, b64encode
from binascii import Error as Base64Error
from collections.abc import Iterable, Iterator

from bot.basics.vocabulary import Index, Instant, Term
from bot.log.chain import verify_chain
from bot.log.history import LogCheck
from bot.record.entry import CommittedEntry, Entry


def encode_line(committed: CommittedEntry, digest: bytes) -> bytes:
    """Encode one entry as one line of JSON in ASCII.

    The keys have a fixed order, the payload is in base64, and the hash is in hex.
    """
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


def parse_line(text: bytes) -> tuple[CommittedEntry, bytes]:
    """Parse a line that :func:`encode_line` wrote into an entry and its hash. Raises ``ValueError`` for
    anything else.
    """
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
    parsed_count = 0
    parse_error: str | None = None

    def parse_lines() -> Iterator[tuple[CommittedEntry, bytes]]:
        nonlocal parsed_count, parse_error
        for text in lines:
            try:
                row = parse_line(text)
            except ValueError as error:
                parse_error = str(error)
                return
            parsed_count += 1
            yield row

    verification = verify_chain(parse_lines())
    if verification.is_valid and parse_error is not None:
        return LogCheck(parsed_count, Index(parsed_count + 1), parse_error)
    return verification
