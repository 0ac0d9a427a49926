"""The times and sizes of the PBFT protocol. All members of a group must have the same sizes."""

from bot.basics.record import Record

MIB = 2**20


class Options(Record):
    """The timeouts and size limits of a PBFT member. Times are in ticks, except for ``clocks``."""

    heartbeat: int = 5
    """The ticks between two status messages."""
    timeout: int = 40
    """The ticks that the primary has to execute the oldest request.

    The timeout doubles with each view in which nothing is executed.
    """
    again: int = 10
    """The ticks until a request or an approval is sent again. The pause doubles each time."""
    forget: int = 1_200
    """The ticks after which a request is dropped if its origin does not repeat it."""
    clocks: int = 30_000
    """The milliseconds by which the stamp of a batch may differ from a backup's clock."""
    checkpoint: int = 32
    """The number of batches between two checkpoints."""
    pipeline: int = 2
    """How many batches a primary may have proposed and not yet executed."""
    lifetime: int = 1_024
    """The number of batches in which a request may be executed. Its digest is remembered for as long."""
    batch: int = 256
    """The most requests in one batch."""
    batch_size: int = 4 * MIB
    """The most bytes in one batch, and so in one request."""
    waiting: int = 4_096
    """How many requests of one origin may wait in the pool."""
    waiting_size: int = 64 * MIB
    """How many bytes the waiting requests of one origin may have."""

    @property
    def window(self) -> int:
        """The number of batches after the stable checkpoint on which a replica votes."""
        return 2 * self.checkpoint
