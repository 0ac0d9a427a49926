"""Determines until when ecos must write nothing in a thread, according to the tables that features register."""

from bot.basics.registry import Registry
from bot.basics.vocabulary import Instant, IssueId
from bot.state.model import State
from bot.state.tables import FeatureTable

SILENCE_TABLES = Registry[FeatureTable[IssueId, Instant]]()
"""The feature tables that can silence a thread. Each maps an item to the time at which the silence ends."""


def get_silence_end(item: IssueId, state: State) -> Instant:
    """Return when ecos may write in the thread of ``item`` again, or 0 if nothing silences it."""
    end_times = (table.of(state).get(item, Instant(0)) for table in SILENCE_TABLES.rows)
    return max(end_times, default=Instant(0))


def find_items_with_changed_silence(before: State, after: State) -> frozenset[IssueId]:
    """Return the items whose :func:`get_silence_end` may differ between the slice ``before`` and its branch
    ``after``.
    """
    if before.tables is after.tables:
        return frozenset()
    return frozenset(item for table in SILENCE_TABLES.rows for item in table.find_changed_keys(before, after))
