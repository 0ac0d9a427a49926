"""The table of the orders that repeat a script or a copy. ``features/agents/split/orders`` writes it."""

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import DAY, Duration, Instant, IssueId, RepoId
from bot.record.draft import RepeatPeriod
from bot.record.link import Provenance
from bot.record.looks import CopySource
from bot.state.tables import FeatureTable, prefer_new_item_row

PERIOD_LENGTHS = {RepeatPeriod.DAY: Duration(DAY), RepeatPeriod.WEEK: Duration(7 * DAY)}


@dataclass(frozen=True, slots=True)
class Order:
    """An approved script or copy that is repeated."""

    by: Provenance
    """The approver, in whose name each round is filed."""
    period: RepeatPeriod
    script: str
    """The script's profile. It is empty for a copy."""
    copy: CopySource | None
    """The source of a copy, without a commit."""
    repos: tuple[RepoId, ...]
    due: Instant
    """When the next round is due."""


ORDERS = FeatureTable("orders", IssueId, Order, whole=True, carried=prefer_new_item_row)
"""The orders, each by the plan in which it was approved."""
