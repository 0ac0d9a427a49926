"""Sends a request: up to three tries within one deadline, and again only where that does no harm."""

import asyncio
import json
import random
from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from time import monotonic
from typing import Any, NamedTuple, is_typeddict

from bot.api.arguments import wait_of
from bot.api.operation import Operation, Params, Result
from bot.config.messaging import INSTANCE_HEADER
from bot.errors import EcosError, Misconfigured, Outage, UserMistake
from bot.messaging import jsonrpc
from bot.record.plain import from_plain
from bot.vocabulary import Duration

TRIES = 3
PAUSE = 0.2
"""Seconds before the second try, at most; twice as many before the third."""


@dataclass(frozen=True, slots=True)
class Address:
    url: str
    token: str = field(repr=False)
    instance: str = ""

    @property
    def headers(self) -> dict[str, str]:
        """Who calls."""
        instance = {INSTANCE_HEADER: self.instance} if self.instance else {}
        return {"authorization": f"Bearer {self.token}", **instance}


class Answer(NamedTuple):
    url: str
    status: int
    body: bytes


class Unreachable(Outage):
    """No answer came. ``sent``: the request may have arrived."""

    def __init__(
        self, address: Address, error: Exception, *, sent: bool = True, advice: str = ""
    ) -> None:
        reason = str(error) or type(error).__name__
        ending = f": {advice}" if advice else f" ({reason}): does `ecos serve` run?"
        super().__init__(f"ecos does not answer at {address.url}{ending}")
        self.sent = sent


class Caller(ABC):
    def __init__(self, address: Address, deadline: Duration = jsonrpc.DEADLINE) -> None:
        self.address = address
        self.seconds = deadline / 1000

    @abstractmethod
    async def post(self, body: bytes, headers: dict[str, str]) -> Answer:
        """One try. Raises Unreachable."""

    async def call(self, operation: Operation[Params, Result], params: Params) -> Result:
        """Raises UserMistake, Misconfigured (address or token), or Outage: then it may have been done all the same."""
        request = jsonrpc.packed(
            {"jsonrpc": "2.0", "id": 1, "method": operation.name, "params": params}
        )
        seconds = self.seconds + wait_of(params)
        try:
            async with asyncio.timeout(seconds):
                return await self._tries(operation, *request)
        except TimeoutError:
            late = f"ecos at {self.address.url} did not answer within {seconds:g} s"
            raise Outage(late) from None

    async def _tries(
        self, operation: Operation[Any, Result], body: bytes, headers: dict[str, str]
    ) -> Result:
        end = monotonic() + self.seconds
        for nth in range(TRIES):
            await asyncio.sleep(random.uniform(0, PAUSE * nth))  # noqa: S311 jitter
            headers[jsonrpc.DEADLINE_HEADER] = str(max(1, int((end - monotonic()) * 1000)))
            try:
                return _result(operation, await self.post(body, headers))
            except Outage as outage:
                failure = outage
            sent = failure.sent if isinstance(failure, Unreachable) else True
            if sent and not operation.repeatable:
                break
        raise failure


def _result(operation: Operation[Any, Result], answer: Answer) -> Result:
    """A TypedDict is passed on as it came: a bot of another version may have other keys."""
    shape: Any = dict if is_typeddict(operation.result) else operation.result
    try:
        result: Result = from_plain(shape, json.loads(answer.body)["result"])
    except (ValueError, LookupError, TypeError):
        raise refusal(answer) from None
    return result


def refusal(answer: Answer) -> EcosError:
    """The error for an answer without a result: from ecos, from a proxy, or from another server."""
    url, status, body = answer
    try:
        error = json.loads(body)["error"]
        code, text = (None, error) if isinstance(error, str) else (error["code"], error["message"])
    except (ValueError, LookupError, TypeError):
        code = None
        text = None
    if status >= 500 or status in (408, 429) or code == jsonrpc.UNAVAILABLE:
        return Outage(text or f"{url} answered {status}")
    if text is None and status != 413:
        return Misconfigured(
            f"ECOS_URL: {url} answered {status}, and not as ecos does: check the address and the proxy"
        )
    if status in (401, 403) or code == jsonrpc.FORBIDDEN:
        return Misconfigured(f"ECOS_TOKEN: {text}")
    return UserMistake(text or f"the request is too large for the proxy at {url}")
