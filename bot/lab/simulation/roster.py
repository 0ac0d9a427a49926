"""The configuration of the group by the agreed entries, and those that entries in logs may still lead to."""

from bisect import bisect_right
from collections.abc import Iterable

from bot.basics.vocabulary import Index
from bot.cluster.raft.journal import parse_membership_change, slot_to_entry
from bot.consensus.quorum import NodeId
from bot.consensus.raft.membership import Configuration, MembershipChange
from bot.lab.simulation.group import Replica
from bot.lab.simulation.world import World
from bot.log.port import MEMBERSHIP_CHANGED
from bot.record import codec
from bot.record.payload import MembershipChanged

_ALL = 2**62


class Roster:
    """``now``: what is in force once everything that is agreed on is applied."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._configuration = world.founders
        self._since: list[tuple[Index, Configuration]] = [(Index(0), world.founders)]
        self._known = 0

    @property
    def now(self) -> Configuration:
        agreed = self._world.checks.agreed
        for committed in agreed[self._known :]:
            if committed.entry.kind == MEMBERSHIP_CHANGED:
                membership: MembershipChanged = codec.from_bytes(MEMBERSHIP_CHANGED, committed.entry.payload)
                change = parse_membership_change(membership.change)
                self._configuration = self._configuration.apply_change(change)
                self._since.append((committed.entry.index, self._configuration))
                self._world.counts["membership changes"] += 1
                self._world.trace.note(f"agreed: {membership.change}: {self._configuration}")
        self._known = len(agreed)
        return self._configuration

    def believed(self, replicas: Iterable[Replica]) -> list[Configuration]:
        """The configurations that members use when they start. These may be old, but members elect by them."""
        members = self.now.members
        heads = [one.disk.get_head().index for one in replicas if one.name in members]
        known = (bisect_right(self._since, head, key=lambda one: one[0]) for head in heads)
        return [self._since[at - 1][1] for at in sorted(set(known))]

    def possible(self, replicas: Iterable[Replica]) -> list[Configuration]:
        """The configuration in force, and each that changes in the logs may lead to."""
        found = [self.now]
        for replica in replicas:
            configuration = self.now
            for slot in replica.disk.slots(Index(self._known), _ALL):
                if slot.kind == MEMBERSHIP_CHANGED:
                    change = slot_to_entry(slot).content
                    assert isinstance(change, MembershipChange)
                    configuration = configuration.apply_change(change)
                    found.append(configuration)
        return found


def majority(configuration: Configuration, nodes: set[NodeId]) -> bool:
    halves = (configuration.voters.incoming.voters, configuration.voters.outgoing.voters)
    return all(not half or 2 * len(half & nodes) > len(half) for half in halves)
