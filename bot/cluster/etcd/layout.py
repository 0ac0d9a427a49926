"""The keys of one group in etcd, and their values.

::

    founded                 the end of the founder's log; written when all of it is there
    now/head                written with each batch, so its version is the number of batches
    now/leader              the replica that leads or may take the lead, with a lease
    log/<seen>/<batch>      the entries of one batch, without texts
    text/<text>/<piece>     a text
    erase/<seen>/<batch>    the texts that this batch erases are not deleted yet
    staged/<batch>/<n>      keys of texts that were sent ahead of a batch that is not committed yet

The order of the log is that of the batches' revisions, so replicas append without conflicts. etcd cannot look keys up
by revision. Therefore a key says how many batches its writer had ``seen``, and is refused if that is :data:`WINDOW` or
more behind. The batches after any position are then in a short range of keys, also after a compaction.
"""

import zlib
from collections.abc import Iterable, Sequence
from typing import TypeVar

import msgspec

from bot.cluster import frame
from bot.errors import BrokenInvariant
from bot.log.history import NO_TERM, START_INDEX
from bot.record.codec import list_erased_texts
from bot.record.entry import Entry, Proposal
from bot.record.text import Text
from bot.vocabulary import Index, Instant, Term, TextId

FOUNDED = "founded"
NOW = "now/"
HEAD = "now/head"
LEADER = "now/leader"
LOG = "log/"
TEXT = "text/"
ERASE = "erase/"
STAGED = "staged/"

WINDOW = 32
OPERATIONS = 100
"""Keys of texts in one transaction. etcd takes 128 operations."""
REQUEST = 1_300_000
"""Bytes of values in one transaction. etcd takes 1.5 MiB, with the keys."""
PIECE = REQUEST // 4

_Value = TypeVar("_Value")


class Row(msgspec.Struct, array_like=True, frozen=True):
    """One entry. Only those of the founder have a ``term``; that of others follows from their place."""

    kind: str
    key: str
    payload: bytes
    stamped_at: Instant
    texts: tuple[TextId, ...] = ()
    term: Term | None = None

    @property
    def erases(self) -> tuple[TextId, ...]:
        return list_erased_texts(
            Entry(START_INDEX, NO_TERM, self.kind, self.key, self.payload, self.stamped_at)
        )


class Position(msgspec.Struct, array_like=True, frozen=True):
    """After so many ``batches``, of which the last has this key and revision. The ledger stores it as a mark."""

    batches: int = 0
    key: str = "none"
    revision: int = 0


class Founded(msgspec.Struct, frozen=True):
    index: Index
    digest: bytes
    position: Position


def encode(value: object) -> bytes:
    return zlib.compress(msgspec.msgpack.encode(value), 1)


def decode(data: bytes, kind: type[_Value]) -> _Value:
    try:
        return msgspec.msgpack.decode(zlib.decompress(data), type=kind)
    except (msgspec.MsgspecError, zlib.error, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"a value in etcd was not written by this ecos: {error}") from error


def log_from(seen: int) -> str:
    return f"{LOG}{max(seen, 0):012}"


def log_key(seen: int, batch: str) -> str:
    return f"{log_from(seen)}/{batch}"


def text_keys(text: TextId) -> str:
    return f"{TEXT}{text}/"


def pieces_of(texts: Iterable[Text]) -> dict[str, bytes]:
    pieces = {}
    for text in texts:
        data = frame.to_bytes(Proposal("", "", b"", (text,)))
        for n, start in enumerate(range(0, len(data), PIECE)):
            pieces[f"{text_keys(text.id)}{n:03}"] = data[start : start + PIECE]
    return pieces


def text_of(pieces: Sequence[bytes]) -> Text:
    return frame.from_bytes(b"".join(pieces)).texts[0]
