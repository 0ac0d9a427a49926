"""Builds the burn-up chart of a plan, which shows finished work and all work over time, and the forecast as a band."""

from typing import TypedDict

from bot.basics.vocabulary import DAY, Instant
from bot.dashboard.forecast import count_progress_on_days
from bot.dashboard.page import format_iso_time
from bot.dashboard.plan import PlanPresenter

MIN_CHART_DAYS = 7
"""The chart shows at least this many days of the past."""
CHART_SAMPLE_COUNT = 120


_TimeSpan = TypedDict("_TimeSpan", {"from": str | None, "to": str | None})


class BurnUpChart(_TimeSpan):
    """A chart whose ``done``, ``total`` and ``band`` are lists of points for SVG."""

    now: float
    top: int
    done: str
    total: str
    band: str | None
    undated: bool
    """Whether it counts ticked tasks, which have no date."""


def build_burn_up_chart(plan: PlanPresenter) -> BurnUpChart | None:
    """Build the data of a plan's burn-up chart, or return None for a plan without issues, which has no history.

    Coordinates are in percent of the chart, from its top left corner.
    """
    audience = plan.audience
    prediction = plan.forecast
    state = audience.state
    items = plan.rollup.count.items
    if not items or not plan.rollup.count.total or plan.master not in state.items:
        return None
    last_day = (audience.now or state.recorded_at) // DAY
    if not audience.is_open(plan.master) and not plan.rollup.open:
        last_day = min(last_day, max(map(audience.get_state_change_time, (plan.master, *items))) // DAY or last_day)
    began = max(state.items[plan.master].created_at, min(state.items[item].created_at for item in items))
    span = max(MIN_CHART_DAYS, last_day - began // DAY + 1)
    days = sorted({last_day - span * index // CHART_SAMPLE_COUNT for index in range(CHART_SAMPLE_COUNT + 1)})
    counts = count_progress_on_days((Instant(day_number * DAY) for day_number in days), plan.master, audience)
    latest = counts[-1]
    top = max(1, *(sample.total for sample in counts))
    start = counts[0].end
    end = prediction.p85 or latest.end

    def scale_time(instant: Instant) -> float:
        return round(100 * (instant - start) / (end - start), 2)

    def format_point(instant: Instant, count: int) -> str:
        return f"{scale_time(instant):g},{100 - 100 * count / top:.4g}"

    chart: BurnUpChart = {
        "from": format_iso_time(start),
        "to": format_iso_time(end),
        "now": scale_time(latest.end),
        "top": top,
        "done": " ".join(format_point(sample.end, sample.done) for sample in counts),
        "total": " ".join(
            [*(format_point(sample.end, sample.total) for sample in counts), format_point(end, latest.total)]
        ),
        "band": None,
        "undated": any(task.ticked for task in plan.rollup.progress.counted_tasks),
    }
    if prediction.p50:
        corners = (latest.end, latest.done), (prediction.p50, latest.total), (end, latest.total)
        return chart | {"band": " ".join(format_point(*corner) for corner in corners)}
    return chart
