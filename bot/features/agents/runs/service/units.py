"""Converts between the minutes, seconds and dollars of callers and the whole numbers of the log."""

from typing import Any

from bot.runner_api.runs import ProfileLimits
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, LimitSettings

_LOG_UNITS_PER_USER_UNIT = {"minutes": 60_000, "dollars": MICROS_PER_DOLLAR}


def convert_limits_to_settings(limits: ProfileLimits) -> LimitSettings:
    """Convert the limits that a caller gave in minutes and dollars to the whole numbers that the log stores."""
    values = ((name, getattr(limits, name)) for name in sorted(limits.__struct_fields__))
    return tuple(
        (name, round(value * _LOG_UNITS_PER_USER_UNIT.get(name.removeprefix("daily_"), 1)))
        for name, value in values
        if value is not None
    )


def convert_settings_to_limits(settings: dict[str, int]) -> ProfileLimits:
    """Convert the whole numbers that the log stores to limits in minutes and dollars."""
    values: dict[str, Any] = {
        name: value / scale if (scale := _LOG_UNITS_PER_USER_UNIT.get(name.removeprefix("daily_"))) else value
        for name, value in settings.items()
    }
    return ProfileLimits(**values)


def convert_dollars_to_cost(dollars: float | None) -> int | None:
    """Convert dollars to whole millionths of a dollar. None stays None."""
    return None if dollars is None else round(dollars * MICROS_PER_DOLLAR)


def compute_remaining(limit: int | None, used: int | None, unit: int) -> float | None:
    """Return what is left of ``limit`` after ``used``, divided by ``unit``, or None if there is no limit."""
    return None if limit is None else max(0, limit - (used or 0)) / unit
