"""The interface of the Raft protocol: messages, ticks and proposals go in, and ``take_ready`` returns what to do.

Use it from one thread only. Call ``advance`` only after everything in the ``RaftReady`` is done, in order.
"""

from bot.basics.errors import BrokenInvariant
from bot.consensus.quorum import NodeId
from bot.consensus.raft import election, following, leading, reconfiguring
from bot.consensus.raft.entry import Command, Position, RaftSnapshot
from bot.consensus.raft.invariants import check_invariants
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import NO_TERM, Forward, RaftMessage, ReadId, ReadIndex, TransferLeadership
from bot.consensus.raft.options import Options
from bot.consensus.raft.ready import PersistRequest, RaftReady, SoftState
from bot.consensus.raft.roles import RaftRole
from bot.consensus.raft.step import handle_message
from bot.consensus.raft.storage import RaftStorage


class RaftNode:
    """The Raft state machine of one member. ``member`` is its state, which callers may only read."""

    def __init__(self, me: NodeId, storage: RaftStorage, options: Options = Options(), seed: int = 0) -> None:
        """Continue from what ``storage`` contains. ``seed`` determines the random election timeouts."""
        self.member = RaftMember(me, storage, options, seed)
        self._last_hard_state = self.member.hard_state
        self._last_soft_state = self._get_soft_state()
        self._ready_in_progress: RaftReady | None = None
        self._messages_to_self: list[RaftMessage] = []

    def step(self, message: RaftMessage) -> None:
        """Handle a message from a peer."""
        handle_message(self.member, message)
        check_invariants(self.member)

    def tick(self) -> None:
        """Advance time by one tick, which may start an election or send heartbeats (§3.4)."""
        member, options = self.member, self.member.options
        member.election_elapsed += 1
        if member.role is not RaftRole.LEADER:
            if member.is_promotable and member.election_elapsed >= member.election_timeout:
                member.election_elapsed = 0
                election.start_election(member)
        else:
            self._tick_leader(member, options)
        check_invariants(member)

    def propose(self, *contents: Command | MembershipChange) -> None:
        """Propose entries, to be appended next to each other. If this try fails, a ``ProposalsDropped``
        response follows.
        """
        limit = self.member.options.entry_size
        for content in contents:
            if isinstance(content, Command) and len(content.data) > limit:
                raise BrokenInvariant(f"{len(content.data)} bytes proposed, {limit} at most")
        me = self.member.me
        self.step(Forward(me, me, NO_TERM, contents))

    def request_read_index(self, read: ReadId) -> None:
        """Start a linearizable read.

        A ``ReadReady`` response follows once a majority has confirmed the leader. If it does not come, ask
        again.
        """
        self.step(ReadIndex(self.member.me, self.member.me, NO_TERM, read))

    def transfer_leadership(self, to: NodeId) -> None:
        """Ask for the member ``to`` to become the leader. The transfer is given up after an election timeout."""
        me = self.member.me
        self.step(TransferLeadership(me, me, self.member.term, to))

    def remind_successor(self) -> None:
        """Tell the successor again to start its election, if a leadership transfer is under way.

        A successor ignores that request while it has a membership change to apply.
        """
        if self.member.successor is not None:
            leading.send_timeout_now_if_ready(self.member, self.member.successor)

    def campaign(self) -> None:
        """Start an election, as after an election timeout."""
        election.start_election(self.member)
        check_invariants(self.member)

    def forget_leader(self) -> None:
        """Forget the leader after the connection to it broke, so that this member votes for others before the
        timeout.
        """
        following.forget_leader(self.member)
        check_invariants(self.member)

    def report_unreachable(self, peer: NodeId) -> None:
        """Tell the protocol that a message to ``peer`` did not arrive."""
        if self.member.role is RaftRole.LEADER:
            leading.handle_unreachable_follower(self.member, peer)

    def report_snapshot_status(self, peer: NodeId, *, arrived: bool) -> None:
        """Tell the protocol whether the snapshot for ``peer`` has arrived."""
        if self.member.role is RaftRole.LEADER:
            leading.handle_snapshot_status(self.member, peer, arrived=arrived)

    def create_snapshot(self, data: bytes) -> RaftSnapshot:
        """Return a snapshot of everything that is applied so far. ``data`` is the state that was made from it."""
        member = self.member
        last = member.get_position(member.log.applied)
        return RaftSnapshot(last, member.configuration, member.sessions.applied_sessions, data)

    @property
    def has_ready(self) -> bool:
        """Whether ``take_ready`` would return any work."""
        member, log = self.member, self.member.log
        return bool(
            member.early_messages
            or member.late_messages
            or member.responses
            or log.has_entries_to_write
            or log.has_entries_to_apply
            or log.pending_snapshot
            or member.hard_state != self._last_hard_state
            or self._get_soft_state() != self._last_soft_state
        )

    def take_ready(self) -> RaftReady:
        """Return what the caller must send, write and apply next. Call it again only after ``advance``."""
        if self._ready_in_progress is not None:
            raise BrokenInvariant("the last ready is not done yet")
        member, log = self.member, self.member.log
        entries, soft_state, hard_state = (log.get_entries_to_write(), self._get_soft_state(), member.hard_state)
        persist = PersistRequest(
            hard=hard_state if hard_state != self._last_hard_state else None,
            snapshot=log.pending_snapshot,
            entries=entries,
            sync=bool(entries or log.pending_snapshot or hard_state.needs_sync(self._last_hard_state)),
        )
        self._messages_to_self = [message for message in member.late_messages if message.target == member.me]
        ready = RaftReady(
            outlook=soft_state if soft_state != self._last_soft_state else None,
            early=tuple(member.early_messages),
            persist=persist,
            late=tuple(message for message in member.late_messages if message.target != member.me),
            apply=log.get_entries_to_apply(member.options.apply_size),
            respond=tuple(member.responses),
        )
        member.early_messages, member.late_messages, member.responses = [], [], []
        log.mark_writing()
        if ready.apply:
            log.mark_applying(ready.apply[-1].index)
        self._last_hard_state, self._last_soft_state, self._ready_in_progress = (hard_state, soft_state, ready)
        return ready

    def advance(self) -> None:
        """Tell the protocol that everything in the last ``RaftReady`` is done, including the write to disk."""
        ready, self._ready_in_progress = self._ready_in_progress, None
        if ready is None:
            raise BrokenInvariant("nothing was handed out")
        member = self.member
        # a snapshot that was received meanwhile includes these entries, so they are not applied again
        applied = () if member.log.pending_snapshot is not None else ready.apply
        for entry in applied:
            if isinstance(entry.content, MembershipChange):
                reconfiguring.change_membership(member, entry.content)
        for message in self._messages_to_self:
            handle_message(member, message)
        self._mark_persisted(ready.persist)
        reconfiguring.record_applied_entries(member, applied)
        check_invariants(member)

    def _mark_persisted(self, persist: PersistRequest) -> None:
        log = self.member.log
        last = persist.entries[-1] if persist.entries else None
        log.mark_written(Position(last.index, last.term) if last else None, persist.snapshot)
        if persist.snapshot is not None:
            log.mark_applied(persist.snapshot.last.index)

    def _tick_leader(self, member: RaftMember, options: Options) -> None:
        member.heartbeat_elapsed += 1
        if member.election_elapsed >= options.election_ticks:
            member.election_elapsed = 0
            if options.check_quorum:
                leading.check_quorum(member)
            member.successor = None
            reconfiguring.leave_joint_if_due(member)
        if member.role is RaftRole.LEADER and member.heartbeat_elapsed >= options.heartbeat_ticks:
            member.heartbeat_elapsed = 0
            leading.send_heartbeats(member)

    def _get_soft_state(self) -> SoftState:
        return SoftState(self.member.leader, self.member.role)
