"""The settings of a Raft member: which one it is, and its times and sizes."""

from collections.abc import Callable
from dataclasses import dataclass

from bot.cluster.raft.driver import RetryTicks
from bot.cluster.raft.journal import node_of, replica_of
from bot.cluster.turns import Write
from bot.consensus.quorum import Joint, Majority, NodeId
from bot.consensus.raft.member import Member
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.options import Options
from bot.consensus.raft.progress import Window
from bot.errors import Misconfigured
from bot.log.history import START_INDEX
from bot.vocabulary import Index, ReplicaId

KIB, MIB = 2**10, 2**20
OPTIONS = Options(
    election_ticks=20,
    heartbeat_ticks=2,
    entry_size=48 * MIB,
    message_size=128 * KIB,
    apply_size=64 * MIB,
    window=Window(256, 512 * KIB),
)
"""``window`` bounds what a leader reads at once for a member that is behind. ``apply_size`` is larger, so that this
member applies as fast as it receives.
"""


@dataclass(frozen=True, slots=True)
class Membership:
    """Which member this is. ``founders`` is the configuration at ``founded``; entries up to there are only copied.

    ``fresh``: the disk names no member yet, and this start names it.
    """

    me: NodeId
    founders: Configuration
    fresh: bool = False
    founded: Index = START_INDEX

    @classmethod
    def of(cls, me: ReplicaId, founder: ReplicaId, founded: Index) -> "Membership":
        """For a disk whose ``Vote.member`` is ``me``. Raises ``Misconfigured`` for an invalid id."""
        for replica in (me, founder):
            if not 0 < node_of(replica) < 2**64 or replica_of(node_of(replica)) != replica:
                raise Misconfigured(f"{replica}: name a member replica-N, with 0 < N < 2^64")
        voters = Majority(frozenset({node_of(founder)}))
        return cls(node_of(me), Configuration(Joint(voters)), founded=founded)


@dataclass(frozen=True, slots=True)
class Pace:
    """``tick`` is in seconds; other times are in ticks. Each member needs its own ``seed``.

    ``checkpoint``: entries between two checkpoints. ``write`` replaces the call of ``History.write``, which runs in a
    thread if the history is durable, and else in the loop. ``observe`` is called at the start and after each step.
    """

    tick: float = 0.05
    options: Options = OPTIONS
    retry: RetryTicks = RetryTicks(again=10, give_up=80)
    seed: int = 0
    checkpoint: int = 1_000
    write: Write | None = None
    observe: Callable[[Member], None] = lambda _: None

    @property
    def timeout(self) -> float:
        """Seconds of silence before which no election starts."""
        return self.tick * self.options.election_ticks
