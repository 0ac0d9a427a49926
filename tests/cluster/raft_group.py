"""Runs the members of one Raft group in one process, over a fake network that can be cut."""

import asyncio
from collections.abc import Callable
from copy import replace
from dataclasses import dataclass, field
from typing import cast

from bot.basics.vocabulary import Index, Instant, ReplicaId
from bot.cluster.raft.driver import RetryTicks
from bot.cluster.raft.engine import MemberBootstrap, RaftEngine, RaftRunnerSettings
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.membership import Configuration
from bot.log.history import History
from bot.log.memory import MemoryHistory
from bot.log.port import ReplicaRole
from bot.messaging.peers import MemberIdentity, MessageHandler, Peers

DEDUPLICATED_KINDS = ("received",)
NEVER = 10**9
"""A number of ticks that never passes, so that no call gives up on a slow machine."""


@dataclass
class FakeRaftNetwork:
    """An in-memory network. A message arrives in the next turn of the event loop, unless its sender or
    receiver is cut off.
    """

    members: dict[NodeId, RaftEngine] = field(default_factory=dict)
    cut: set[NodeId] = field(default_factory=set)
    """The nodes that are cut off from the network."""
    ends: dict[NodeId, FakePeers] = field(default_factory=dict)
    largest: int = 0
    """The size in bytes of the largest message that was sent."""

    def are_connected(self, node: NodeId, other: NodeId) -> bool:
        return node != other and {node, other} <= self.members.keys() - self.cut

    def lose(self, node: NodeId) -> None:
        """Cut ``node`` off and notify the other members, as happens when its process is killed."""
        self.cut.add(node)
        for other in self.members.keys() - self.cut:
            self.ends[other].lost(to_replica_id(node))


class FakePeers:
    """An in-memory fake of the part of ``Peers`` that Raft uses."""

    heard: MessageHandler
    lost: Callable[[ReplicaId], None]

    def __init__(self, wire: FakeRaftNetwork, node: NodeId) -> None:
        self.me = MemberIdentity(f"member-{node}", str(node), to_replica_id(node))
        self._wire, self._node = wire, node
        wire.ends[node] = self

    @property
    def connected(self) -> list[MemberIdentity]:
        return [end.me for to, end in self._wire.ends.items() if self._wire.are_connected(self._node, to)]

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        self._wire.largest = max(self._wire.largest, len(body))
        asyncio.get_running_loop().call_soon(self._deliver, to_node_id(to), body)
        return True

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self.heard = handler

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self.lost = handler

    def _deliver(self, to: NodeId, body: bytes) -> None:
        if self._wire.are_connected(self._node, to):
            self._wire.ends[to].heard(self.me, body)


class RaftTestGroup:
    """A Raft group of ``size`` founding members that start immediately, each with its own history."""

    pace = RaftRunnerSettings(tick=0.01, retry=RetryTicks(again=10, give_up=NEVER))
    founded = Index(0)

    def __init__(
        self, size: int, now: int = 7, disk: Callable[[NodeId], History] = lambda _: MemoryHistory(DEDUPLICATED_KINDS)
    ) -> None:
        self.now = Instant(now)
        self.wire = FakeRaftNetwork()
        ids = [NodeId(number) for number in range(1, size + 1)]
        self.founders = Configuration(JointMajority(MajorityQuorum(frozenset(ids))))
        self.histories: dict[NodeId, History] = {node: disk(node) for node in ids}
        for node in ids:
            self.start(node, fresh=True)

    def start(self, node: NodeId, *, fresh: bool = False) -> RaftEngine:
        member = MemberBootstrap(node, self.founders, fresh, self.founded)
        peers, pace = cast("Peers", FakePeers(self.wire, node)), replace(self.pace, seed=node)
        raft = RaftEngine(self.histories[node], member, peers, lambda: self.now, pace)
        self.wire.members[node] = raft
        return raft

    @property
    def members(self) -> list[RaftEngine]:
        return list(self.wire.members.values())

    def leader(self) -> RaftEngine:
        """Return the first member whose role is leader."""
        return next(member for member in self.members if member.get_status().role is ReplicaRole.LEADER)

    def follower(self) -> RaftEngine:
        """Return the first member whose role is follower."""
        return next(member for member in self.members if member.get_status().role is ReplicaRole.FOLLOWER)

    async def close(self) -> None:
        async def close(node: NodeId) -> None:
            await self.wire.members[node].close()
            self.wire.lose(node)

        await asyncio.gather(*map(close, self.wire.members))
