"""Sends a write to GitHub so that it takes effect once, even if its answer is lost or it is done late."""

import asyncio
from collections.abc import Awaitable, Callable

from bot.github.port import Call, GitHub, Outcome
from bot.runner.github.sender import is_passing_failure

SETTLE_PAUSES_SECONDS = (0.0, 1, 2, 3, 4, 5, 5)
"""The pauses before the looks for the effect of an unanswered write. After the last, it counts as not done."""
MAX_SENDS = 2


async def send_write(github: GitHub, call: Call, has_taken_effect: Callable[[], Awaitable[object]]) -> Outcome | None:
    """Send ``call``, and return its outcome, or ``None`` if it has taken effect although GitHub did not say so.

    An unanswered write is not repeated at once: it could then be done twice, or undo a later edit. Raises Outage.
    """
    for _ in range(MAX_SENDS):
        outcome = await github.send(call)
        if not is_passing_failure(outcome):
            break
        for seconds in SETTLE_PAUSES_SECONDS:
            await asyncio.sleep(seconds)
            if await has_taken_effect():
                return None
    return outcome
