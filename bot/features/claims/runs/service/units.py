"""Converts between the minutes, seconds and dollars of callers and the whole numbers of the log."""

from typing import Any

from bot.features.claims.runs.arguments import Limits
from bot.state.feature_tables.attempts import MICROS_PER_DOLLAR, LimitSettings

_SCALE = {"minutes": 60_000, "dollars": MICROS_PER_DOLLAR}


def settings_of(limits: Limits) -> LimitSettings:
    values = ((name, getattr(limits, name)) for name in sorted(limits.__struct_fields__))
    return tuple(
        (name, round(value * _SCALE.get(name.removeprefix("daily_"), 1)))
        for name, value in values
        if value is not None
    )


def limits_of(settings: dict[str, int]) -> Limits:
    values: dict[str, Any] = {
        name: value / scale if (scale := _SCALE.get(name.removeprefix("daily_"))) else value
        for name, value in settings.items()
    }
    return Limits(**values)


def cost_of(dollars: float | None) -> int | None:
    return None if dollars is None else round(dollars * MICROS_PER_DOLLAR)


def left(most: int | None, used: int | None, unit: int) -> float | None:
    return None if most is None else max(0, most - (used or 0)) / unit
