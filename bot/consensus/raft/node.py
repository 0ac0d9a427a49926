"""The interface of the protocol: messages, ticks and proposals go in, and ``ready`` returns what to do, in order.

Use it from one thread only, and call ``advance`` only after everything in ``ready`` is done.
"""

from bot.consensus.quorum import NodeId
from bot.consensus.raft import election, following, leading, reconfiguring
from bot.consensus.raft.automaton import Role
from bot.consensus.raft.entry import Command, Position, Snapshot
from bot.consensus.raft.invariants import hold
from bot.consensus.raft.member import Member
from bot.consensus.raft.membership import MembershipChange
from bot.consensus.raft.messages import (
    NO_TERM,
    Forward,
    Peer,
    ReadId,
    ReadIndex,
    TransferLeadership,
)
from bot.consensus.raft.options import Options
from bot.consensus.raft.ready import Outlook, Persist, Ready
from bot.consensus.raft.step import step
from bot.consensus.raft.storage import Storage
from bot.errors import BrokenInvariant


class Node:
    """One member of a group. ``member`` is its state, to be read only."""

    def __init__(
        self, me: NodeId, storage: Storage, options: Options = Options(), seed: int = 0
    ) -> None:
        """Continue from what ``storage`` contains. ``seed`` determines the random election timeouts."""
        self.member = Member(me, storage, options, seed)
        self._hard = self.member.hard
        self._outlook = self._look()
        self._doing: Ready | None = None
        self._to_itself: list[Peer] = []

    def step(self, message: Peer) -> None:
        """Handle a message from a peer."""
        step(self.member, message)
        hold(self.member)

    def tick(self) -> None:
        """One unit of time has passed (§3.4)."""
        member, options = self.member, self.member.options
        member.elapsed += 1
        if member.role is not Role.LEADER:
            if member.promotable and member.elapsed >= member.election_timeout:
                member.elapsed = 0
                election.timed_out(member)
        else:
            self._tick_leader(member, options)
        hold(member)

    def propose(self, *contents: Command | MembershipChange) -> None:
        """Propose entries, to be appended next to each other. ``Dropped`` is returned if this try failed."""
        limit = self.member.options.entry_size
        for content in contents:
            if isinstance(content, Command) and len(content.data) > limit:
                raise BrokenInvariant(f"{len(content.data)} bytes proposed, {limit} at most")
        me = self.member.me
        self.step(Forward(me, me, NO_TERM, contents))

    def read_index(self, read: ReadId) -> None:
        """``ReadReady`` follows once a majority has confirmed the leader. If it does not come, ask again."""
        self.step(ReadIndex(self.member.me, self.member.me, NO_TERM, read))

    def transfer(self, to: NodeId) -> None:
        """Ask for ``to`` to become the leader; given up after an election timeout."""
        me = self.member.me
        self.step(TransferLeadership(me, me, self.member.term, to))

    def remind_successor(self) -> None:
        """A successor ignores the request to lead while it has a membership change to apply."""
        if self.member.successor is not None:
            leading.hand_over(self.member, self.member.successor)

    def campaign(self) -> None:
        """Start an election, as after an election timeout."""
        election.timed_out(self.member)
        hold(self.member)

    def forget_leader(self) -> None:
        """The connection to the leader broke: vote for others before the timeout."""
        following.forget_leader(self.member)
        hold(self.member)

    def unreachable(self, peer: NodeId) -> None:
        """A message to ``peer`` did not arrive."""
        if self.member.role is Role.LEADER:
            leading.unreachable(self.member, peer)

    def snapshot_sent(self, peer: NodeId, *, arrived: bool) -> None:
        if self.member.role is Role.LEADER:
            leading.snapshot_sent(self.member, peer, arrived=arrived)

    def snapshot(self, data: bytes) -> Snapshot:
        """A snapshot of everything applied so far; ``data`` is the state made from it."""
        member = self.member
        last = member.position(member.log.applied)
        return Snapshot(last, member.configuration, member.sessions.applied, data)

    @property
    def has_ready(self) -> bool:
        member, log = self.member, self.member.log
        return bool(
            member.early
            or member.late
            or member.responses
            or log.has_to_write
            or log.has_to_apply
            or log.pending_snapshot
            or member.hard != self._hard
            or self._look() != self._outlook
        )

    def ready(self) -> Ready:
        """What to do next. Call it again only after ``advance``."""
        if self._doing is not None:
            raise BrokenInvariant("the last ready is not done yet")
        member, log = self.member, self.member.log
        entries, outlook, hard = log.to_write(), self._look(), member.hard
        persist = Persist(
            hard=hard if hard != self._hard else None,
            snapshot=log.pending_snapshot,
            entries=entries,
            sync=bool(entries or log.pending_snapshot or hard.needs_sync(self._hard)),
        )
        self._to_itself = [one for one in member.late if one.target == member.me]
        ready = Ready(
            outlook=outlook if outlook != self._outlook else None,
            early=tuple(member.early),
            persist=persist,
            late=tuple(one for one in member.late if one.target != member.me),
            apply=log.to_apply(member.options.apply_size),
            respond=tuple(member.responses),
        )
        member.early, member.late, member.responses = [], [], []
        log.handed_to_disk()
        if ready.apply:
            log.handed_out(ready.apply[-1].index)
        self._hard, self._outlook, self._doing = hard, outlook, ready
        return ready

    def advance(self) -> None:
        """Everything in the last ``ready`` is done, including the write to disk."""
        done, self._doing = self._doing, None
        if done is None:
            raise BrokenInvariant("nothing was handed out")
        member = self.member
        # a snapshot that was received meanwhile includes these entries, so they are not applied again
        applied = () if member.log.pending_snapshot is not None else done.apply
        for entry in applied:
            if isinstance(entry.content, MembershipChange):
                reconfiguring.change_membership(member, entry.content)
        for message in self._to_itself:
            step(member, message)
        self._written(done.persist)
        reconfiguring.applied(member, applied)
        hold(member)

    def _written(self, persist: Persist) -> None:
        log = self.member.log
        last = persist.entries[-1] if persist.entries else None
        log.written(Position(last.index, last.term) if last else None, persist.snapshot)
        if persist.snapshot is not None:
            log.apply(persist.snapshot.last.index)

    def _tick_leader(self, member: Member, options: Options) -> None:
        member.beat += 1
        if member.elapsed >= options.election_ticks:
            member.elapsed = 0
            if options.check_quorum:
                leading.check_quorum(member)
            member.successor = None
            reconfiguring.leave_joint(member)
        if member.role is Role.LEADER and member.beat >= options.heartbeat_ticks:
            member.beat = 0
            leading.beat(member)

    def _look(self) -> Outlook:
        return Outlook(self.member.leader, self.member.role)
