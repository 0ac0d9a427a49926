"""Copies the log from etcd into this replica's ledger. Each read also checks that etcd still has what was copied."""

import asyncio
import math
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from time import monotonic

from bot.cluster.etcd import layout
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TXN, Gateway, TooLarge
from bot.cluster.etcd.keys import ABSENT, Json, Stored, only, revision_of, transaction
from bot.cluster.etcd.layout import FOUNDED, HEAD, LEADER, LOG, WINDOW, Founded, Position, Row
from bot.errors import BrokenInvariant, Misconfigured
from bot.log.history import NO_TERM, Change, History, Slot
from bot.log.port import TERM_STARTED
from bot.log.tail import LogTail
from bot.record.text import Text
from bot.vocabulary import Index, Term, TextId

PAGE = 2 * WINDOW
"""Batches read at once. It is more than the window, so the answer to a commit includes the committed batch."""
POLL = 0.5
"""Seconds between reads when the watch reports nothing."""

Landed = Callable[[Sequence[Slot]], None]


class Mirror:
    """``term``: of the ledger's last entry; ``opened``: the revision that started it, if this process copied that.
    ``leader``: the key, as last read. ``current_at``: when the ledger last had all that a read showed.
    ``changed`` is called before and after entries are added to the tail.
    """

    def __init__(self, history: History, gateway: Gateway) -> None:
        last = history.get_entry(history.get_head().index)
        self.tail = LogTail(history)
        self.term = last.entry.term if last else NO_TERM
        self.opened = 0
        self.leader = ABSENT
        self.position = Position()
        self.current_at = -math.inf
        self.changed: Callable[[], None] = lambda: None
        self.ready = asyncio.Event()
        self._history = history
        self._gateway = gateway
        self._keys = gateway.keys
        self._read_at = 0
        self._own: dict[str, tuple[Batch, Landed]] = {}
        self._due = asyncio.Event()
        self._next_round = asyncio.Event()
        self._copying = asyncio.Lock()
        self._disk = ThreadPoolExecutor(1, thread_name_prefix="log-writer")

    async def run(self) -> None:
        await self._resume()
        while True:
            self._due.clear()
            this_round, self._next_round = self._next_round, asyncio.Event()
            goal = await self._read()
            while self.position.batches < goal:
                await self._read()
            self.current_at = monotonic()
            self.ready.set()
            this_round.set()
            await rest(self._due, POLL)

    def heard(self, written: Stored | None) -> None:
        """Read soon, unless the answer to a commit of this replica brings the same news."""
        if written is None or (
            written.revision > self.position.revision and written.value.decode() not in self._own
        ):
            self._due.set()

    async def catch_up(self) -> None:
        """Return when the ledger has all that was committed before this call."""
        self._due.set()
        await self._next_round.wait()

    async def commit(
        self, batch: Batch, landed: Landed, when: Sequence[Json] = (), then: Sequence[Json] = ()
    ) -> bool:
        """Returns whether ``batch`` is in the log. ``landed`` is called as soon as it is in the ledger."""
        seen, keys = self.position, self._keys
        reads = self._reads(seen)
        body = transaction(
            [*batch.writes(keys, seen), *then, *reads],
            [*batch.conditions(keys, seen), *when],
            reads,
        )
        self._own[batch.id] = (batch, landed)
        try:
            await self._take(seen, await self._gateway.call(TXN, body))
            return batch.id not in self._own
        finally:
            self._own.pop(batch.id, None)

    async def close(self) -> None:
        """Wait for a write to the ledger that has begun."""
        await asyncio.to_thread(self._disk.shutdown)

    async def _resume(self) -> None:
        keys, head = self._keys, self._history.get_head()
        reads = [keys.get(LOG, count_only=True), keys.get(FOUNDED), keys.get(HEAD)]
        answer = await self._gateway.call(TXN, transaction(reads))
        _, founded, newest = map(only, keys.found(answer))
        if founded is ABSENT:
            raise self._lost("has no log")
        if int(answer["responses"][0]["response_range"].get("count", 0)) != newest.version:
            raise self._lost("has lost a part of the log")
        self._founded = layout.decode(founded.value, Founded)
        self._check_founding()
        if head.index == self._founded.index:
            self.position = self._founded.position
        elif head.index:
            (last,) = self._history.slots(Index(head.index - 1), 1)
            try:
                self.position = layout.decode(last.mark, Position)
            except BrokenInvariant:
                raise self._foreign() from None

    def _reads(self, seen: Position) -> list[Json]:
        return [
            self._keys.get(seen.key, keys_only=True),
            self._keys.get(HEAD),
            self._keys.get(LEADER),
            self._keys.get(
                layout.log_from(seen.batches - WINDOW),
                layout.log_from(seen.batches + PAGE),
                min_mod_revision=str(seen.revision + 1),
            ),
        ]

    async def _read(self) -> int:
        seen = self.position
        return await self._take(seen, await self._gateway.call(TXN, transaction(self._reads(seen))))

    async def _take(self, seen: Position, answer: Json) -> int:
        """Copy what :meth:`_reads` found. Returns the number of batches in etcd."""
        last, head, leader, found = self._keys.found(answer)
        total = only(head).version
        batches = sorted(found, key=lambda one: one.revision)[:PAGE]
        if only(last).revision != seen.revision or len(batches) != min(PAGE, total - seen.batches):
            raise self._lost("has lost or rolled back the log")
        if revision_of(answer) > self._read_at:
            self._read_at, self.leader = revision_of(answer), only(leader)
            self.changed()
        async with self._copying:
            while new := batches[self.position.batches - seen.batches :]:
                uploaded = self._founded.position.batches - self.position.batches
                await self._copy(new[:uploaded] if uploaded > 0 else new)
        return total

    async def _copy(self, batches: Sequence[Stored]) -> None:
        rows = [layout.decode(one.value, list[Row]) for one in batches]
        texts = await self._texts({text for some in rows for row in some for text in row.texts})
        index, term, opened = self.tail.head_index, self.term, self.opened
        slots: list[Slot] = []
        places: dict[str, slice] = {}
        for batch, some in zip(batches, rows, strict=True):
            places[batch.key.rpartition("/")[2]] = slice(len(slots), len(slots) + len(some))
            for row in some:
                if row.term is not None:
                    term = row.term
                elif row.kind == TERM_STARTED:
                    term, opened = Term(term + 1), batch.revision
                index = Index(index + 1)
                here = tuple(texts[text] for text in row.texts if text in texts)
                slots.append(
                    Slot(index, term, row.kind, row.key, row.payload, row.stamped_at, here)
                )
        last = batches[-1]
        position = Position(self.position.batches + len(batches), last.key, last.revision)
        slots[-1] = replace(slots[-1], mark=layout.encode(position))
        vote = self._history.get_vote()
        raised = replace(vote, term=term, candidate=None) if term > vote.term else None
        committed = await asyncio.get_running_loop().run_in_executor(
            self._disk, self._history.write, Change(raised, slots=slots, commit_to=index)
        )
        self._check_founding()
        self.position, self.term, self.opened = position, term, opened
        self.tail.add_entries(committed)
        self.changed()
        for name in places.keys() & self._own.keys():
            _, landed = self._own.pop(name)
            landed(slots[places[name]])

    async def _texts(self, wanted: set[TextId]) -> dict[TextId, Text]:
        """A text that etcd does not have is erased by a later entry."""
        texts = {name: text for own, _ in self._own.values() for name, text in own.texts.items()}
        reads = [self._keys.get(layout.text_keys(text)) for text in wanted - texts.keys()]
        most = layout.OPERATIONS
        while reads:
            try:
                answer = await self._gateway.call(TXN, transaction(reads[:most]))
            except TooLarge:
                if (most := min(most, len(reads)) // 2) == 0:
                    raise
                continue
            del reads[:most]
            for pieces in filter(None, self._keys.found(answer)):
                text = layout.text_of([piece.value for piece in pieces])
                texts[text.id] = text
        return texts

    def _check_founding(self) -> None:
        head = self._history.get_head()
        if head.index == self._founded.index and head.hash != self._founded.digest:
            raise self._foreign()

    def _foreign(self) -> Misconfigured:
        return Misconfigured(
            f"this ledger is no copy of the log under {self._gateway.prefix} in etcd: "
            "start this member with an empty data folder"
        )

    def _lost(self, what: str) -> Misconfigured:
        return Misconfigured(
            f"etcd {what} under {self._gateway.prefix} (this ledger has {self.tail.head_index} entries). "
            "If the endpoints are right, stop all members, run `ecos backup FILE` on the longest "
            "ledger, and restore that as a new group (docs/machines.md)"
        )


async def rest(until: asyncio.Event, seconds: float) -> None:
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await until.wait()
