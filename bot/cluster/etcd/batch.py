"""Groups entries that are committed in one etcd transaction. Texts that do not fit into it are sent ahead."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field

from bot.basics.vocabulary import Instant, TextId
from bot.cluster.etcd import layout
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway
from bot.cluster.etcd.keys import Json, KeySpace, build_transaction, get_revision
from bot.cluster.etcd.layout import (
    ERASE_PREFIX,
    HEAD_KEY,
    LOG_PREFIX,
    MAX_TEXT_KEYS_PER_TRANSACTION,
    MAX_TRANSACTION_BYTES,
    STAGED_PREFIX,
    EtcdEntry,
    Position,
)
from bot.log.errors import Refused
from bot.log.history import LogSlot
from bot.record.entry import Proposal
from bot.record.text import Text

_ROW_OVERHEAD_BYTES = 40
_TEXT_ID_BYTES = 66


@dataclass(slots=True)
class Batch:
    """Log entries, with their texts, that are committed to etcd in one transaction."""

    id: str = ""
    rows: list[EtcdEntry] = field(default_factory=list)
    texts: dict[TextId, Text] = field(default_factory=dict)
    pieces: dict[str, bytes] = field(default_factory=dict)
    """The encoded pieces of the texts, by their keys in etcd."""
    size: int = 0
    """An upper bound for the bytes of the rows."""
    text_size: int = 0
    erases: bool = False
    """Whether one of the entries erases texts."""
    staged: dict[str, int] = field(default_factory=dict)
    """The revision of each key that lists texts which were sent ahead."""

    @staticmethod
    def from_entries(entries: Sequence[Proposal | LogSlot], stamped_at: Instant) -> Batch:
        """Build a batch from proposals or slots. Raises Refused if it is too large for etcd ever to accept."""
        batch = Batch()
        for entry in entries:
            term = entry.term if isinstance(entry, LogSlot) else None
            text_ids = tuple(text.id for text in entry.texts)
            row = EtcdEntry(entry.kind, entry.key, entry.payload, stamped_at, text_ids, term)
            batch.rows.append(row)
            batch.texts.update(zip(text_ids, entry.texts, strict=True))
            batch.size += len(entry.payload) + len((entry.kind + entry.key).encode())
            batch.size += _ROW_OVERHEAD_BYTES + _TEXT_ID_BYTES * len(text_ids)
            batch.erases |= term is None and bool(row.erased_texts)
        batch.pieces = layout.split_texts_into_pieces(batch.texts.values())
        batch.text_size = sum(map(len, batch.pieces.values()))
        if batch.size > MAX_TRANSACTION_BYTES or len(batch.partition_text_keys()) > MAX_TEXT_KEYS_PER_TRANSACTION:
            raise Refused(
                f"too large for etcd: {batch.size} bytes of entries, and {len(batch.texts)} texts "
                f"of {batch.text_size} bytes"
            )
        return batch

    def try_merge(self, other: Batch, max_bytes: int = MAX_TRANSACTION_BYTES) -> bool:
        """Add the entries of ``other`` if this batch is empty or both fit into one transaction, and return
        whether it did.
        """
        size = self.size + self.text_size + other.size + other.text_size
        if self.rows and (size > max_bytes or len(self.pieces) + len(other.pieces) > MAX_TEXT_KEYS_PER_TRANSACTION):
            return False
        self.rows += other.rows
        self.texts |= other.texts
        self.pieces |= other.pieces
        self.size += other.size
        self.text_size += other.text_size
        self.erases |= other.erases
        return True

    def partition_text_keys(self) -> list[list[str]]:
        """Split the keys of the text pieces into lists that each fit into one transaction."""
        parts: list[list[str]] = [[]]
        size = 0
        for key, piece in self.pieces.items():
            size += len(piece)
            if size > MAX_TRANSACTION_BYTES or len(parts[-1]) == MAX_TEXT_KEYS_PER_TRANSACTION:
                parts.append([])
                size = len(piece)
            parts[-1].append(key)
        return parts

    async def stage_texts(self, gateway: EtcdGateway, timeout: float = math.inf) -> None:
        """Write the texts to etcd ahead of the batch, if they do not fit into the batch's own transaction."""
        if self.size + self.text_size <= MAX_TRANSACTION_BYTES and len(self.pieces) <= MAX_TEXT_KEYS_PER_TRANSACTION:
            return
        for part_number, part in enumerate(self.partition_text_keys()):
            listing_key = f"{STAGED_PREFIX}{self.id}/{part_number}"
            puts = [gateway.keys.build_put(key, self.pieces[key]) for key in part]
            puts.append(gateway.keys.build_put(listing_key, layout.encode_value(part)))
            self.staged[listing_key] = get_revision(
                await gateway.call(TRANSACTION_PATH, build_transaction(puts), timeout)
            )

    def build_conditions(self, keys: KeySpace, position: Position) -> list[Json]:
        """Return the conditions under which etcd may commit this batch, for a writer that has read up to ``position``.

        Once a condition is false it stays false, so a late copy of a refused transaction is refused too.
        """
        return [
            keys.require_revision(layout.build_batch_key(position.batches, self.id), 0),
            keys.require_revision(position.key, position.revision),
            keys.require_version_below(HEAD_KEY, position.batches + layout.WINDOW_BATCHES),
            *(keys.require_revision(listing_key, revision) for listing_key, revision in self.staged.items()),
        ]

    def build_writes(self, keys: KeySpace, position: Position) -> list[Json]:
        """Return the etcd operations that commit this batch, for a writer that has read up to ``position``."""
        key = layout.build_batch_key(position.batches, self.id)
        writes = [keys.build_put(key, layout.encode_value(self.rows)), keys.build_put(HEAD_KEY, self.id.encode())]
        if self.erases:
            writes.append(keys.build_put(ERASE_PREFIX + key.removeprefix(LOG_PREFIX)))
        if self.staged:
            return [*writes, keys.build_delete(f"{STAGED_PREFIX}{self.id}/")]
        return [*writes, *(keys.build_put(name, piece) for name, piece in self.pieces.items())]
