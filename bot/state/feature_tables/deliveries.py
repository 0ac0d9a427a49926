"""The table of the commits that runners have pushed for each issue, kept for the review.

``features/runs`` writes the table.
"""

from bot.frozen import dataclass
from bot.state.tables import FeatureTable
from bot.vocabulary import IssueId, TextId


@dataclass(frozen=True, slots=True)
class Delivery:
    """One commit that a runner pushed to a pull request, with what the agent reported about it."""

    pull: IssueId
    commit: str
    summary: TextId | None = None
    """The agent's own summary of its work."""
    tests: TextId | None = None
    """The test commands that passed, one per line."""
    is_repair: bool = False
    broke_off: bool = False


RUNNER_DELIVERIES = FeatureTable("deliveries", IssueId, tuple[Delivery, ...])
"""For each issue, the commits that runners pushed, oldest first. A runner of an already released version
reports none.
"""
