"""Implements ``ConsensusLog`` for a single replica: an entry is committed once it is on disk, with group commit.

The replica leads from its first claim until it is closed or its disk fails; then the process must restart.
"""

import asyncio
from collections.abc import AsyncIterator, Callable, Sequence

from bot.basics.vocabulary import Index, Instant, ReplicaId
from bot.log.admission import MAX_WAITING_PROPOSALS, validate_batch
from bot.log.errors import NotCommitted, Overloaded, Stopped
from bot.log.history import History
from bot.log.port import TERM_STARTED, Fence, LogGuarantees, Receipt, ReplicaRole, ReplicaStatus
from bot.log.tail import LogTail
from bot.log.writer import AppendRequest, GroupCommitWriter, WriterCallbacks
from bot.record.entry import CommittedEntry, Proposal


class SoloLog:
    """The log of a replica that runs alone. It implements ``ConsensusLog``, which documents the methods.

    The caller keeps and closes ``history``.
    """

    def __init__(self, history: History, replica: ReplicaId, now: Callable[[], Instant]) -> None:
        """Set up the log. ``now`` is the leader's clock, which the writer's thread reads once for each group commit."""
        self._history = history
        self._replica = replica
        self._now = now
        self._tail = LogTail(history)
        self._writer: GroupCommitWriter | None = None
        self._fence: Fence | None = None
        self._waiting_proposals = 0

    @property
    def guarantees(self) -> LogGuarantees:
        return LogGuarantees(self._history.is_durable, replicas=1, tolerated_crashes=0, byzantine=False)

    async def claim_leadership(self) -> Fence:
        self._tail.raise_if_stopped()
        if self._writer is None:
            listener = WriterCallbacks(self._on_group_written, self._on_writer_ended)
            self._writer = GroupCommitWriter(self._history, self._replica, self._now, listener)
            self._writer.start()
        term_start = Proposal(TERM_STARTED, self._replica, b"")
        (receipt,) = await self._submit_proposals(self._writer, (term_start,), 0, starts_term=True)
        self._fence = Fence(receipt.term, self._replica)
        return self._fence

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        writer = self._require_leadership()
        size = validate_batch(batch)
        if not batch:
            return ()
        if self._waiting_proposals + len(batch) > MAX_WAITING_PROPOSALS:
            raise Overloaded(f"{self._waiting_proposals} writes wait for the disk; ask again")
        return await self._submit_proposals(writer, tuple(batch), size)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        self._require_leadership()
        return self._tail.head_index

    async def confirm_leadership(self, fence: Fence) -> None:
        self._require_leadership()
        if fence != self._fence:
            raise NotCommitted(f"term {fence.term} was claimed anew")

    def get_status(self) -> ReplicaStatus:
        fault = self._tail.fault
        is_stopped = self._tail.closing or fault is not None
        is_leader = self._fence is not None and not is_stopped
        if is_stopped:
            role = ReplicaRole.STOPPED
        elif is_leader:
            role = ReplicaRole.LEADER
        else:
            role = ReplicaRole.FOLLOWER
        return ReplicaStatus(
            replica=self._replica,
            role=role,
            term=self._history.get_vote().term,
            leader=self._replica if is_leader else None,
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=self._waiting_proposals,
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        is_first_close = not self._tail.closing
        self._tail.closing = True
        if self._writer is None:
            self._tail.mark_ended(None)
            return
        if is_first_close:
            self._writer.stop()
        await self._tail.ended.wait()
        self._writer.join()

    def _submit_proposals(
        self, writer: GroupCommitWriter, proposals: tuple[Proposal, ...], size: int, *, starts_term: bool = False
    ) -> asyncio.Future[tuple[Receipt, ...]]:
        """Pass ``proposals`` to the writer, and return a future for their receipts."""
        answer: asyncio.Future[tuple[Receipt, ...]] = writer.loop.create_future()
        self._waiting_proposals += len(proposals)
        writer.submit(AppendRequest(proposals, size, answer, starts_term))
        return answer

    def _on_group_written(self, group: Sequence[AppendRequest], committed: tuple[CommittedEntry, ...]) -> None:
        """Give the callers of a written group their receipts, and pass its entries to the readers that follow
        the log.
        """
        self._tail.add_entries(committed)
        new_entries = committed[-sum([len(request.proposals) for request in group]) :]
        receipts = tuple([Receipt(new_entry.entry.index, new_entry.entry.term) for new_entry in new_entries])
        end = 0
        for request in group:
            start = end
            end = end + len(request.proposals)
            if not request.answer.done():
                request.answer.set_result(receipts[start:end])
        self._waiting_proposals -= len(new_entries)

    def _on_writer_ended(self, in_flight: Sequence[AppendRequest], fault: Exception | None) -> None:
        """Fail all requests that have no answer yet, and end the log for its readers."""
        unwritten = self._writer.take_unwritten_requests() if self._writer else []
        for request in in_flight:
            self._fail_request(request, fault or Stopped("the log is closed"))
        for request in unwritten:
            self._fail_request(request, Stopped(f"the log stopped: {fault or 'closed'}"))
        self._tail.mark_ended(fault)

    def _fail_request(self, request: AppendRequest, error: Exception) -> None:
        self._waiting_proposals -= len(request.proposals)
        if not request.answer.done():
            request.answer.set_exception(error)

    def _require_leadership(self) -> GroupCommitWriter:
        """Return the writer, or raise ``NotCommitted`` if the log has stopped or this replica has not claimed
        the lead.
        """
        self._tail.raise_if_stopped()
        if self._writer is None or self._fence is None:
            raise NotCommitted("this replica has not claimed the lead")
        return self._writer
