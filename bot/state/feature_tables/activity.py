"""Tracks when an item last had activity that did not come from a bot.

GitHub's ``updated_at`` does not tell that, since a bot's comment or label raises it too.
"""

from bot.frozen import dataclass
from bot.record.snapshots import ItemSnapshot
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId


@dataclass(frozen=True, slots=True)
class IdlePeriod:
    """A period, after ``since`` and up to ``until``, in which only bots updated an item."""

    since: Instant
    until: Instant


IDLE_PERIODS = FeatureTable("idle", IssueId, IdlePeriod)


def get_last_activity_time(item: ItemSnapshot, state: State) -> Instant:
    """Return when ``item`` was last updated, ignoring the recent updates that only bots made."""
    idle = IDLE_PERIODS.of(state).get(item.id)
    return idle.since if idle is not None and item.updated_at <= idle.until else item.updated_at
