"""Tests when a terminal without a live table gets a line about a wait."""

from itertools import pairwise

import pytest

from bot.cli.agents.long_waits import is_line_due
from bot.runner_api.activity import Activity, ActivityKind


@pytest.mark.parametrize(("kind", "due"), [("command", [10, 30, 60, 120, 300, 600, 1200]), ("agent", [])])
def test_lines_about_a_wait_come_at_growing_intervals(kind: ActivityKind, due: list[int]) -> None:
    activities = [Activity(kind, seconds, "make") for seconds in range(1300)]
    assert [activity.seconds for earlier, activity in pairwise(activities) if is_line_due(earlier, activity)] == due


def test_outage_within_a_silence_gets_a_line_at_once() -> None:
    assert is_line_due(Activity("silence", 40), Activity("outage", 41, "localhost"))
