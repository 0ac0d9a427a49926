"""Copies the log from etcd into this replica's ledger. Each read also checks that etcd still has what was copied."""

import asyncio
import math
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from copy import replace
from time import monotonic

from bot.basics.errors import BrokenInvariant, Misconfigured
from bot.basics.vocabulary import Index, Term, TextId
from bot.cluster.etcd import layout
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway, TooLarge
from bot.cluster.etcd.keys import ABSENT_KEY, Json, Stored, build_transaction, get_first_or_absent, get_revision
from bot.cluster.etcd.layout import (
    FOUNDED_KEY,
    HEAD_KEY,
    LEADER_KEY,
    LOG_PREFIX,
    WINDOW_BATCHES,
    EtcdEntry,
    FoundingRecord,
    Position,
)
from bot.log.history import NO_TERM, Change, History, LogSlot
from bot.log.port import TERM_STARTED
from bot.log.tail import LogTail
from bot.record.text import Text

BATCHES_PER_READ = 2 * WINDOW_BATCHES
"""The most batches that are read at once. It exceeds the window, so the answer to a commit includes the
committed batch.
"""
POLL_INTERVAL_SECONDS = 0.5
"""The time between two reads when the watch reports nothing."""

StoredCallback = Callable[[Sequence[LogSlot]], None]
"""A function that is called with the slots of a batch as soon as they are in the ledger."""


