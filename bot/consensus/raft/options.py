"""The settings of a member: times and sizes. The rules that make the protocol safe are not configurable."""

from dataclasses import dataclass

from bot.consensus.raft.progress import Window
from bot.record.entry import MAX_BATCH_BYTES


@dataclass(frozen=True, slots=True)
class Options:
    """Times are in ticks, sizes in bytes. An election starts after a silence of 1 to 2 times ``election_ticks``.

    ``entry_size`` limits a command: an entry of ecos (at most 256 KB) with its texts.

    ``pre_vote``, ``check_quorum`` and ``check_changes`` are off only when transcripts of another implementation are
    replayed. ``lease_reads`` may return old data, as in etcd/raft: see "Reads by lease" in docs/dev/consensus.md.
    """

    election_ticks: int = 10
    heartbeat_ticks: int = 1
    entry_size: int = MAX_BATCH_BYTES
    message_size: int = MAX_BATCH_BYTES
    apply_size: int = MAX_BATCH_BYTES
    uncommitted_size: int = 64 * MAX_BATCH_BYTES
    window: Window = Window(256, 8 * MAX_BATCH_BYTES)
    lease_reads: bool = False
    pre_vote: bool = True
    check_quorum: bool = True
    check_changes: bool = True

    def __post_init__(self) -> None:
        """A lease relies on the check of the quorum, as in etcd/raft."""
        assert self.check_quorum or not self.lease_reads, "reads by lease need check_quorum"
