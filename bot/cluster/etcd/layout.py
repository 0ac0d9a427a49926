"""Defines the keys of one group in etcd, and their values.

::

    founded                 the end of the founder's log; written when all of it is there
    now/head                written with each batch, so its version is the number of batches
    now/leader              the replica that leads or may take the lead, with a lease
    log/<seen>/<batch>      the entries of one batch, without texts
    text/<text>/<piece>     a text
    erase/<seen>/<batch>    the texts that this batch erases are not deleted yet
    staged/<batch>/<n>      keys of texts that were sent ahead of a batch that is not committed yet

The order of the log is that of the batches' revisions, so replicas append without conflicts. etcd cannot look
keys up by revision. Therefore a key says how many batches its writer had ``seen``, and is refused if that is
:data:`WINDOW_BATCHES` or more behind. The batches after any position are then in a short range of keys, also
after a compaction.
"""

import zlib
from collections.abc import Iterable, Sequence

import msgspec

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Index, Instant, Term, TextId
from bot.cluster import frame
from bot.log.history import NO_TERM, START_INDEX
from bot.record.codec import list_erased_texts
from bot.record.entry import Entry, Proposal
from bot.record.text import Text

FOUNDED_KEY = "founded"
NOW_PREFIX = "now/"
HEAD_KEY = "now/head"
LEADER_KEY = "now/leader"
LOG_PREFIX = "log/"
TEXT_PREFIX = "text/"
ERASE_PREFIX = "erase/"
STAGED_PREFIX = "staged/"

WINDOW_BATCHES = 32
"""A batch is refused if its writer is this many batches or more behind."""
MAX_TEXT_KEYS_PER_TRANSACTION = 100
"""The most keys of texts in one transaction. etcd accepts 128 operations."""
MAX_TRANSACTION_BYTES = 1_300_000
"""The most bytes of values in one transaction. etcd accepts 1.5 MiB, including the keys."""
TEXT_PIECE_BYTES = MAX_TRANSACTION_BYTES // 4


class EtcdEntry(msgspec.Struct, array_like=True, frozen=True):
    """One log entry as etcd stores it, with the ids of its texts."""

    kind: str
    key: str
    payload: bytes
    stamped_at: Instant
    texts: tuple[TextId, ...] = ()
    term: Term | None = None
    """The term, which only the founder's entries have. That of other entries follows from their place in the log."""

    @property
    def erased_texts(self) -> tuple[TextId, ...]:
        """The ids of the texts that this entry erases."""
        return list_erased_texts(Entry(START_INDEX, NO_TERM, self.kind, self.key, self.payload, self.stamped_at))


class Position(msgspec.Struct, array_like=True, frozen=True):
    """A position in the log in etcd: the number of batches so far, and the key and revision of the last one.

    The ledger stores it as the mark of a slot.
    """

    batches: int = 0
    key: str = "none"
    revision: int = 0


class FoundingRecord(msgspec.Struct, frozen=True):
    """The end of the founder's log: the index and hash of its last entry, and its position in etcd."""

    index: Index
    digest: bytes
    position: Position


def encode_value(value: object) -> bytes:
    """Encode ``value`` for etcd, as compressed msgpack."""
    return zlib.compress(msgspec.msgpack.encode(value), 1)


def decode_value[Value](data: bytes, value_type: type[Value]) -> Value:
    """Decode a value that :func:`encode_value` wrote. Raises ``BrokenInvariant`` for other bytes."""
    try:
        return msgspec.msgpack.decode(zlib.decompress(data), type=value_type)
    except (msgspec.MsgspecError, zlib.error, UnicodeDecodeError) as error:
        raise BrokenInvariant(f"a value in etcd was not written by this ecos: {error}") from error


def build_log_prefix(seen_batches: int) -> str:
    """Return the start of the keys of those batches whose writers had seen this many batches."""
    return f"{LOG_PREFIX}{max(seen_batches, 0):012}"


def build_batch_key(seen_batches: int, batch_id: str) -> str:
    return f"{build_log_prefix(seen_batches)}/{batch_id}"


def build_text_prefix(text: TextId) -> str:
    """Return the prefix of the keys under which the pieces of a text are stored."""
    return f"{TEXT_PREFIX}{text}/"


def split_texts_into_pieces(texts: Iterable[Text]) -> dict[str, bytes]:
    """Encode ``texts``, and return their pieces by their keys in etcd."""
    pieces = {}
    for text in texts:
        data = frame.encode_proposal(Proposal("", "", b"", (text,)))
        for piece_number, start in enumerate(range(0, len(data), TEXT_PIECE_BYTES)):
            pieces[f"{build_text_prefix(text.id)}{piece_number:03}"] = data[start : start + TEXT_PIECE_BYTES]
    return pieces


def join_text_pieces(pieces: Sequence[bytes]) -> Text:
    return frame.decode_proposal(b"".join(pieces)).texts[0]
