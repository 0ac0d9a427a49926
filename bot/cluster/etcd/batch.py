"""Entries that are committed in one transaction. Texts that do not fit into it are sent ahead."""

import math
from collections.abc import Sequence
from dataclasses import dataclass, field

from bot.cluster.etcd import layout
from bot.cluster.etcd.gateway import TXN, Gateway
from bot.cluster.etcd.keys import Json, Keys, revision_of, transaction
from bot.cluster.etcd.layout import ERASE, HEAD, LOG, OPERATIONS, REQUEST, STAGED, Position, Row
from bot.log.history import Slot
from bot.log.outcome import Refused
from bot.record.entry import Proposal
from bot.record.text import Text
from bot.vocabulary import Instant, TextId

_ROW_BYTES = 40
_ID_BYTES = 66


@dataclass(slots=True)
class Batch:
    """``size``: bytes of the rows, at most. ``staged``: the revision of each key that lists texts sent ahead."""

    id: str = ""
    rows: list[Row] = field(default_factory=list)
    texts: dict[TextId, Text] = field(default_factory=dict)
    pieces: dict[str, bytes] = field(default_factory=dict)
    size: int = 0
    text_size: int = 0
    erases: bool = False
    staged: dict[str, int] = field(default_factory=dict)

    @staticmethod
    def of(entries: Sequence[Proposal | Slot], stamp: Instant) -> "Batch":
        """Raises Refused if etcd can never take it."""
        batch = Batch()
        for one in entries:
            term = one.term if isinstance(one, Slot) else None
            ids = tuple(text.id for text in one.texts)
            row = Row(one.kind, one.key, one.payload, stamp, ids, term)
            batch.rows.append(row)
            batch.texts.update(zip(ids, one.texts, strict=True))
            batch.size += len(one.payload) + len((one.kind + one.key).encode())
            batch.size += _ROW_BYTES + _ID_BYTES * len(ids)
            batch.erases |= term is None and bool(row.erases)
        batch.pieces = layout.pieces_of(batch.texts.values())
        batch.text_size = sum(map(len, batch.pieces.values()))
        if batch.size > REQUEST or len(batch.parts()) > OPERATIONS:
            raise Refused(
                f"too large for etcd: {batch.size} bytes of entries, and {len(batch.texts)} texts "
                f"of {batch.text_size} bytes"
            )
        return batch

    def add(self, other: "Batch", limit: int = REQUEST) -> bool:
        """Take the entries of ``other`` if this batch is empty, or if both fit into one transaction."""
        size = self.size + self.text_size + other.size + other.text_size
        if self.rows and (size > limit or len(self.pieces) + len(other.pieces) > OPERATIONS):
            return False
        self.rows += other.rows
        self.texts |= other.texts
        self.pieces |= other.pieces
        self.size += other.size
        self.text_size += other.text_size
        self.erases |= other.erases
        return True

    def parts(self) -> list[list[str]]:
        """The keys of the texts, in lists that each fit into a transaction."""
        parts: list[list[str]] = [[]]
        size = 0
        for key, piece in self.pieces.items():
            size += len(piece)
            if size > REQUEST or len(parts[-1]) == OPERATIONS:
                parts.append([])
                size = len(piece)
            parts[-1].append(key)
        return parts

    async def stage(self, gateway: Gateway, timeout: float = math.inf) -> None:
        """Send the texts ahead, if they need it."""
        if self.size + self.text_size <= REQUEST and len(self.pieces) <= OPERATIONS:
            return
        for n, part in enumerate(self.parts()):
            listing = f"{STAGED}{self.id}/{n}"
            puts = [gateway.keys.put(key, self.pieces[key]) for key in part]
            puts.append(gateway.keys.put(listing, layout.encode(part)))
            self.staged[listing] = revision_of(await gateway.call(TXN, transaction(puts), timeout))

    def conditions(self, keys: Keys, seen: Position) -> list[Json]:
        """Once one is false it stays false, so a late copy of a refused transaction is refused too."""
        return [
            keys.written_at(layout.log_key(seen.batches, self.id), 0),
            keys.written_at(seen.key, seen.revision),
            keys.version_below(HEAD, seen.batches + layout.WINDOW),
            *(keys.written_at(listing, revision) for listing, revision in self.staged.items()),
        ]

    def writes(self, keys: Keys, seen: Position) -> list[Json]:
        key = layout.log_key(seen.batches, self.id)
        writes = [keys.put(key, layout.encode(self.rows)), keys.put(HEAD, self.id.encode())]
        if self.erases:
            writes.append(keys.put(ERASE + key.removeprefix(LOG)))
        if self.staged:
            return [*writes, keys.delete(f"{STAGED}{self.id}/")]
        return [*writes, *(keys.put(name, piece) for name, piece in self.pieces.items())]
