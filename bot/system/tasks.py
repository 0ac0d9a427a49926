"""Waits for and cancels asyncio tasks without losing a cancellation.

A lost cancellation leaves a loop running, so that a shutdown never ends.
"""

import asyncio
from collections.abc import Awaitable


async def wait_for[Result](work: Awaitable[Result], seconds: float | None) -> Result:
    """Await ``work`` for at most ``seconds``, and raise TimeoutError if it takes longer.

    Unlike ``asyncio.wait_for``, this starts ``work`` even if no time is left, so that a result which is ready is
    returned. A coroutine runs in the caller's task, so this may return without yielding.
    """
    async with asyncio.timeout(seconds):
        return await work


async def cancel_and_wait(*tasks: asyncio.Task[object], repeat_seconds: float = 0.2) -> None:
    """Cancel ``tasks``, and return when all have ended. Their errors are not raised.

    A library may swallow a cancellation, so it is repeated every ``repeat_seconds``. That also cuts a task's
    clean-up short.
    """
    all_ended = asyncio.gather(*tasks, return_exceptions=True)
    while not all_ended.done():
        for task in tasks:
            task.cancel()
        await asyncio.wait([all_ended], timeout=repeat_seconds)
