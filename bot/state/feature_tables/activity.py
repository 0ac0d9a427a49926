"""When an item last made progress. GitHub's ``updated_at`` does not tell: a bot's comment or label raises it too."""

from bot.frozen import dataclass
from bot.record.snapshots import ItemSnapshot
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId


@dataclass(frozen=True, slots=True)
class Idle:
    """After ``since`` and up to ``until``, only bots updated the item."""

    since: Instant
    until: Instant


IDLE = FeatureTable("idle", IssueId, Idle)


def moved_at(item: ItemSnapshot, state: State) -> Instant:
    idle = IDLE.of(state).get(item.id)
    return idle.since if idle is not None and item.updated_at <= idle.until else item.updated_at
