"""The settings of a Raft member: its identity, its times and its sizes."""

from collections.abc import Callable
from dataclasses import dataclass

from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Index, ReplicaId
from bot.cluster.protocol_driver import WriteFunction
from bot.cluster.raft.driver import RetryTicks
from bot.cluster.raft.journal import to_node_id, to_replica_id
from bot.consensus.quorum import JointMajority, MajorityQuorum, NodeId
from bot.consensus.raft.member import RaftMember
from bot.consensus.raft.membership import Configuration
from bot.consensus.raft.options import Options
from bot.consensus.raft.progress import InflightLimit
from bot.log.history import START_INDEX

KIB, MIB = 2**10, 2**20
DEFAULT_RAFT_OPTIONS = Options(
    election_ticks=20,
    heartbeat_ticks=2,
    entry_size=48 * MIB,
    message_size=128 * KIB,
    apply_size=64 * MIB,
    window=InflightLimit(256, 512 * KIB),
)
"""The protocol options with which a member runs by default.

``window`` bounds what a leader reads at once for a member that is behind. ``apply_size`` is larger, so that
such a member applies entries as fast as it receives them.
"""


@dataclass(frozen=True, slots=True)
class MemberBootstrap:
    """What a Raft member needs in order to start: its own id, and how its group was founded."""

    me: NodeId
    founders: Configuration
    """The configuration at the index ``founded``."""
    fresh: bool = False
    """Whether the disk names no member yet, so that this start names it."""
    founded: Index = START_INDEX
    """The log index at which the group was founded. The entries up to it are only copied."""

    @classmethod
    def from_replica_ids(cls, me: ReplicaId, founder: ReplicaId, founded: Index) -> MemberBootstrap:
        """Return the bootstrap for a disk whose ``Vote.member`` is ``me``, in a group that ``founder`` began alone.

        Raises ``Misconfigured`` for an invalid id.
        """
        for replica in (me, founder):
            if not 0 < to_node_id(replica) < 2**64 or to_replica_id(to_node_id(replica)) != replica:
                raise Misconfigured(f"{replica}: name a member replica-N, with 0 < N < 2^64")
        voters = MajorityQuorum(frozenset({to_node_id(founder)}))
        return cls(to_node_id(me), Configuration(JointMajority(voters)), founded=founded)


@dataclass(frozen=True, slots=True)
class RaftRunnerSettings:
    """The timing of a Raft member, the options of its protocol, and hooks into its runner."""

    tick: float = 0.05
    """The length of a tick in seconds. The other times are in ticks."""
    options: Options = DEFAULT_RAFT_OPTIONS
    retry: RetryTicks = RetryTicks(again=10, give_up=80)
    seed: int = 0
    """The seed of the random election timeouts. Each member needs its own."""
    checkpoint: int = 1_000
    """The number of entries between two checkpoints."""
    write: WriteFunction | None = None
    """If set, this function replaces the call of ``History.write``.

    That call runs in a thread if the history is durable, and otherwise in the event loop.
    """
    observe: Callable[[RaftMember], None] = lambda _: None
    """A function that is called with the member at the start and after each step."""

    @property
    def election_timeout_seconds(self) -> float:
        """The shortest silence of the leader after which an election starts."""
        return self.tick * self.options.election_ticks
