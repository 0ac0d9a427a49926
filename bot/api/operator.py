"""Serves ``POST /operator``, by which the terminal on this machine sends requests to the running bot.

The route must never be open to another machine, to a web page in the operator's browser, or through a proxy:
whoever has access may do everything.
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
from bot.api.rpc.server import OperationRunner
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.basics.vocabulary import Duration
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.plain import from_plain
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

MAX_OPERATOR_REQUEST_BYTES = 64 * 1024
"""The largest body of one request."""
_BODY_READ_TIMEOUT = Duration(10_000)
_LOCAL_HOST_NAMES = frozenset({"localhost", "127.0.0.1", "[::1]"})
_PROXY_HEADERS = ("forwarded", "x-forwarded-for", "x-forwarded-host", "via")

_INVALID_REQUEST_TEXT = "an act has words, a path, a cause and a verdict, or texts to erase"

OperatorPayload = Mapping[str, Any]
"""The JSON object of a request to ``/operator``, or of its answer."""


async def dispatch_operator_request(
    operations: Mapping[str, Operation[Any, OperatorPayload]], run: OperationRunner, payload: OperatorPayload
) -> OperatorPayload:
    """Run the first of ``operations`` whose key ``payload`` has, with ``payload`` as its arguments."""
    for key, operation in operations.items():
        if payload.get(key) not in (None, False):
            try:
                params = from_plain(operation.params, payload)
            except ValueError:
                break
            result: OperatorPayload = await run(operation, OPERATOR_GRANT, params)
            return result
    no_group_text = "this ecos runs alone: `ecos group init` makes a group"
    raise UserMistake(no_group_text if "group" in payload else _INVALID_REQUEST_TEXT)


@dataclass(frozen=True, slots=True)
class OperatorEndpoint:
    """Authenticates and answers the terminal's requests to ``/operator``."""

    token: str = field(repr=False)
    speak: Callable[[OperatorPayload], Awaitable[OperatorPayload]]
    """Carries out one request, such as ``{"words": ["status"]}``, and returns what the terminal shows."""

    def __post_init__(self) -> None:
        if not self.token:
            raise Misconfigured("the terminal's token is empty: delete its file and start again")

    async def handle_request(self, request: Request) -> Response:
        if not _is_direct_local_request(request):
            return _build_error_response(403, "only the terminal on this machine may ask this")
        if not self._has_valid_token(request.headers.get("authorization", "")):
            return _build_error_response(401, "the token is missing or wrong")
        try:
            body = await read_body(request.scope, request.receive, MAX_OPERATOR_REQUEST_BYTES, _BODY_READ_TIMEOUT)
            payload = json.loads(body)
        except BodyRefused as refusal:
            return _build_error_response(refusal.status, str(refusal))
        except Disconnected:
            return Response(status_code=400)
        except ValueError, RecursionError:
            return _build_error_response(400, "the body is not JSON")
        if not isinstance(payload, dict):
            return _build_error_response(400, "an act is a JSON object")
        return await self._execute_request(payload)

    def is_from_terminal(self, request: Request) -> bool:
        """Tell whether ``request`` comes from the terminal on this machine, and has the operator's token."""
        authorization = request.headers.get("authorization", "")
        return _is_direct_local_request(request) and self._has_valid_token(authorization)

    async def _execute_request(self, payload: OperatorPayload) -> Response:
        try:
            return JSONResponse(dict(await self.speak(payload)), 202)
        except UserMistake as mistake:
            return _build_error_response(422, str(mistake))
        except Outage as outage:
            return _build_error_response(503, str(outage))

    def _has_valid_token(self, authorization: str) -> bool:
        return hmac.compare_digest(authorization.encode(), f"Bearer {self.token}".encode())


def _is_direct_local_request(request: Request) -> bool:
    """Tell whether ``request`` comes directly from a program on this machine that is no browser.

    The peer must be loopback and must use a local host name, which prevents DNS rebinding. The request must
    have no ``Origin`` header, which a browser would send, and no header of a proxy.
    """
    headers = request.headers
    return (
        request.client is not None
        and _is_loopback(request.client.host)
        and _parse_host_name(headers.get("host", "")) in _LOCAL_HOST_NAMES
        and "origin" not in headers
        and not any(name in headers for name in _PROXY_HEADERS)
    )


def _parse_host_name(host: str) -> str:
    name, colon, port = host.rpartition(":")
    return name.lower() if colon and port.isdigit() else host.lower()


def _is_loopback(peer: str) -> bool:
    try:
        address = ip_address(peer)
    except ValueError:
        return False
    mapped = getattr(address, "ipv4_mapped", None)
    return (mapped or address).is_loopback


def _build_error_response(status: int, sentence: str) -> Response:
    return JSONResponse({"error": sentence}, status)
