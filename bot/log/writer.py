"""Implements group commit: one thread takes all waiting requests, writes them with one sync, and answers them together.

The thread reaches the asyncio loop only through ``call_soon_threadsafe``, once for each group.
"""

import asyncio
import threading
from collections import deque
from collections.abc import Callable, Sequence
from copy import replace
from queue import SimpleQueue

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, ReplicaId, Term
from bot.log.history import Change, History, LogSlot
from bot.log.port import Receipt
from bot.record.entry import MAX_BATCH_BYTES, CommittedEntry, Proposal

MAX_PROPOSALS_PER_SYNC = 512
"""The most proposals that are written with one sync."""
IDLE_TICKS_BEFORE_FLUSH = 2
"""The number of event loop ticks without a new request after which the group is written.

The loop reads from the sockets in one tick, and handles what it read in the next. A tick of an idle loop
takes microseconds; in a busy loop, each request that joins a group saves a commit.
"""
REQUESTS_BEFORE_FLUSH = 64
"""The number of requests after which the group is written at once, however busy the loop is."""


class AppendRequest(Record):
    """One call that waits for its proposals to reach the disk."""

    proposals: tuple[Proposal, ...]
    size: int
    """The size of the proposals in bytes, texts included."""
    answer: asyncio.Future[tuple[Receipt, ...]]
    claims: bool = False
    """Whether the request starts a new term. Such a request is written alone."""


class WriterCallbacks(Record):
    """The callbacks through which the writer's thread reports. They run in the event loop."""

    on_group_written: Callable[[Sequence[AppendRequest], tuple[CommittedEntry, ...]], None]
    """Is called with each group that was written, and with the entries that it committed."""
    on_ended: Callable[[Sequence[AppendRequest], Exception | None], None]
    """Is called once, last, with the group that was being written and the error, if any."""


class GroupCommitWriter:
    """Writes append requests to ``history`` in groups, from a thread of its own.

    It is the only writer of ``history`` until :meth:`stop` or a failed write.
    """

    def __init__(
        self, history: History, replica: ReplicaId, now: Callable[[], Instant], callbacks: WriterCallbacks
    ) -> None:
        self._history = history
        self._replica = replica
        self._now = now
        self._callbacks = callbacks
        self._collected_requests: list[AppendRequest] = []
        self._idle_ticks = 0
        self._queue: SimpleQueue[list[AppendRequest] | None] = SimpleQueue()
        self._unwritten_requests: deque[AppendRequest] = deque()
        self._stopping = False
        self.loop = asyncio.get_running_loop()
        self._thread = threading.Thread(target=self._run, name="log-writer", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def submit(self, request: AppendRequest) -> None:
        """Queue ``request`` for writing. Call this in the event loop.

        Requests are collected while more arrive, and are then passed to the thread together.
        """
        if not self._collected_requests:
            self.loop.call_soon(self._flush_when_idle)
        self._collected_requests.append(request)
        self._idle_ticks = 0

    def stop(self) -> None:
        """Tell the thread to write everything that was submitted before, and then to end."""
        self._flush_to_thread()
        self._queue.put(None)

    def join(self) -> None:
        self._thread.join()

    def take_unwritten_requests(self) -> list[AppendRequest]:
        """Return the requests that were never written. Call this only after ``on_ended``."""
        self._flush_to_thread()
        unwritten = list(self._unwritten_requests)
        while not self._queue.empty():
            unwritten += self._queue.get() or []
        return unwritten

    def _flush_when_idle(self) -> None:
        """Pass the collected requests to the thread if no more arrive or there are enough; else check again
        next tick.
        """
        self._idle_ticks += 1
        if self._idle_ticks >= IDLE_TICKS_BEFORE_FLUSH or len(self._collected_requests) >= REQUESTS_BEFORE_FLUSH:
            self._flush_to_thread()
        else:
            self.loop.call_soon(self._flush_when_idle)

    def _flush_to_thread(self) -> None:
        """Pass the collected requests to the writer's thread."""
        requests = self._collected_requests
        self._collected_requests = []
        if requests:
            self._queue.put(requests)

    def _run(self) -> None:
        group: list[AppendRequest] = []
        fault: Exception | None = None
        try:
            while group := self._take_next_group():
                committed = self._write_group(group)
                self.loop.call_soon_threadsafe(self._callbacks.on_group_written, group, committed)
        except Exception as error:  # noqa: BLE001 - the thread ends here; the loop reports the error
            fault = error
        self.loop.call_soon_threadsafe(self._callbacks.on_ended, group, fault)

    def _take_next_group(self) -> list[AppendRequest]:
        """Return the next waiting requests, as many as fit into one write. The list is empty when the thread
        should end.
        """
        self._drain_queue()
        group: list[AppendRequest] = []
        size = 0
        count = 0
        while self._unwritten_requests:
            request = self._unwritten_requests[0]
            size += request.size
            count += len(request.proposals)
            if group and (size > MAX_BATCH_BYTES or count > MAX_PROPOSALS_PER_SYNC or request.claims):
                break
            group.append(self._unwritten_requests.popleft())
            if request.claims:
                break
        return group

    def _drain_queue(self) -> None:
        """Take all requests that the event loop has passed on. If there is nothing to write, block until there is."""
        while not self._stopping and not (self._unwritten_requests and self._queue.empty()):
            requests = self._queue.get()
            if requests is None:
                self._stopping = True
            else:
                self._unwritten_requests += requests

    def _write_group(self, group: Sequence[AppendRequest]) -> tuple[CommittedEntry, ...]:
        """Append and commit the proposals of ``group`` in one write, and return the committed entries."""
        stamped_at = self._now()
        vote = self._history.get_vote()
        starts_term = group[0].claims
        if starts_term:
            vote = replace(vote, term=Term(vote.term + 1), candidate=self._replica)
        last_index = self._history.get_tip().index
        proposals = [proposal for request in group for proposal in request.proposals]
        slots = [
            LogSlot(
                index=Index(last_index + offset),
                term=vote.term,
                kind=proposal.kind,
                key=proposal.key,
                payload=proposal.payload,
                stamped_at=stamped_at,
                texts=proposal.texts,
            )
            for offset, proposal in enumerate(proposals, 1)
        ]
        return self._history.write(Change(vote if starts_term else None, slots=slots, commit_to=slots[-1].index))
