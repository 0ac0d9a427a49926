"""Tracks when an item last had activity that did not come from a bot, and when it last became free to take.

GitHub's ``updated_at`` tells neither, since every comment and label raises it.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.record.snapshots import ItemSnapshot
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


class IdlePeriod(Record):
    """A period, after ``since`` and up to ``until``, in which only bots updated an item."""

    since: Instant
    until: Instant


IDLE_PERIODS = FeatureTable("idle", IssueId, IdlePeriod)
FREEING_TIMES = FeatureTable("freed", IssueId, Instant, carried=prefer_new_item_row)
"""For each item, when it last lost a claim, its assignees, a hold or a dependency, which leave no other trace.

No rule reads this table, so changing it supersedes no decision.
"""


def get_last_activity_time(item: ItemSnapshot, state: State) -> Instant:
    """Return when ``item`` was last updated, ignoring the recent updates that only bots made."""
    idle = IDLE_PERIODS.of(state).get(item.id)
    return idle.since if idle is not None and item.updated_at <= idle.until else item.updated_at


def record_freeing(branch: State, item: IssueId, at: Instant) -> None:
    """Record that something which kept ``item`` from being taken ended at the time ``at``."""
    FREEING_TIMES.put(branch, item, max(at, FREEING_TIMES.of(branch).get(item, at)), None)
