"""Says in lines which command runs long, or that an agent is silent, where no live table shows that."""

import asyncio
from bisect import bisect
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

from bot.cli.output.activities import describe_activity
from bot.runner.agents.activity import ActivityTracker, list_trackers
from bot.runner_api.activity import Activity
from bot.system.tasks import cancel_and_wait

POLL_SECONDS = 0.5
LINE_SECONDS = (10, 30, 60, 120, 300, 600)
"""The durations of a wait at which a line is told. The last one repeats."""


@asynccontextmanager
async def tell_long_waits(tell: Callable[[str], None]) -> AsyncIterator[None]:
    """Tell the long waits of all attempts and jobs of this process while the block runs."""

    async def keep_telling() -> None:
        last_seen: dict[ActivityTracker, Activity] = {}
        while True:
            await asyncio.sleep(POLL_SECONDS)
            current = {tracker: activity for tracker in list_trackers() if (activity := tracker.current)}
            for tracker, activity in current.items():
                if is_line_due(last_seen.get(tracker), activity):
                    tell(f"{tracker.subject}: {describe_activity(activity)}")
            last_seen = current

    task = asyncio.create_task(keep_telling())
    try:
        yield
    finally:
        await cancel_and_wait(task)


def is_line_due(earlier: Activity | None, activity: Activity) -> bool:
    """Return whether a wait has reached one of the ``LINE_SECONDS`` since it was last seen as ``earlier``."""
    if activity.kind == "agent":
        return False
    if earlier and (earlier.kind, earlier.name) == (activity.kind, activity.name):
        return _count_due_lines(activity.seconds) > _count_due_lines(earlier.seconds)
    return _count_due_lines(activity.seconds) > 0


def _count_due_lines(seconds: int) -> int:
    return bisect(LINE_SECONDS, seconds) + seconds // LINE_SECONDS[-1]
