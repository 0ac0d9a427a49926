"""What a seed decides for a PBFT group, besides the faults: the protocol's sizes, who lies, and how."""

from collections.abc import Iterator
from copy import replace
from dataclasses import dataclass, fields
from enum import StrEnum

from bot.consensus.pbft.committee import MIN_REPLICAS
from bot.consensus.pbft.options import Options as PbftOptions
from bot.lab.simulation import options as common
from bot.lab.simulation.dice import Dice
from bot.lab.simulation.timeline import Micros

_OF_RAFT = ("  raft", "  patience", "  compaction")


class Lie(StrEnum):
    EQUIVOCATE = "equivocate"
    SILENT = "be silent"
    SELECTIVE = "send selectively"
    SLOW = "propose slowly"
    CENSOR = "censor"
    FORGE = "forge"
    REPLAY = "replay"
    CHECKPOINT = "lie about checkpoints"
    OMIT = "omit prepared requests"
    UNAPPROVED = "propose unapproved requests"
    REPEAT = "repeat requests"
    TIME = "stamp wrong times"
    TRANSFER = "serve wrong transfers"
    WATERMARK = "exhaust the watermarks"
    COMPLAIN = "refuse requests and primaries"


@dataclass(frozen=True, slots=True)
class Setup(common.Options):
    """``twins`` run twice. Shares of the requests: all honest checks refuse the ``false`` ones, and each refuses a
    ``disputed`` one by chance. ``checking``: the longest time of a check.
    """

    pbft: PbftOptions
    liars: tuple[int, ...]
    lies: tuple[Lie, ...]
    twins: tuple[int, ...]
    false: float
    disputed: float
    checking: Micros

    @property
    def timeout(self) -> Micros:
        return self.pbft.timeout * self.tick

    def lines(self) -> Iterator[str]:
        yield from (one for one in common.Options.lines(self) if not one.startswith(_OF_RAFT))
        yield f"  checks    false {self.false}, disputed {self.disputed}, time {self.checking}"
        if self.liars:
            yield f"  liars     {', '.join(map(str, self.liars))}: {', '.join(self.lies)}"
        if self.twins:
            yield f"  twins     {', '.join(map(str, self.twins))}"


def drawn(seed: int, replicas: int | None = None, seconds: int = 60) -> Setup:
    """Everything that ``seed`` decides, except for what is given. Sizes are small, so that their limits are reached."""
    base, dice = common.drawn(seed, replicas, seconds), Dice(seed, "options", "pbft")
    size = max(MIN_REPLICAS, base.replicas)
    base = replace(
        base,
        replicas=size,
        machines=replace(base.machines, divergences=0),
        disks=replace(base.disks, losses=0),
        load=replace(base.load, changes=0, transfers=0, restarts=0),
    )
    pbft = PbftOptions(
        heartbeat=dice.between(3, 6),
        timeout=dice.between(15, 30),
        again=dice.between(2, 6),
        forget=dice.choice((120, 1_200)),
        clocks=dice.choice((5_000, 30_000)),
        checkpoint=dice.choice((2, 4, 8, 32)),
        pipeline=dice.between(1, 4),
        lifetime=dice.choice((16, 64, 1_024)),
        batch=dice.choice((2, 8, 256)),
    )
    sequence = dice.some(range(1, size + 1), size, size)
    if dice.chance(0.5):
        sequence.sort(key=lambda one: one != 1)  # the first primary lies
    most = (size - 1) // 3
    liars = sorted(sequence[: most if dice.chance(0.8) else most - 1])
    lies = dice.some(tuple(Lie), 1, 6)
    return Setup(
        **{one.name: getattr(base, one.name) for one in fields(base)},
        pbft=pbft,
        liars=tuple(liars),
        lies=tuple(one for one in Lie if one in lies),
        twins=(),
        false=dice.choice((0.02, 0.1)),
        disputed=dice.choice((0, 0.1, 0.5)),
        checking=dice.choice((0, 1, 20)) * base.tick,
    )
