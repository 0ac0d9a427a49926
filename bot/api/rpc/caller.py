"""Sends a request to the bot, with up to three tries within one deadline. It retries only where that does no harm."""

import asyncio
import json
import random
from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from http import HTTPStatus
from time import monotonic
from typing import Any, NamedTuple, is_typeddict

from bot import __version__
from bot.api.arguments import get_wait_seconds
from bot.api.operation import Operation
from bot.api.rpc.versions import VERSION_MEMBER, explain_other_version, name_client, needs_same_version, parse_version
from bot.basics.errors import START_ADVICE, EcosError, Misconfigured, OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import Duration
from bot.config.messaging import INSTANCE_HEADER
from bot.messaging import jsonrpc
from bot.record.plain import from_plain

MAX_TRIES = 3
RETRY_DELAY_SECONDS = 0.2
"""The longest delay before the second try. The delay before the third may be twice as long."""


@dataclass(frozen=True, slots=True)
class BotAddress:
    """The URL of a running bot, with the token and the instance name that a client presents to it."""

    url: str
    token: str = field(repr=False)
    instance: str = ""

    @property
    def auth_headers(self) -> dict[str, str]:
        """The HTTP headers that identify the caller: its token and, if it has one, its instance name."""
        instance = {INSTANCE_HEADER: self.instance} if self.instance else {}
        return {"authorization": f"Bearer {self.token}", **instance}


class HttpResponse(NamedTuple):
    """The bot's raw HTTP response to one try of a request."""

    url: str
    status: int
    body: bytes


class Unreachable(Outage):
    """Raised when no response came from the bot."""

    def __init__(self, address: BotAddress, error: Exception, *, sent: bool = True, advice: str = "") -> None:
        reason = str(error) or type(error).__name__
        ending = f": {advice}" if advice else f" ({reason}).{START_ADVICE}"
        super().__init__(f"ecos does not answer at {address.url}{ending}")
        self.may_have_arrived = sent
        """Whether the request may have reached the bot."""


class RpcCaller(ABC):
    """The base class of JSON-RPC clients. It handles the deadline and the retries, and subclasses supply the
    transport.
    """

    def __init__(self, address: BotAddress, deadline: Duration = jsonrpc.DEFAULT_DEADLINE_MS) -> None:
        self.address = address
        self.timeout_seconds = deadline / 1000

    @abstractmethod
    async def post(self, body: bytes, headers: dict[str, str]) -> HttpResponse:
        """Send the request to ``/rpc`` once, and return the response. Raises Unreachable."""

    async def call[Params, Result](self, operation: Operation[Params, Result], params: Params) -> Result:
        """Run ``operation`` on the bot, and return its result.

        Raises UserMistake, Misconfigured (for a wrong address or token) or Outage. After an Outage, the
        operation may have been carried out all the same.
        """
        document = {"jsonrpc": "2.0", VERSION_MEMBER: __version__, "id": 1, "method": operation.name, "params": params}
        request = jsonrpc.encode_body(document)
        seconds = self.timeout_seconds + get_wait_seconds(params)
        try:
            async with asyncio.timeout(seconds):
                return await self._post_with_retries(operation, *request)
        except TimeoutError:
            message = f"ecos at {self.address.url} did not answer within {seconds:g} s"
            raise Outage(message) from None

    async def _post_with_retries[Result](
        self, operation: Operation[Any, Result], body: bytes, headers: dict[str, str]
    ) -> Result:
        """Send the request until it gives a result or the tries are used up.

        A request that may have arrived is sent again only if its operation is repeatable.
        """
        deadline = monotonic() + self.timeout_seconds
        for attempt in range(MAX_TRIES):
            await asyncio.sleep(random.uniform(0, RETRY_DELAY_SECONDS * attempt))  # noqa: S311 jitter
            headers[jsonrpc.DEADLINE_HEADER] = str(max(1, int((deadline - monotonic()) * 1000)))
            try:
                return _parse_result(operation, await self.post(body, headers))
            except Outage as outage:
                failure = outage
            may_have_arrived = failure.may_have_arrived if isinstance(failure, Unreachable) else True
            if may_have_arrived and not operation.is_repeatable:
                break
        raise failure


def _parse_result[Result](operation: Operation[Any, Result], response: HttpResponse) -> Result:
    """Decode the result of ``operation`` from ``response``, or raise the error that the response stands for.

    A TypedDict is passed on as it came, since a bot of another version may send other keys.
    """
    result_type: Any = dict if is_typeddict(operation.result) else operation.result
    try:
        document = json.loads(response.body)
        if needs_same_version(operation.name) and response.status == HTTPStatus.OK:
            _refuse_bot_of_other_version(operation, document)
        result: Result = from_plain(result_type, document["result"])
    except ValueError, LookupError, TypeError:
        raise build_response_error(response) from None
    return result


def _refuse_bot_of_other_version(operation: Operation[Any, Any], document: Any) -> None:
    """Raise UserMistake if ``document`` is the response of such a bot. Up to 0.6.0, it would serve any runner."""
    if isinstance(document, dict) and "jsonrpc" in document and document.get(VERSION_MEMBER) != __version__:
        bot_version = parse_version(document.get(VERSION_MEMBER))
        raise UserMistake(explain_other_version(name_client(operation.name), __version__, bot_version))


def build_response_error(response: HttpResponse) -> EcosError:
    """Return the error for a response without a result, whether it came from ecos, a proxy or another server."""
    url, status, body = response
    try:
        error = json.loads(body)["error"]
        code, text = (None, error) if isinstance(error, str) else (error["code"], error["message"])
    except ValueError, LookupError, TypeError:
        code = None
        text = None
    if status == 500:  # A proxy that cannot reach the bot answers 502, 503 or 504.
        return OperationFailed(text or f"{url} answered 500: the bot's log may say why")
    if status > 500 or status in (408, 429) or code == jsonrpc.UNAVAILABLE:
        return Outage(text or f"{url} answered {status}")
    if text is None and status != 413:
        return Misconfigured(
            f"ECOS_URL: {url} answered {status}, and not as ecos does: check the address and the proxy"
        )
    if status in (401, 403) or code == jsonrpc.FORBIDDEN:
        return Misconfigured(f"ECOS_TOKEN: {text}")
    return UserMistake(text or f"the request is too large for the proxy at {url}")
