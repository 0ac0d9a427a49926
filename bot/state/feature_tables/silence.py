"""Until when ecos writes nothing in a thread, according to the tables of features."""

from bot.registry import Registry
from bot.state.model import State
from bot.state.tables import FeatureTable
from bot.vocabulary import Instant, IssueId

SILENCES = Registry[FeatureTable[IssueId, Instant]]()


def silent_until(item: IssueId, state: State) -> Instant:
    """When ecos may write in the thread of ``item`` again; 0 if nothing silences it."""
    ends = (table.of(state).get(item, Instant(0)) for table in SILENCES.rows)
    return max(ends, default=Instant(0))


def changed(before: State, after: State) -> frozenset[IssueId]:
    """The items of a slice whose :func:`silent_until` may have changed."""
    if before.tables is after.tables:
        return frozenset()
    return frozenset(item for table in SILENCES.rows for item in table.changed(before, after))
