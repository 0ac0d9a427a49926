"""What all parts of one run share: time, the network, the checks, the trace, the counts."""

from collections import Counter, deque
from collections.abc import Iterator
from dataclasses import dataclass, field

from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.membership import Configuration
from bot.lab.simulation.checks import Checks
from bot.lab.simulation.network import Network
from bot.lab.simulation.options import Options
from bot.lab.simulation.timeline import SECOND, Timeline
from bot.lab.simulation.witness import Witness

KEPT = 400
"""How many lines are kept, the newest; all of them with ``whole``."""


class Trace:
    """A log of what happened, with virtual times. It is short unless the whole is asked for."""

    def __init__(self, timeline: Timeline, *, whole: bool = False) -> None:
        self._timeline = timeline
        self._lines: deque[str] = deque(maxlen=None if whole else KEPT)

    def note(self, what: str) -> None:
        seconds, rest = divmod(self._timeline.now, SECOND)
        self._lines.append(f"{seconds:4}.{rest // 1_000:03} {what}")

    def lines(self) -> Iterator[str]:
        yield from self._lines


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
        return Configuration(JointMajority(MajorityQuorum(frozenset(map(NodeId, names)))))
