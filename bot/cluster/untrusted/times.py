"""How long a member of a PBFT group waits, in seconds."""

from dataclasses import dataclass, field

from bot.cluster.pbft.engine import Pace


@dataclass(frozen=True, slots=True)
class Times:
    listed: float = 30.0
    """For GitHub to list a delivery. After that, the webhook counts as forged."""
    poll: float = 1.0
    """Between two readings of that list, while a check waits for it."""
    check: float = 50.0
    """For the whole check of a request."""
    sweep: float = 15.0
    """Between two looks for webhooks that no replica has passed on."""
    overdue: float = 30.0
    """For the primary to decide the oldest cause. Then another primary is asked for."""
    pace: Pace = field(default_factory=Pace)
