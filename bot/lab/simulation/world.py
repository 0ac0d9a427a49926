"""What all parts of one run share: time, the network, the checks, the trace, the counts."""

from collections import Counter
from dataclasses import dataclass, field

from bot.consensus.quorum import Joint, Majority, NodeId
from bot.consensus.raft.membership import Configuration
from bot.lab.simulation.checks import Checks
from bot.lab.simulation.network import Network
from bot.lab.simulation.options import Options
from bot.lab.simulation.timeline import Timeline
from bot.lab.simulation.trace import Trace
from bot.lab.simulation.witness import Witness


@dataclass(frozen=True, slots=True)
class World:
    options: Options
    timeline: Timeline
    network: Network
    checks: Checks
    trace: Trace
    witness: Witness
    counts: Counter[str] = field(default_factory=Counter)

    @property
    def founders(self) -> Configuration:
        names = range(1, self.options.replicas + 1)
        return Configuration(Joint(Majority(frozenset(map(NodeId, names)))))
