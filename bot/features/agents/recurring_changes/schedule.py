"""Says when the next occurrence of a recurring change is due. Pure."""

from bot.basics.backoff import compute_backoff
from bot.basics.vocabulary import DAY, HOUR, Instant
from bot.record.draft import RepeatPeriod
from bot.state.feature_tables.recurring_changes import OccurrenceOutcome

PERIOD_MS = {RepeatPeriod.DAY: DAY, RepeatPeriod.WEEK: 7 * DAY}
FIRST_RETRY_MS = HOUR // 30
LONGEST_RETRY_MS = 2 * HOUR
DOUBLINGS_AFTER_WHOLE_PREVIEW = 5
"""This gives pauses of two minutes, an hour and 34 hours. The next is longer than any period."""


def compute_due_time(given_at: Instant, period: RepeatPeriod, now: Instant) -> Instant:
    """Return when the occurrence after one at ``now`` is due.

    Rounds keep the hour of the approval. One that was made up late stands for a round that would follow it closely.
    """
    length = PERIOD_MS[period]
    earliest = now + length // 2
    return Instant(earliest + (given_at - earliest) % length)


def compute_retry_time(outcome: OccurrenceOutcome, failures: int, now: Instant) -> Instant:
    """Return when to try an occurrence again that has failed ``failures`` times in a row."""
    if (
        outcome is OccurrenceOutcome.QUIET
    ):  # Each try runs the script everywhere, and it may always fail in one repository.
        return Instant(now + compute_backoff(FIRST_RETRY_MS, DOUBLINGS_AFTER_WHOLE_PREVIEW * (failures - 1)))
    return Instant(now + compute_backoff(FIRST_RETRY_MS, failures - 1, LONGEST_RETRY_MS))
