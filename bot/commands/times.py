"""Reads the durations and dates that people give to commands."""

import re
from datetime import date

from bot.basics.vocabulary import DAY, HOUR, Duration, Instant
from bot.text.lazy_pattern import compile_lazily

_DURATION_PATTERN = compile_lazily(
    r"(?P<count>[1-9][0-9]{0,2}) ?(?:(?P<hours>h|hours?|heures?)|(?P<days>d|days?|j|jours?)|(?:w|weeks?|semaines?))",
    re.ASCII | re.IGNORECASE,
)


def parse_duration(text: str) -> Duration | None:
    """Parse a duration such as ``2d`` or ``2 days``, or return None if ``text`` is none."""
    match = _DURATION_PATTERN.fullmatch(text)
    if match is None:
        return None
    amount = int(match["count"])
    if match["hours"]:
        return Duration(amount * HOUR)
    return Duration(amount * DAY if match["days"] else amount * 7 * DAY)


def find_start_of_day(since: date | Duration, now: Instant) -> Instant:
    """Return the start of the UTC day that ``since`` names as a date or as a time ago."""
    days = (since - date(1970, 1, 1)).days if isinstance(since, date) else (now - since) // DAY
    return Instant(max(0, days) * DAY)


def parse_period_start(text: str, now: Instant) -> Instant | None:
    """Return when the period begins that ``text`` names as a date or as a time ago, or None if it names none.

    A period of a day or more begins with a UTC day, as that of a changelog does.
    """
    if duration := parse_duration(text):
        return Instant(now - duration) if duration < DAY else find_start_of_day(duration, now)
    try:
        return find_start_of_day(date.fromisoformat(text), now)
    except ValueError:
        return None
