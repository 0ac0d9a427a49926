"""The timeouts and intervals of a member of a PBFT group."""

from dataclasses import dataclass, field

from bot.cluster.pbft.engine import PbftRunnerSettings


@dataclass(frozen=True, slots=True)
class PbftTimeouts:
    """How long a member of a PBFT group waits for various things, in seconds."""

    listed: float = 30.0
    """The time for GitHub to list a delivery. After that, the webhook counts as forged."""
    poll: float = 1.0
    """The time between two reads of GitHub's list of deliveries, while a check waits for it."""
    check: float = 50.0
    """The time for the whole check of a request."""
    sweep: float = 15.0
    """The time between two searches for webhooks that no replica has passed on."""
    overdue: float = 30.0
    """The time for the primary to decide the oldest cause. After that, a replica asks for another primary."""
    pace: PbftRunnerSettings = field(default_factory=PbftRunnerSettings)
