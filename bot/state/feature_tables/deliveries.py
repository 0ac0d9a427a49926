"""What runners have pushed for each issue, for its review. ``features/claims/runs`` writes the table."""

from bot.frozen import dataclass
from bot.state.tables import FeatureTable
from bot.vocabulary import IssueId, TextId


@dataclass(frozen=True, slots=True)
class Delivery:
    """One ``commit`` on ``pull``. ``summary``: the agent's words. ``tests``: the commands that passed, one per line."""

    pull: IssueId
    commit: str
    summary: TextId | None = None
    tests: TextId | None = None
    is_repair: bool = False
    broke_off: bool = False


DELIVERIES = FeatureTable("deliveries", IssueId, tuple[Delivery, ...])
"""By issue, oldest first. A released runner reports none."""
