"""Implements ``Agreement`` for a replica or the executor of a PBFT group."""

from collections.abc import AsyncIterator, Callable, Sequence

from bot.cluster.pbft.requests import replica_of
from bot.cluster.pbft.runner import Check, Pace, Runner
from bot.consensus.pbft.committee import Committee
from bot.log.admission import find_required_term, validate_batch
from bot.log.history import History
from bot.log.outcome import NotCommitted, OutcomeUnknown
from bot.log.port import Fence, Guarantees, Receipt, ReplicaRole, Status
from bot.messaging.peers import Peers
from bot.record.entry import CommittedEntry, Proposal
from bot.vocabulary import Index, Instant

__all__ = ["Check", "Pace", "Pbft"]

CLOSING = 2.0
"""Seconds that waiting calls get at the end."""


class Pbft:
    """See ``Agreement``; an append may also raise ``Disputed``. The caller closes ``history`` and ``peers``.

    Only the executor can claim a term. ``member`` is the state of the protocol, to be read.
    """

    def __init__(
        self,
        history: History,
        committee: Committee,
        peers: Peers,
        now: Callable[[], Instant],
        pace: Pace = Pace(),
    ) -> None:
        self._history = history
        self._runner = Runner(history, committee, peers, now, pace)
        self._tail = self._runner.tail
        self.member = self._runner.member

    @property
    def guarantees(self) -> Guarantees:
        committee = self.member.committee
        return Guarantees(
            self._history.is_durable, committee.quorum, committee.faulty, byzantine=True
        )

    @property
    def fence(self) -> Fence | None:
        """Set while this replica is the primary. Its term is the view."""
        return self._runner.fence

    def on_lead(self, changed: Callable[[], None]) -> None:
        self._runner.watchers.append(changed)

    def check_with(self, check: Check) -> None:
        """Call it before the first ``await``. When ``check`` is called, the tail has all that the origin had."""
        self._runner.check = check

    def suspect(self) -> None:
        """Ask for another primary. It comes when f + 1 replicas ask."""
        self._runner.step(self._runner.node.suspect)

    async def claim_leadership(self) -> Fence:
        """Waits until a quorum answers."""
        self._tail.raise_if_stopped()
        if self.member.votes:
            raise NotCommitted("only the executor acts")
        (receipt,) = await self._runner.claim()
        return Fence(receipt.term, replica_of(self.member.me))

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        """Proposals that are bound to a term wait without limit: whoever made them is cancelled when it ends."""
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        return await self._runner.ask(batch, no_deadline=find_required_term(batch) is not None)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        """An empty request is ordered after all that were answered before."""
        self._tail.raise_if_stopped()
        try:
            await self._runner.ask((), no_deadline=False)
        except OutcomeUnknown as error:
            raise NotCommitted(str(error)) from error
        return self._tail.head_index

    async def confirm_leadership(self, fence: Fence) -> None:
        """It asks nobody: an action begins with an entry that is bound to its term."""
        self._tail.raise_if_stopped()
        if self.member.votes or fence.term != self._history.get_tip().term:
            raise NotCommitted("only the newest executor acts")

    def get_status(self) -> Status:
        member, fault = self.member, self._tail.fault
        stopped = self._tail.closing or fault is not None
        return Status(
            replica=replica_of(member.me),
            role=ReplicaRole.STOPPED
            if stopped
            else ReplicaRole.LEADER
            if member.leads
            else ReplicaRole.FOLLOWER,
            term=self._history.get_tip().term,
            leader=None if member.changing or stopped else replica_of(member.primary),
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=len(self._runner.asked),
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        self._tail.closing, asked = True, self._runner.asked
        try:
            await self._runner.until(
                lambda: all(one.answer.done() for one in asked.values()), CLOSING
            )
        finally:
            await self._runner.stop()
