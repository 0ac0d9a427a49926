"""``POST /operator``: how the terminal on this machine sends requests to the running bot.

It must never be open to another machine, to a web page in the operator's browser, or through a proxy: whoever has
access may do everything.
"""

import hmac
import json
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, field
from ipaddress import ip_address
from typing import Any

from starlette.requests import Request
from starlette.responses import JSONResponse, Response

from bot.api.operation import Operation
from bot.api.rpc.server import Run
from bot.errors import Misconfigured, Outage, UserMistake
from bot.messaging.tokens import OPERATOR
from bot.record.plain import from_plain
from bot.vocabulary import Duration
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

ACT_LIMIT = 64 * 1024
"""Bytes of one request, at most."""
_TIMEOUT = Duration(10_000)
_LOCAL_NAMES = frozenset({"localhost", "127.0.0.1", "[::1]"})
_FORWARDED = ("forwarded", "x-forwarded-for", "x-forwarded-host", "via")

NO_ACT = "an act has words, a path, a cause and a verdict, or texts to erase"

Act = Mapping[str, Any]


async def carry_out(operations: Mapping[str, Operation[Any, Act]], run: Run, act: Act) -> Act:
    """Run the first of ``operations`` whose key ``act`` has, with ``act`` as its arguments."""
    for key, operation in operations.items():
        if act.get(key) not in (None, False):
            try:
                params = from_plain(operation.params, act)
            except ValueError:
                break
            result: Act = await run(operation, OPERATOR, params)
            return result
    alone = "this ecos runs alone: `ecos group init` makes a group"
    raise UserMistake(alone if "group" in act else NO_ACT)


@dataclass(frozen=True, slots=True)
class Operator:
    """``speak`` carries out one request, such as ``{"words": ["status"]}``, and returns what the terminal shows."""

    token: str = field(repr=False)
    speak: Callable[[Act], Awaitable[Act]]

    def __post_init__(self) -> None:
        if not self.token:
            raise Misconfigured("the operator token is empty: delete its file and start again")

    async def answer(self, request: Request) -> Response:
        if not _from_this_terminal(request):
            return _error(403, "only the terminal on this machine may ask this")
        if not self._holds_token(request.headers.get("authorization", "")):
            return _error(401, "the token is missing or wrong")
        try:
            body = await read_body(request.scope, request.receive, ACT_LIMIT, _TIMEOUT)
            act = json.loads(body)
        except BodyRefused as refusal:
            return _error(refusal.status, str(refusal))
        except Disconnected:
            return Response(status_code=400)
        except (ValueError, RecursionError):
            return _error(400, "the body is not JSON")
        if not isinstance(act, dict):
            return _error(400, "an act is a JSON object")
        return await self._carry_out(act)

    def sent(self, request: Request) -> bool:
        """Whether ``request`` comes from the terminal."""
        authorization = request.headers.get("authorization", "")
        return _from_this_terminal(request) and self._holds_token(authorization)

    async def _carry_out(self, act: Act) -> Response:
        try:
            return JSONResponse(dict(await self.speak(act)), 202)
        except UserMistake as mistake:
            return _error(422, str(mistake))
        except Outage as outage:
            return _error(503, str(outage))

    def _holds_token(self, authorization: str) -> bool:
        return hmac.compare_digest(authorization.encode(), f"Bearer {self.token}".encode())


def _from_this_terminal(request: Request) -> bool:
    """A loopback peer, addressed by a local name (DNS rebinding), no browser (``Origin``), no proxy in between."""
    headers = request.headers
    return (
        request.client is not None
        and _is_loopback(request.client.host)
        and _host_name(headers.get("host", "")) in _LOCAL_NAMES
        and "origin" not in headers
        and not any(name in headers for name in _FORWARDED)
    )


def _host_name(host: str) -> str:
    name, colon, port = host.rpartition(":")
    return name.lower() if colon and port.isdigit() else host.lower()


def _is_loopback(peer: str) -> bool:
    try:
        address = ip_address(peer)
    except ValueError:
        return False
    mapped = getattr(address, "ipv4_mapped", None)
    return (mapped or address).is_loopback


def _error(status: int, sentence: str) -> Response:
    return JSONResponse({"error": sentence}, status)
