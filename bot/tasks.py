"""Cancels tasks that use httpx."""

import asyncio

AGAIN = 0.2
"""Seconds after which a task that still runs is cancelled again."""


async def cancel(*tasks: "asyncio.Task[object]") -> None:
    """Return when all have ended. httpx can miss a cancellation that comes together with one of its own."""
    ended = asyncio.gather(*tasks, return_exceptions=True)
    while not ended.done():
        for task in tasks:
            task.cancel()
        await asyncio.wait([ended], timeout=AGAIN)
