"""Calls the bot's operations. The bot's address is looked up for each call, since a restart may change its port."""

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import aclosing

from bot.api.operation import SLOW_OPERATION_TIMEOUT_SECONDS, Operation
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.basics.backoff import compute_backoff
from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import Duration
from bot.messaging.jsonrpc import Nothing
from bot.runner_api.operations import BASE_BRANCHES

INITIAL_BACKOFF_SECONDS = 0.1
MAX_BACKOFF_SECONDS = 5.0
"""The longest pause between two tries of a call."""
MAX_FAILED_CALLS = 3
"""After this many calls that end with OperationFailed, a runner gives up the work that needs them."""


async def retry_until_answered[Result](call_bot: Callable[[], Awaitable[Result]]) -> Result:
    """Repeat ``call_bot`` with growing pauses while it raises Outage.

    Raises OperationFailed once the bot has answered with that ``MAX_FAILED_CALLS`` times.
    """
    tries = 0
    failed_calls = 0
    while True:
        try:
            return await call_bot()
        except Outage as outage:
            failed_calls += isinstance(outage, OperationFailed)
            if failed_calls == MAX_FAILED_CALLS:
                raise
        await asyncio.sleep(compute_backoff(INITIAL_BACKOFF_SECONDS, tries, MAX_BACKOFF_SECONDS))
        tries += 1


class BotConnection:
    """The runner's connection to the bot.

    ``find_address`` returns the bot's current address, and raises Outage if no bot is running.
    """

    def __init__(self, find_address: Callable[[], BotAddress], deadline: Duration) -> None:
        self._find_address = find_address
        self._deadline = deadline
        self.url = find_address().url
        self.on_outage_change: Callable[[Outage | None], None] = lambda _: None
        """A callback that gets the first error of an outage, and None when the outage ends."""
        self._clients: dict[BotAddress, HttpxRpcClient] = {}
        self._is_down = False

    async def aclose(self) -> None:
        """Close the open connections. A later call opens new ones, also in another event loop."""
        while self._clients:
            await self._clients.popitem()[1].aclose()

    async def call[Params, Result](
        self, operation: Operation[Params, Result], params: Params, token: str = ""
    ) -> Result:
        """Call ``operation`` once, with ``token`` or else the runner's own token. Raises as ``RpcCaller.call`` does."""
        try:
            result = await self._send(operation, params, token)
        except OperationFailed:  # The bot answers. Whoever gives work up for this tells the user.
            self._track_outage(None)
            raise
        except Outage as outage:
            self._track_outage(outage)
            raise
        self._track_outage(None)
        return result

    async def call_with_retry[Params, Result](
        self, operation: Operation[Params, Result], params: Params, token: str = ""
    ) -> Result:
        """Call ``operation``, and retry with exponential backoff until the bot answers.

        Raises OperationFailed if the bot has answered with that ``MAX_FAILED_CALLS`` times.
        """
        return await retry_until_answered(lambda: self.call(operation, params, token))

    async def call_or_raise_outage[Params, Result](
        self, operation: Operation[Params, Result], params: Params
    ) -> Result:
        """Call ``operation`` with retries. A refusal is raised as an Outage, so that it stops no other work."""
        try:
            return await self.call_with_retry(operation, params)
        except (Misconfigured, UserMistake) as refusal:
            raise Outage(str(refusal)) from None

    async def fetch_configured_base(self, repository_id: int) -> str:
        """Fetch the base that the policy names for a repository, or "" if it names none. Raises Outage."""
        bases = await self.call_or_raise_outage(BASE_BRANCHES, Nothing())
        return bases.by_repository.get(repository_id, "")

    async def _send[Params, Result](self, operation: Operation[Params, Result], params: Params, token: str) -> Result:
        bot_address = self._find_address()
        self.url = bot_address.url
        address = BotAddress(bot_address.url, token or bot_address.token)
        if token or operation.slow:
            deadline = self._deadline
            if operation.slow:
                deadline = max(deadline, Duration(1000 * SLOW_OPERATION_TIMEOUT_SECONDS))
            async with aclosing(HttpxRpcClient(address, deadline)) as client:
                return await client.call(operation, params)
        if address not in self._clients:
            self._clients[address] = HttpxRpcClient(address, self._deadline)
        return await self._clients[address].call(operation, params)

    def _track_outage(self, outage: Outage | None) -> None:
        """Record whether the last call failed, and call ``on_outage_change`` if an outage has begun or ended."""
        if self._is_down != (outage is not None):
            self._is_down = not self._is_down
            self.on_outage_change(outage)
