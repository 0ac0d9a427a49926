"""Waits and cancels without losing a cancellation. A lost one leaves a loop running, and a shutdown never ends."""

import asyncio
from collections.abc import Awaitable
from typing import TypeVar

Result = TypeVar("Result")


async def wait_for(work: Awaitable[Result], seconds: float | None) -> Result:
    """Replaces ``asyncio.wait_for``, which in Python 3.11 loses a cancellation that comes together with the result.

    Raises TimeoutError. A coroutine runs in the caller's task, so this may return without yielding.
    """
    async with asyncio.timeout(seconds):
        return await work


async def cancel(*tasks: "asyncio.Task[object]", again: float = 0.2) -> None:
    """Return when all have ended; their errors are not raised.

    A library may swallow a cancellation, so it is repeated after ``again`` seconds. That also cuts a clean-up short.
    """
    ended = asyncio.gather(*tasks, return_exceptions=True)
    while not ended.done():
        for task in tasks:
            task.cancel()
        await asyncio.wait([ended], timeout=again)
