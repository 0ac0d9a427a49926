"""When the next round of an order is due."""

import pytest

from bot.basics.vocabulary import DAY, HOUR, Instant
from bot.features.agents.recurring_changes.schedule import compute_due_time, compute_retry_time
from bot.record.draft import RepeatPeriod
from bot.state.feature_tables.recurring_changes import OccurrenceOutcome

GIVEN_AT = Instant(100 * DAY + 9 * HOUR)
MINUTE = 60_000


@pytest.mark.parametrize(
    ("period", "now", "due"),
    [
        (RepeatPeriod.DAY, 0, DAY),
        (RepeatPeriod.WEEK, 0, 7 * DAY),
        (RepeatPeriod.WEEK, 8 * DAY, 14 * DAY),
        (RepeatPeriod.WEEK, 35 * DAY - HOUR, 42 * DAY),
    ],
)
def test_round_keeps_the_hour_of_the_approval(period, now, due):
    assert compute_due_time(GIVEN_AT, period, Instant(GIVEN_AT + now)) == GIVEN_AT + due


@pytest.mark.parametrize(
    ("outcome", "failures", "pause"),
    [
        (OccurrenceOutcome.PREVIEW_FAILED, 1, 2 * MINUTE),
        (OccurrenceOutcome.PREVIEW_FAILED, 3, 8 * MINUTE),
        (OccurrenceOutcome.PREVIEW_FAILED, 10, 2 * HOUR),
        (OccurrenceOutcome.QUIET, 1, 2 * MINUTE),
        (OccurrenceOutcome.QUIET, 2, 64 * MINUTE),
        (OccurrenceOutcome.QUIET, 3, 2048 * MINUTE),
    ],
)
def test_pause_before_another_try_grows_and_is_limited_if_the_whole_round_failed(outcome, failures, pause):
    assert compute_retry_time(outcome, failures, GIVEN_AT) == GIVEN_AT + pause
