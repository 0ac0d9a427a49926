"""Defines what the demo and the tests can replace in a replica: its time limits, clock, ledger and GitHub."""

from collections.abc import Awaitable, Callable
from pathlib import Path
from socket import socket

from msgspec import field

from bot.api.operator import OperatorPayload
from bot.basics.record import Record
from bot.basics.vocabulary import Instant
from bot.cluster.untrusted.timeouts import PbftTimeouts
from bot.github.limits import RateLimits as GitHubLimits
from bot.github.port import GitHub
from bot.log.ledger import Ledger
from bot.log.port import ConsensusLog
from bot.messaging.bus.queue import QueueLimits
from bot.orchestrator.runtime.limits import SLOW_POLLING, PollingSettings
from bot.orchestrator.runtime.limits import ReplicaLimits as LoopLimits
from bot.record import codec
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.state.model import State
from bot.system.checked_clock import CheckedClock
from bot.system.clock import monotonic_clock_ms, wall_clock
from bot.webhooks.endpoint import WebhookSettings

type _LazyPbftTimeouts = PbftTimeouts
"""A dataclass evaluates the types of its fields, which would load PBFT. An alias is evaluated late."""


class ReplicaTimeouts(Record):
    """The time limits and rates of a replica.

    The defaults suit GitHub. A demo needs others, since it shares a faster clock with its sandbox.
    """

    client_timeout: float = 10.0
    hook: Callable[[int, tuple[bytes, ...]], WebhookSettings] = WebhookSettings
    """Builds the settings of the webhook endpoint, which include its time limits."""
    github: GitHubLimits = field(default_factory=GitHubLimits)
    loop: LoopLimits = field(default_factory=LoopLimits)
    polling: PollingSettings = PollingSettings()
    slow_polling: PollingSettings | None = SLOW_POLLING
    jobs: QueueLimits = QueueLimits()
    pbft: _LazyPbftTimeouts | None = None
    """None stands for the defaults."""


def open_ledger(path: Path, vfs: str | None = None) -> Ledger:
    """Open the ledger file at ``path``.

    ``vfs`` is the name of another SQLite VFS, with which tests simulate a disk.
    """
    return Ledger(path, DEDUPLICATED_KINDS, vfs, erases=codec.list_erased_texts)


class ReplicaAdapters(Record):
    """The parts of a replica that tests can replace: the clock, the ledger, and wrappers around the log and GitHub."""

    now: Callable[[], Instant] = wall_clock
    ledger: Callable[[Path], Ledger] = open_ledger
    agreement: Callable[[ConsensusLog], ConsensusLog] = lambda real: real
    github: Callable[[GitHub], GitHub] = lambda real: real
    dashboard: socket | None = None
    """A dashboard socket that is already listening, shared by all group members on this machine."""
    steady: Callable[[], int] | None = monotonic_clock_ms
    """The monotonic clock against which ``now`` is checked.

    It is None if GitHub runs on ``now`` too, as in the demo. That clock jumps on purpose, and is not checked.
    """
    answer_command: Callable[[Callable[[], State], OperatorPayload], Awaitable[OperatorPayload]] | None = None
    """Runs a read-only command for the terminal, given a function that returns the replica's state."""

    def build_checked_clock(self, ledger: Ledger) -> CheckedClock | None:
        """Return a clock that checks ``now`` against the monotonic clock and the ledger, or None if it is not
        checked.
        """
        if self.steady is None:
            return None
        return CheckedClock(self.now, self.steady, lambda: ledger.get_head().recorded_at)
