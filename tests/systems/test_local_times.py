"""The terminal's times are in the zone of the machine."""

import sys
from datetime import UTC, datetime

import pytest

from bot.cli.output.times import format_output_time, localize_times
from bot.system.local_time import to_local_time
from tests.time_zone import in_paris as in_paris


@pytest.mark.parametrize(
    ("sentence", "expected"),
    [
        ("at 2026-12-31 23:30 UTC.", "at 2027-01-01 00:30+01:00."),
        ("2026-07-01T10:00:05.120Z;", "2026-07-01 12:00:05.120+02:00;"),
        ("`Fix 2026-07-01 10:00Z`", "`Fix 2026-07-01 10:00Z`"),
        ("2026-13-01 10:00Z", "2026-13-01 10:00Z"),
    ],
)
def test_time_gets_the_offset_of_its_date_unless_quoted_or_invalid(in_paris, monkeypatch, sentence, expected):
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    assert localize_times(sentence) == expected


@pytest.mark.parametrize("year", [1, 1970, 9999])
def test_time_outside_the_range_of_the_system_keeps_its_value(year):
    moment = datetime(year, 1, 1, tzinfo=UTC)
    assert to_local_time(moment) == moment


def test_output_into_a_pipe_keeps_utc(in_paris, capsys):
    assert localize_times("at 2026-12-31 23:30 UTC") == "at 2026-12-31 23:30 UTC"
    assert format_output_time(1_798_759_800_000, "%d %H:%M %Z") == "31 23:30 UTC"
