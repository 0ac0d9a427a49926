"""Runs the engines of one PBFT group in one process, with real ledgers and keys, over a fake network that can
be cut.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import cast

from bot.app.adapters import open_ledger
from bot.basics.vocabulary import Instant, ReplicaId
from bot.cluster.pbft.engine import PbftEngine, PbftRunnerSettings, RequestCheck
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.cluster.pbft.runner import approve_everything
from bot.consensus.pbft.committee import Committee
from bot.consensus.pbft.ed25519 import Ed25519Keys, derive_public_key
from bot.consensus.pbft.options import Options
from bot.consensus.quorum import NodeId
from bot.log.ledger import Ledger
from bot.messaging.peers import MemberIdentity, MessageHandler, Peers

NEVER = 10**9
PACE_WITHOUT_TIMEOUTS = PbftRunnerSettings(tick=0.005, timeout=NEVER, options=Options(timeout=NEVER, checkpoint=4))
"""Timing that never expires, so that a slow machine causes no view change and no call gives up."""


def make_ed25519_committee(size: int, me: int, group: str = "group") -> Committee:
    """Build the committee of ``size`` replicas as the node ``me`` sees it, with fixed Ed25519 keys."""
    private = {NodeId(node): bytes([node]) * 32 for node in range(size + 1)}
    public = {node: derive_public_key(key) for node, key in private.items()}
    return Committee(group, size, NodeId(me), Ed25519Keys(private[NodeId(me)], public))


@dataclass
class End:
    """An in-memory fake of the part of ``Peers`` that PBFT uses."""

    group: PbftTestGroup
    me: MemberIdentity
    heard: MessageHandler = lambda *_: None
    lost: Callable[[ReplicaId], None] = lambda _: None

    def send_message(self, to: ReplicaId, topic: str, body: bytes) -> bool:
        asyncio.get_running_loop().call_soon(self._deliver, to, body)
        return True

    def register_message_handler(self, topic: str, handler: MessageHandler) -> None:
        self.heard = handler

    def on_member_lost(self, handler: Callable[[ReplicaId], None]) -> None:
        self.lost = handler

    def _deliver(self, to: ReplicaId, body: bytes) -> None:
        if {to, self.me.replica} <= self.group.ends.keys():
            self.group.ends[to].heard(self.me, body)


@dataclass
class PbftTestGroup:
    """The engines and ledgers of a PBFT group, by node number. Member 0 is the executor."""

    folder: Path
    size: int
    pace: PbftRunnerSettings
    engines: dict[int, PbftEngine] = field(default_factory=dict)
    ledgers: dict[int, Ledger] = field(default_factory=dict)
    ends: dict[ReplicaId, End] = field(default_factory=dict)

    def start(self, node: int, check: RequestCheck = approve_everything, now: int = 1_000) -> PbftEngine:
        name = to_pbft_replica_id(NodeId(node))
        end = self.ends[name] = End(self, MemberIdentity(name, name, name))
        ledger = self.ledgers[node] = open_ledger(self.folder / f"{node}.sqlite")
        own = make_ed25519_committee(self.size, node)
        self.engines[node] = PbftEngine(ledger, own, cast("Peers", end), lambda: Instant(now), self.pace)
        self.engines[node].set_request_check(check)
        return self.engines[node]

    async def stop(self, *nodes: int) -> None:
        """Close the engines and ledgers of ``nodes``, and tell the other members that the connections are lost."""
        for name in (to_pbft_replica_id(NodeId(node)) for node in nodes):
            del self.ends[name]
        for node in nodes:
            await self.engines.pop(node).close()
            self.ledgers.pop(node).close()
            for end in self.ends.values():
                end.lost(to_pbft_replica_id(NodeId(node)))

    @property
    def ledgers_agree(self) -> bool:
        """Whether the ledgers of all running members have the same head."""
        return len({ledger.get_head() for ledger in self.ledgers.values()}) == 1


@asynccontextmanager
async def open_pbft_group(
    folder: Path, size: int = 4, pace: PbftRunnerSettings = PACE_WITHOUT_TIMEOUTS
) -> AsyncIterator[PbftTestGroup]:
    """Start an executor and ``size`` replicas, and stop them all when the block ends."""
    group = PbftTestGroup(folder, size, pace)
    try:
        for node in range(size + 1):
            group.start(node)
        yield group
    finally:
        await group.stop(*group.engines)
