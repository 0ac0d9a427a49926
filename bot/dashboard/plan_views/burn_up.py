"""The burn-up chart of a plan: finished work and all work over time, and the forecast as a band."""

from bot.dashboard.forecast import counts_at
from bot.dashboard.page import Data, iso
from bot.dashboard.plan import Plan
from bot.vocabulary import DAY, Instant

SHORTEST = 7
"""Days of the past that the chart shows at least."""
POINTS = 120


def burn_up(plan: Plan) -> Data | None:
    """Places are in percent of the chart, from its top left corner. A plan without issues has no history."""
    audience = plan.audience
    expected = plan.forecast
    state = audience.state
    items = plan.rollup.progress.items
    if not items or not plan.rollup.progress.total or plan.master not in state.items:
        return None
    last = (audience.now or state.recorded_at) // DAY
    if not audience.is_open(plan.master) and not plan.rollup.open:
        last = min(
            last, max(map(audience.get_state_change_time, (plan.master, *items))) // DAY or last
        )
    began = max(
        state.items[plan.master].created_at, min(state.items[one].created_at for one in items)
    )
    span = max(SHORTEST, last - began // DAY + 1)
    days = sorted({last - span * nth // POINTS for nth in range(POINTS + 1)})
    counts = counts_at((Instant(one * DAY) for one in days), plan.master, audience)
    now = counts[-1]
    top = max(1, *(one.total for one in counts))
    start = counts[0].end
    end = expected.p85 or now.end

    def x(at: Instant) -> float:
        return round(100 * (at - start) / (end - start), 2)

    def place(at: Instant, count: int) -> str:
        return f"{x(at):g},{100 - 100 * count / top:.4g}"

    chart = {
        "from": iso(start),
        "to": iso(end),
        "now": x(now.end),
        "top": top,
        "done": " ".join(place(one.end, one.done) for one in counts),
        "total": " ".join([*(place(one.end, one.total) for one in counts), place(end, now.total)]),
        "band": None,
        "undated": any(one.ticked for one in plan.rollup.progress.tasks),
    }
    if expected.p50:
        corners = (now.end, now.done), (expected.p50, now.total), (end, now.total)
        return chart | {"band": " ".join(place(*one) for one in corners)}
    return chart
