"""The members and voters of a group by the agreed log. It checks each change, without ``bot/cluster/group``."""

from bot.basics.vocabulary import Index
from bot.cluster.raft.journal import to_node_id
from bot.consensus.quorum import NodeId
from bot.lab.simulation.checks import Electorate, Violated
from bot.lab.simulation.world import World
from bot.log.port import MEMBERSHIP_CHANGED, TERM_STARTED
from bot.record import codec
from bot.record.entry import CommittedEntry
from bot.record.group import GroupMemberSeat, ReplicaGroupChanged
from bot.record.payload import PolicyAdopted

GROUP = "simulated"
DISKS = 1_000
"""Replica 3002 is host 3 with its second disk."""
FOUNDER = NodeId(DISKS + 1)


class Census:
    """``seats``: by serial. ``changed``: the last entry that changed ``electorate``."""

    def __init__(self, world: World) -> None:
        self.seats: dict[str, GroupMemberSeat] = {}
        self.electorate = Electorate(frozenset({FOUNDER}))
        self.founded = self.changed = Index(0)
        self.owners: tuple[str, ...] = ()
        self._world = world
        self._serials: dict[NodeId, str] = {}
        self._nodes: dict[str, NodeId] = {}
        self.removed: set[str] = set()
        self._dismissed: set[str] = set()
        self._steady: set[NodeId] = set()  # members since before this term
        self._learning: dict[NodeId, Index] = {}

    @property
    def joined(self) -> set[NodeId]:
        return {self._nodes[serial] for serial in self.seats if serial in self._nodes}

    def dismiss(self, serial: str) -> None:
        """This member, or its operator, was told that it is not needed any more."""
        self._dismissed.add(serial)
        if serial in self.seats:
            raise Violated("removal", f"{serial} is told to stop, and is a member")
        self._check_dismissed()

    def agreed(self, committed: CommittedEntry) -> None:
        entry = committed.entry
        if entry.kind == TERM_STARTED:
            self._steady = self.joined
        elif entry.kind == MEMBERSHIP_CHANGED and self.founded:
            self._elect(committed)
        elif entry.kind in (codec.get_kind_name(ReplicaGroupChanged), codec.get_kind_name(PolicyAdopted)):
            payload = codec.decode(entry)
            if isinstance(payload, PolicyAdopted):
                self.owners = payload.policy.owners
            elif isinstance(payload, ReplicaGroupChanged) and payload.group == GROUP:
                self.founded = self.founded or entry.index
                self._change(payload)

    def _change(self, change: ReplicaGroupChanged) -> None:
        for seat in change.added:
            taken = any(seat.name == one.name for one in self.seats.values())
            if not taken and seat.serial not in self.removed:
                self.seats[seat.serial] = seat
        for serial, replica in change.joined:
            self._nodes[serial], self._serials[to_node_id(replica)] = to_node_id(replica), serial
        for serial in change.removed:
            if serial in self.seats and self.joined - {self._nodes.get(serial)}:
                del self.seats[serial]
                self.removed.add(serial)
                self._world.counts["members removed"] += 1
        self._steady &= self.joined
        self._world.trace.note(f"agreed: members {' '.join(self.seats)}, joined {sorted(self.joined)}")

    def _elect(self, committed: CommittedEntry) -> None:
        before, after = self.electorate, self.electorate.after(committed)
        self.electorate, self.changed = after, committed.entry.index
        self._world.counts["membership changes"] += 1
        self._world.trace.note(f"agreed: voters {sorted(after.incoming)}, learners {sorted(after.learners)}")
        self._learning |= dict.fromkeys(after.learners - before.learners, self.changed)
        for node in after.incoming - before.incoming:
            disk, needed = self._world.checks.disks[node], self._learning.get(node, self.changed)
            if disk is not None and disk.synced < needed:
                raise Violated("promotion", f"{node} votes with {disk.synced} of {needed} entries")
        gone = (before.incoming | before.learners) - after.incoming - after.learners
        if gone & self._steady:
            raise Violated("steering", f"{sorted(gone)} is dropped, and is a member")
        self._check_dismissed()

    def _check_dismissed(self) -> None:
        for node in sorted(self.electorate.incoming):
            serial = self._serials[node]
            if serial in self._dismissed and self._nodes[serial] == node:
                raise Violated("removal", f"{serial} was told to stop, and votes as {node}")
