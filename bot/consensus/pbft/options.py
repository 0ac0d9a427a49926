"""Times and sizes of the protocol. All members of a group must have the same sizes."""

from bot.frozen import dataclass

MIB = 2**20


@dataclass(frozen=True, slots=True)
class Options:
    """Times are in ticks, except for ``clocks``."""

    heartbeat: int = 5
    """Between two status messages."""
    timeout: int = 40
    """For the primary to execute the oldest request. It doubles with each view in which nothing is executed."""
    again: int = 10
    """Until a request or an approval is sent again. It doubles each time."""
    forget: int = 1_200
    """Until a request is dropped that its origin does not repeat."""
    clocks: int = 30_000
    """Milliseconds by which the stamp of a batch may differ from a backup's clock."""
    checkpoint: int = 32
    """Batches between two checkpoints."""
    pipeline: int = 2
    """Batches that a primary has proposed and not executed."""
    lifetime: int = 1_024
    """Batches in which a request may be executed. For so long, its digest is remembered."""
    batch: int = 256
    """Requests of a batch."""
    batch_size: int = 4 * MIB
    """Bytes of a batch, and so of a request."""
    waiting: int = 4_096
    """Requests of one origin that wait."""
    waiting_size: int = 64 * MIB
    """Their bytes."""

    @property
    def window(self) -> int:
        """Batches after the stable checkpoint on which a replica votes."""
        return 2 * self.checkpoint
