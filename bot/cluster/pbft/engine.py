"""Implements ``ConsensusLog`` for a replica or the executor of a PBFT group."""

from collections.abc import AsyncIterator, Callable, Sequence

from bot.basics.vocabulary import Index, Instant
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.cluster.pbft.runner import PbftRunner, PbftRunnerSettings, RequestCheck
from bot.consensus.pbft.committee import Committee
from bot.log.admission import find_required_term, validate_batch
from bot.log.errors import NotCommitted, OutcomeUnknown
from bot.log.history import History
from bot.log.port import Fence, LogGuarantees, Receipt, ReplicaRole, ReplicaStatus
from bot.messaging.peers import Peers
from bot.record.entry import CommittedEntry, Proposal

__all__ = ["PbftEngine", "PbftRunnerSettings", "RequestCheck"]

CLOSE_TIMEOUT_SECONDS = 2.0
"""How long calls that still wait may take when the engine closes."""


class PbftEngine:
    """The replicated log of a PBFT group, for a replica or for the executor.

    ``ConsensusLog`` says what the methods promise. In addition, an append may raise ``Disputed``. Only the
    executor can claim a term. The caller closes ``history`` and ``peers``.
    """

    def __init__(
        self,
        history: History,
        committee: Committee,
        peers: Peers,
        now: Callable[[], Instant],
        settings: PbftRunnerSettings = PbftRunnerSettings(),
    ) -> None:
        self._history = history
        self._runner = PbftRunner(history, committee, peers, now, settings)
        self._tail = self._runner.tail
        self.member = self._runner.member
        """The state of the protocol. Callers may only read it."""

    @property
    def guarantees(self) -> LogGuarantees:
        committee = self.member.committee
        return LogGuarantees(self._history.is_durable, committee.quorum_size, committee.max_faulty, byzantine=True)

    @property
    def fence(self) -> Fence | None:
        """The fence of this replica while it is the primary, else None. The term of the fence is the view."""
        return self._runner.fence

    def on_lead(self, changed: Callable[[], None]) -> None:
        """Register ``changed``, to be called whenever ``fence`` has changed."""
        self._runner.leadership_listeners.append(changed)

    def set_request_check(self, check: RequestCheck) -> None:
        """Set the function that checks each request before this replica approves it.

        Call this before the first ``await``. When ``check`` is called, the tail has all entries that the
        request's origin had.
        """
        self._runner.check = check

    def request_view_change(self) -> None:
        """Ask for another primary. The view changes once f + 1 replicas have asked."""
        self._runner.step_protocol(self._runner.node.request_view_change)

    async def claim_leadership(self) -> Fence:
        """Start a new term of the executor, and wait until a quorum answers."""
        self._tail.raise_if_stopped()
        if self.member.is_voter:
            raise NotCommitted("only the executor acts")
        (receipt,) = await self._runner.submit_term_start()
        return Fence(receipt.term, to_pbft_replica_id(self.member.me))

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        """Submit ``batch`` to the group, and return its receipts once it is committed.

        Proposals that are bound to a term wait without a time limit, since whoever made them is cancelled
        when the term ends.
        """
        self._tail.raise_if_stopped()
        validate_batch(batch)
        if not batch:
            return ()
        return await self._runner.submit_batch(batch, no_deadline=find_required_term(batch) is not None)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._tail.follow(after)

    async def fetch_read_index(self) -> Index:
        """Return an index that covers every append that was answered before this call.

        It submits an empty request, which is ordered after all requests that were answered before.
        """
        self._tail.raise_if_stopped()
        try:
            await self._runner.submit_batch((), no_deadline=False)
        except OutcomeUnknown as error:
            raise NotCommitted(str(error)) from error
        return self._tail.head_index

    async def confirm_leadership(self, fence: Fence) -> None:
        """Raise NotCommitted unless this is the executor and ``fence`` has the newest term in its log.

        No other member is asked, since an action begins with an entry that is bound to its term.
        """
        self._tail.raise_if_stopped()
        if self.member.is_voter or fence.term != self._history.get_tip().term:
            raise NotCommitted("only the newest executor acts")

    def get_status(self) -> ReplicaStatus:
        member, fault = self.member, self._tail.fault
        stopped = self._tail.closing or fault is not None
        return ReplicaStatus(
            replica=to_pbft_replica_id(member.me),
            role=ReplicaRole.STOPPED
            if stopped
            else ReplicaRole.LEADER
            if member.is_active_primary
            else ReplicaRole.FOLLOWER,
            term=self._history.get_tip().term,
            leader=None if member.in_view_change or stopped else to_pbft_replica_id(member.primary),
            committed=self._tail.head_index,
            last_recorded_at=self._tail.last_recorded_at,
            waiting=len(self._runner.pending_calls),
            fault=None if fault is None else str(fault),
        )

    async def close(self) -> None:
        self._tail.closing, pending_calls = True, self._runner.pending_calls
        try:
            await self._runner.wait_until(
                lambda: all(call.answer.done() for call in pending_calls.values()), CLOSE_TIMEOUT_SECONDS
            )
        finally:
            await self._runner.stop()