class LogMirror:
    """Copies the log from etcd into this replica's ledger, and commits this replica's batches to etcd."""

    def __init__(self, history: History, gateway: EtcdGateway) -> None:
        last = history.get_entry(history.get_head().index)
        self.tail = LogTail(history)
        self.term = last.entry.term if last else NO_TERM
        """The term of the ledger's last entry."""
        self.term_start_revision = 0
        """The revision that started ``term``, if this process copied that entry, and otherwise 0."""
        self.leader_key = ABSENT_KEY
        """The leader's key, as it was last read."""
        self.position = Position()
        self.synced_at = -math.inf
        """When the ledger last had everything that a read of etcd showed."""
        self.on_change: Callable[[], None] = lambda: None
        """Is called before and after entries are added to the tail."""
        self.ready = asyncio.Event()
        """An event that is set once the ledger has caught up with etcd for the first time."""
        self._history = history
        self._gateway = gateway
        self._keys = gateway.keys
        self._last_read_revision = 0
        self._pending_batches: dict[str, tuple[Batch, StoredCallback]] = {}
        self._read_needed = asyncio.Event()
        self._next_read = asyncio.Event()
        self._copy_lock = asyncio.Lock()
        self._write_executor = ThreadPoolExecutor(1, thread_name_prefix="log-writer")

    async def run(self) -> None:
        """Copy new batches from etcd into the ledger until cancelled."""
        await self._restore_position()
        while True:
            self._read_needed.clear()
            this_read, self._next_read = self._next_read, asyncio.Event()
            batch_count = await self._read_and_copy()
            while self.position.batches < batch_count:
                await self._read_and_copy()
            self.synced_at = monotonic()
            self.ready.set()
            this_read.set()
            await wait_for_event(self._read_needed, POLL_INTERVAL_SECONDS)

    def on_watch_event(self, written: Stored | None) -> None:
        """Schedule a read of etcd after a write, unless the answer to a commit of this replica brings the same news."""
        if written is None or (
            written.revision > self.position.revision and written.value.decode() not in self._pending_batches
        ):
            self._read_needed.set()

    async def catch_up(self) -> None:
        """Wait until the ledger has everything that was committed before this call."""
        self._read_needed.set()
        await self._next_read.wait()

    async def commit_batch(
        self,
        batch: Batch,
        on_stored: StoredCallback,
        conditions: Sequence[Json] = (),
        extra_writes: Sequence[Json] = (),
    ) -> bool:
        """Try to commit ``batch`` to etcd, and return whether it is in the log.

        ``on_stored`` is called as soon as the batch is in the ledger.
        """
        position, keys = self.position, self._keys
        reads = self._build_reads(position)
        body = build_transaction(
            [*batch.build_writes(keys, position), *extra_writes, *reads],
            [*batch.build_conditions(keys, position), *conditions],
            reads,
        )
        self._pending_batches[batch.id] = (batch, on_stored)
        try:
            await self._process_read_results(position, await self._gateway.call(TRANSACTION_PATH, body))
            return batch.id not in self._pending_batches
        finally:
            self._pending_batches.pop(batch.id, None)

    async def close(self) -> None:
        """Wait for a write to the ledger that has begun."""
        await asyncio.to_thread(self._write_executor.shutdown)

    async def _restore_position(self) -> None:
        """Check that etcd has this group's whole log, and find the position up to which the ledger has copied it."""
        keys, head = self._keys, self._history.get_head()
        reads = [keys.build_get(LOG_PREFIX, count_only=True), keys.build_get(FOUNDED_KEY), keys.build_get(HEAD_KEY)]
        answer = await self._gateway.call(TRANSACTION_PATH, build_transaction(reads))
        _, founded, head_key = map(get_first_or_absent, keys.parse_get_results(answer))
        if founded is ABSENT_KEY:
            raise self._build_lost_log_error("has no log")
        if int(answer["responses"][0]["response_range"].get("count", 0)) != head_key.version:
            raise self._build_lost_log_error("has lost a part of the log")
        self._founded = layout.decode_value(founded.value, FoundingRecord)
        self._check_founding_hash()
        if head.index == self._founded.index:
            self.position = self._founded.position
        elif head.index:
            (last,) = self._history.slots(Index(head.index - 1), 1)
            try:
                self.position = layout.decode_value(last.mark, Position)
            except BrokenInvariant:
                raise self._build_foreign_ledger_error() from None

    def _build_reads(self, position: Position) -> list[Json]:
        """Return the etcd reads for the batch at ``position``, the head, the leader, and the batches after
        ``position``.
        """
        return [
            self._keys.build_get(position.key, keys_only=True),
            self._keys.build_get(HEAD_KEY),
            self._keys.build_get(LEADER_KEY),
            self._keys.build_get(
                layout.build_log_prefix(position.batches - WINDOW_BATCHES),
                layout.build_log_prefix(position.batches + BATCHES_PER_READ),
                min_mod_revision=str(position.revision + 1),
            ),
        ]

    async def _read_and_copy(self) -> int:
        """Read the next batches from etcd and copy them into the ledger. Returns the number of batches in etcd."""
        position = self.position
        return await self._process_read_results(
            position, await self._gateway.call(TRANSACTION_PATH, build_transaction(self._build_reads(position)))
        )

    async def _process_read_results(self, position: Position, answer: Json) -> int:
        """Check and copy what the reads of :meth:`_build_reads` found. Returns the number of batches in etcd."""
        last, head, leader, candidates = self._keys.parse_get_results(answer)
        total = get_first_or_absent(head).version
        batches = sorted(candidates, key=lambda batch: batch.revision)[:BATCHES_PER_READ]
        if get_first_or_absent(last).revision != position.revision or len(batches) != min(
            BATCHES_PER_READ, total - position.batches
        ):
            raise self._build_lost_log_error("has lost or rolled back the log")
        if get_revision(answer) > self._last_read_revision:
            self._last_read_revision, self.leader_key = (get_revision(answer), get_first_or_absent(leader))
            self.on_change()
        async with self._copy_lock:
            while new_batches := batches[self.position.batches - position.batches :]:
                founder_batches_left = self._founded.position.batches - self.position.batches
                await self._write_batches_to_ledger(
                    new_batches[:founder_batches_left] if founder_batches_left > 0 else new_batches
                )
        return total

    async def _write_batches_to_ledger(self, batches: Sequence[Stored]) -> None:
        """Commit the entries of ``batches`` to the ledger, and notify the readers and the senders of these batches."""
        rows = [layout.decode_value(batch.value, list[EtcdEntry]) for batch in batches]
        texts = await self._fetch_texts({text for batch_rows in rows for row in batch_rows for text in row.texts})
        index, term, term_start_revision = self.tail.head_index, self.term, self.term_start_revision
        slots: list[LogSlot] = []
        slices_by_batch: dict[str, slice] = {}
        for batch, batch_rows in zip(batches, rows, strict=True):
            slices_by_batch[batch.key.rpartition("/")[2]] = slice(len(slots), len(slots) + len(batch_rows))
            for row in batch_rows:
                if row.term is not None:
                    term = row.term
                elif row.kind == TERM_STARTED:
                    term, term_start_revision = Term(term + 1), batch.revision
                index = Index(index + 1)
                row_texts = tuple(texts[text] for text in row.texts if text in texts)
                slots.append(LogSlot(index, term, row.kind, row.key, row.payload, row.stamped_at, row_texts))
        last = batches[-1]
        position = Position(self.position.batches + len(batches), last.key, last.revision)
        slots[-1] = replace(slots[-1], mark=layout.encode_value(position))
        vote = self._history.get_vote()
        new_vote = replace(vote, term=term, candidate=None) if term > vote.term else None
        committed = await asyncio.get_running_loop().run_in_executor(
            self._write_executor, self._history.write, Change(new_vote, slots=slots, commit_to=index)
        )
        self._check_founding_hash()
        self.position, self.term, self.term_start_revision = position, term, term_start_revision
        self.tail.add_entries(committed)
        self.on_change()
        for batch_id in slices_by_batch.keys() & self._pending_batches.keys():
            _, on_stored = self._pending_batches.pop(batch_id)
            on_stored(slots[slices_by_batch[batch_id]])

    async def _fetch_texts(self, text_ids: set[TextId]) -> dict[TextId, Text]:
        """Return the texts with these ids, from this replica's pending batches or from etcd.

        A text that etcd does not have is left out: a later entry erases it.
        """
        texts = {
            stored_id: text for batch, _ in self._pending_batches.values() for stored_id, text in batch.texts.items()
        }
        reads = [self._keys.build_get(layout.build_text_prefix(text)) for text in text_ids - texts.keys()]
        reads_per_call = layout.MAX_TEXT_KEYS_PER_TRANSACTION
        while reads:
            try:
                answer = await self._gateway.call(TRANSACTION_PATH, build_transaction(reads[:reads_per_call]))
            except TooLarge:
                if (reads_per_call := min(reads_per_call, len(reads)) // 2) == 0:
                    raise
                continue
            del reads[:reads_per_call]
            for pieces in filter(None, self._keys.parse_get_results(answer)):
                text = layout.join_text_pieces([piece.value for piece in pieces])
                texts[text.id] = text
        return texts

    def _check_founding_hash(self) -> None:
        """Raise Misconfigured if the ledger ends where the founder's log ended, but has another hash."""
        head = self._history.get_head()
        if head.index == self._founded.index and head.hash != self._founded.digest:
            raise self._build_foreign_ledger_error()

    def _build_foreign_ledger_error(self) -> Misconfigured:
        return Misconfigured(
            f"this ledger is no copy of the log under {self._gateway.prefix} in etcd: "
            "start this member with an empty data folder"
        )

    def _build_lost_log_error(self, problem: str) -> Misconfigured:
        return Misconfigured(
            f"etcd {problem} under {self._gateway.prefix} (this ledger has {self.tail.head_index} entries). "
            "If the endpoints are right, stop all members, run `ecos backup FILE` on the longest "
            "ledger, and restore that as a new group (docs/reference/machines.md)"
        )


async def wait_for_event(event: asyncio.Event, seconds: float) -> None:
    """Wait until ``event`` is set, for at most ``seconds``."""
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await event.wait()
