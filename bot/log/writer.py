"""Group commit: one thread takes all waiting calls, writes them with one sync, and answers them together.

It reaches the asyncio loop only through ``call_soon_threadsafe``, once for each group.
"""

import asyncio
import threading
from collections import deque
from collections.abc import Callable, Sequence
from dataclasses import replace
from queue import SimpleQueue

from bot.frozen import dataclass
from bot.log.history import Change, History, Slot
from bot.log.port import Receipt
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry, Proposal
from bot.vocabulary import Index, Instant, ReplicaId, Term

GROUP_LIMIT = 512
"""Maximum number of proposals in one sync."""
QUIET = 2
"""Rounds of the event loop without a further call, after which the group is written: the loop reads from the sockets
in one round and handles what it read in the next. A round of an idle loop takes microseconds; in a busy one, each call
that joins a group saves a commit.
"""
ENOUGH = 64
"""Calls after which the group is written at once, however busy the loop is."""


@dataclass(frozen=True, slots=True)
class Asked:
    """One call that waits for the disk. ``size`` is in bytes, texts included."""

    proposals: tuple[Proposal, ...]
    size: int
    answer: "asyncio.Future[tuple[Receipt, ...]]"
    claims: bool = False
    """It starts a term, and is written alone."""


@dataclass(frozen=True, slots=True)
class Listener:
    """Callbacks that run in the loop. ``ended`` is called once, last, with the group being written and the error."""

    answered: Callable[[Sequence[Asked], tuple[CommittedEntry, ...]], None]
    ended: Callable[[Sequence[Asked], Exception | None], None]


class Writer:
    """The only writer of ``history``, until :meth:`stop` or a failed write."""

    def __init__(
        self, history: History, replica: ReplicaId, now: Callable[[], Instant], listener: Listener
    ) -> None:
        self._history = history
        self._replica = replica
        self._now = now
        self._listener = listener
        self._gathered: list[Asked] = []
        self._quiet = 0
        self._queue: SimpleQueue[list[Asked] | None] = SimpleQueue()
        self._waiting: deque[Asked] = deque()
        self._stopping = False
        self.loop = asyncio.get_running_loop()
        self._thread = threading.Thread(target=self._run, name="log-writer", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def ask(self, asked: Asked) -> None:
        """Collect calls while more arrive, then pass them to the thread together. Call it in the loop."""
        if not self._gathered:
            self.loop.call_soon(self._listen)
        self._gathered.append(asked)
        self._quiet = 0

    def stop(self) -> None:
        """Write everything that was asked before, then end."""
        self._hand_over()
        self._queue.put(None)

    def join(self) -> None:
        self._thread.join()

    def left(self) -> list[Asked]:
        """The calls that were never written. Call it only after ``ended``."""
        self._hand_over()
        left = list(self._waiting)
        while not self._queue.empty():
            left += self._queue.get() or []
        return left

    def _listen(self) -> None:
        self._quiet += 1
        if self._quiet >= QUIET or len(self._gathered) >= ENOUGH:
            self._hand_over()
        else:
            self.loop.call_soon(self._listen)

    def _hand_over(self) -> None:
        gathered = self._gathered
        self._gathered = []
        if gathered:
            self._queue.put(gathered)

    def _run(self) -> None:
        group: list[Asked] = []
        fault: Exception | None = None
        try:
            while group := self._take():
                committed = self._write(group)
                self.loop.call_soon_threadsafe(self._listener.answered, group, committed)
        except Exception as error:  # noqa: BLE001 - the thread ends here; the loop reports the error
            fault = error
        self.loop.call_soon_threadsafe(self._listener.ended, group, fault)

    def _take(self) -> list[Asked]:
        """The waiting calls, up to one batch; empty when the thread should end."""
        self._fetch()
        group: list[Asked] = []
        size = 0
        count = 0
        while self._waiting:
            asked = self._waiting[0]
            size += asked.size
            count += len(asked.proposals)
            if group and (size > MAX_BATCH_BYTES or count > GROUP_LIMIT or asked.claims):
                break
            group.append(self._waiting.popleft())
            if asked.claims:
                break
        return group

    def _fetch(self) -> None:
        """Take everything that was handed over; if there is nothing to write, wait for it."""
        while not self._stopping and not (self._waiting and self._queue.empty()):
            handed = self._queue.get()
            if handed is None:
                self._stopping = True
            else:
                self._waiting += handed

    def _write(self, group: Sequence[Asked]) -> tuple[CommittedEntry, ...]:
        stamp = self._now()
        vote = self._history.vote()
        claims = group[0].claims
        if claims:
            vote = replace(vote, term=Term(vote.term + 1), candidate=self._replica)
        last = self._history.tip().index
        proposals = [proposal for asked in group for proposal in asked.proposals]
        slots = [
            Slot(
                index=Index(last + nth),
                term=vote.term,
                kind=p.kind,
                key=p.key,
                payload=p.payload,
                stamped_at=stamp,
                texts=p.texts,
            )
            for nth, p in enumerate(proposals, 1)
        ]
        return self._history.write(
            Change(vote if claims else None, slots=slots, commit_to=slots[-1].index)
        )
