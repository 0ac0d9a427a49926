"""The times and sizes of a Raft member. The rules that make the protocol safe are not configurable."""

from dataclasses import dataclass

from bot.consensus.raft.progress import InflightLimit
from bot.record.entry import MAX_BATCH_BYTES


@dataclass(frozen=True, slots=True)
class Options:
    """The timeouts, size limits and switches of a Raft member. Times are in ticks, and sizes in bytes.

    ``pre_vote``, ``check_quorum`` and ``check_changes`` are off only when transcripts of another
    implementation are replayed.
    """

    election_ticks: int = 10
    """An election starts after a silence of one to two times this many ticks."""
    heartbeat_ticks: int = 1
    entry_size: int = MAX_BATCH_BYTES
    """The largest size of a command, which is an entry of ecos (at most 512 KB) with its texts."""
    message_size: int = MAX_BATCH_BYTES
    apply_size: int = MAX_BATCH_BYTES
    uncommitted_size: int = 64 * MAX_BATCH_BYTES
    window: InflightLimit = InflightLimit(256, 8 * MAX_BATCH_BYTES)
    lease_reads: bool = False
    """Whether the leader answers reads without asking a majority.

    Such reads may return old data, as in etcd/raft. See "Reads by lease" in docs/dev/consensus.md.
    """
    pre_vote: bool = True
    check_quorum: bool = True
    check_changes: bool = True

    def __post_init__(self) -> None:
        """Assert that reads by lease come with the check of the quorum, on which a lease relies, as in etcd/raft."""
        assert self.check_quorum or not self.lease_reads, "reads by lease need check_quorum"
