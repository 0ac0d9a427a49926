"""What the endpoints for other programs share."""

import asyncio
from collections.abc import Coroutine
from typing import Any, TypeVar

from starlette.types import Receive

from bot.webhooks.request_body import Hung

Result = TypeVar("Result")

ADVICE = {
    401: {"www-authenticate": "Bearer"},
    429: {"retry-after": "10"},
    503: {"retry-after": "1"},
}
"""The headers that go with a status."""


async def while_connected(receive: Receive, work: Coroutine[Any, Any, Result]) -> Result:
    """The result of ``work``. If the client disconnects first, it is cancelled and Hung is raised."""

    async def disconnected() -> None:
        while (await receive())["type"] != "http.disconnect":
            pass

    working, watching = asyncio.create_task(work), asyncio.create_task(disconnected())
    try:
        await asyncio.wait({working, watching}, return_when=asyncio.FIRST_COMPLETED)
        if not working.done():
            raise Hung
        return working.result()
    finally:
        working.cancel()
        watching.cancel()
