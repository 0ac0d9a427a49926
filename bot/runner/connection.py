"""Calls the bot. Its address is looked up for each call, since it may have another port after a restart."""

import asyncio
from collections.abc import Callable
from contextlib import aclosing

from bot.api.operation import SLOW_SECONDS, Operation, Params, Result
from bot.api.rpc.caller import Address
from bot.api.rpc.client import Client
from bot.errors import Outage
from bot.vocabulary import Duration

FIRST_PAUSE = 0.1
LONGEST_PAUSE = 5.0
"""Seconds between tries."""


class Connection:
    """``find`` raises Outage if no bot runs. ``changed`` gets the first error of an outage, and ``None`` at its end."""

    def __init__(self, find: Callable[[], Address], deadline: Duration) -> None:
        self._find = find
        self._deadline = deadline
        self.url = find().url
        self.changed: Callable[[Outage | None], None] = lambda _: None
        self._clients: dict[Address, Client] = {}
        self._down = False

    async def aclose(self) -> None:
        for client in self._clients.values():
            await client.aclose()

    async def call(
        self, operation: Operation[Params, Result], params: Params, token: str = ""
    ) -> Result:
        """With the runner's own token, unless one is given. Raises as ``Caller.call`` does."""
        try:
            result = await self._send(operation, params, token)
        except Outage as outage:
            self._note(outage)
            raise
        self._note(None)
        return result

    async def insist(
        self, operation: Operation[Params, Result], params: Params, token: str = ""
    ) -> Result:
        """Try until the bot answers."""
        pause = FIRST_PAUSE
        while True:
            try:
                return await self.call(operation, params, token)
            except Outage:
                await asyncio.sleep(pause)
                pause = min(2 * pause, LONGEST_PAUSE)

    async def _send(
        self, operation: Operation[Params, Result], params: Params, token: str
    ) -> Result:
        found = self._find()
        self.url = found.url
        address = Address(found.url, token or found.token)
        if token or operation.slow:
            deadline = self._deadline
            if operation.slow:
                deadline = max(deadline, Duration(1000 * SLOW_SECONDS))
            async with aclosing(Client(address, deadline)) as client:
                return await client.call(operation, params)
        if address not in self._clients:
            self._clients[address] = Client(address, self._deadline)
        return await self._clients[address].call(operation, params)

    def _note(self, outage: Outage | None) -> None:
        if self._down != (outage is not None):
            self._down = not self._down
            self.changed(outage)
