"""Handles ``POST /rpc``: validates a request and runs its operation until the deadline passes or the caller is gone."""

import asyncio
import json
import zlib
from collections.abc import Callable, Coroutine, Iterable
from typing import Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Scope

from bot import __version__
from bot.api.bugs import convert_bugs
from bot.api.http import (
    HEADERS_BY_STATUS,
    RequestBody,
    authenticate_sender,
    catch_up_with_group,
    extend_deadline_for_wait,
    run_while_connected,
)
from bot.api.operation import CallerRight, Operation
from bot.api.rpc.version_guard import VersionGuard
from bot.api.rpc.versions import VERSION_MEMBER
from bot.basics.errors import OperationFailed, Outage, UserMistake
from bot.basics.vocabulary import Duration
from bot.config.values import quote_for_error
from bot.messaging import jsonrpc
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.record.plain import from_plain, to_plain
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

MAX_NON_WORKER_BODY_BYTES = 256_000
"""The largest request body that callers other than workers may send."""
DEADLINE_PASSED_MESSAGE = "the deadline passed before ecos had an answer; it may still do what was asked"
STOPPED_MESSAGE = "ecos stopped before it had an answer; it may have done what was asked"

OperationRunner = Callable[[Operation[Any, Any], ApiTokenGrant, Any], Coroutine[Any, Any, Any]]
"""A function that runs an operation with its arguments. It may raise UserMistake or Outage."""


def has_right(grant: ApiTokenGrant, right: CallerRight) -> bool:
    """Return whether a token with ``grant`` may call operations that require ``right``."""
    if right is CallerRight.WORKER:
        return bool(grant.queues)
    return grant == OPERATOR_GRANT or (right in (CallerRight.AGENT, CallerRight.RUNNER) and grant.agent)


class RpcEndpoint:
    """The HTTP handler of ``POST /rpc``.

    ``authenticate`` returns the grant of a request's sender, or raises Refused.
    """

    def __init__(
        self,
        operations: Iterable[Operation[Any, Any]],
        run_operation: OperationRunner,
        authenticate: Callable[[Request], ApiTokenGrant],
        group: ReplicaGroup,
        versions: VersionGuard,
    ) -> None:
        self._versions = versions
        self._group = group
        self._operations = {operation.name: operation for operation in operations}
        self._run_operation = run_operation
        self._authenticate = authenticate

    async def handle_request(self, request: Request) -> Response:
        """Authenticate and parse a JSON-RPC request, run its operation, and return the HTTP response."""
        status = 200
        document = None
        upload = RequestBody(request.receive)
        try:
            seconds = _parse_deadline_header(request) / 1000
            async with asyncio.timeout(seconds) as deadline:
                timeout = seconds / 2  # Fail before the deadline, so that the caller learns why.
                grant = await authenticate_sender(self._group, request, self._authenticate, timeout)
                document = await _read_json_body(
                    request, upload, jsonrpc.MAX_BODY_BYTES if grant.queues else MAX_NON_WORKER_BODY_BYTES
                )
                operation = self._operations.get(document["method"]) if _is_jsonrpc_request(document) else None
                if operation and operation.local:
                    await self._group.try_catch_up()
                else:
                    await catch_up_with_group(self._group, request, timeout)
                self._authenticate(request)
                work = self._validate_and_run(grant, document, request.scope, deadline)
                outcome = await run_while_connected(request.receive, work)
            self._authenticate(request)  # the token may have been revoked meanwhile
        except _NotJson:
            outcome = _build_error_member(jsonrpc.PARSE_ERROR, "the body is not JSON")
        except BodyRefused as refused:
            await upload.discard()
            status = refused.status
            outcome = _build_error_member(jsonrpc.get_error_code(refused.status), str(refused))
        except OperationFailed as failure:
            status = 500
            outcome = _build_error_member(jsonrpc.INTERNAL_ERROR, str(failure))
        except TimeoutError:
            outcome = _build_error_member(jsonrpc.UNAVAILABLE, DEADLINE_PASSED_MESSAGE)
        except asyncio.CancelledError:
            # The server cancels the requests that outlast its shutdown, and would answer 500 in plain text.
            outcome = _build_error_member(jsonrpc.UNAVAILABLE, STOPPED_MESSAGE)
        except Disconnected:
            return Response(status_code=400)
        if status == 200 and _is_jsonrpc_request(document) and "id" not in (document or ()):
            return Response(status_code=204)
        request_id = document.get("id") if isinstance(document, dict) and _is_jsonrpc_request(document) else None
        if isinstance(document, dict) and VERSION_MEMBER in document:  # Other clients may allow no further member.
            outcome[VERSION_MEMBER] = __version__
        accepts_gzip = "gzip" in request.headers.get("accept-encoding", "")
        body, headers = jsonrpc.encode_body({"jsonrpc": "2.0", "id": request_id, **outcome}, allow_gzip=accepts_gzip)
        return Response(body, status, headers | HEADERS_BY_STATUS.get(status, {}))

    async def _validate_and_run(
        self, grant: ApiTokenGrant, document: Any, scope: Scope, deadline: asyncio.Timeout
    ) -> dict[str, Any]:
        """Check the method, the right, the version and the parameters of a request, and run its operation.

        Returns the ``result`` or ``error`` member of the JSON-RPC response. Raises OperationFailed.
        """
        if not _is_jsonrpc_request(document):
            return _build_error_member(
                jsonrpc.INVALID_REQUEST, 'send one object with "jsonrpc": "2.0", "id" and "method"'
            )
        operation = self._operations.get(document["method"])
        if operation is None:
            return _build_error_member(
                jsonrpc.METHOD_NOT_FOUND, f"this ecos has no method {quote_for_error(document['method'])}"
            )
        if not has_right(grant, operation.right):
            return _build_error_member(jsonrpc.FORBIDDEN, f"this needs {operation.right.value}")
        try:
            # This comes first, since the parameters of another version may not fit.
            self._versions.check_call(operation.name, document.get(VERSION_MEMBER), grant, document.get("params"))
            try:
                params = from_plain(operation.params, document.get("params", {}))
            except ValueError as error:
                return _build_error_member(jsonrpc.INVALID_PARAMS, f"wrong params: {str(error)[:200]}")
            with extend_deadline_for_wait(params, scope, deadline), convert_bugs(operation.name):
                return {"result": to_plain(await self._run_operation(operation, grant, params))}
        except OperationFailed:
            raise
        except UserMistake as mistake:
            return _build_error_member(jsonrpc.USER_MISTAKE, str(mistake))
        except Outage as outage:
            return _build_error_member(jsonrpc.UNAVAILABLE, str(outage))


class _NotJson(Exception):
    """Raised when the body of a request cannot be decompressed or parsed as JSON."""


def _is_jsonrpc_request(document: Any) -> bool:
    match document:
        case {"jsonrpc": "2.0", "method": str()}:
            return isinstance(document.get("id"), str | int | None)
        case _:
            return False


def _build_error_member(code: int, message: str) -> dict[str, Any]:
    """Return the ``error`` member of a JSON-RPC response."""
    return {"error": {"code": code, "message": message}}


def _parse_deadline_header(request: Request) -> Duration:
    """Return how many milliseconds the caller allows for ``request``. Raises Refused if the header is invalid."""
    text = request.headers.get(jsonrpc.DEADLINE_HEADER, str(jsonrpc.DEFAULT_DEADLINE_MS))
    if not (text.isascii() and text.isdigit() and len(text) < 9 and 0 < int(text) <= jsonrpc.MAX_DEADLINE_MS):
        raise BodyRefused(400, f"Ecos-Deadline is a number of milliseconds, from 1 to {jsonrpc.MAX_DEADLINE_MS}")
    return Duration(int(text))


async def _read_json_body(request: Request, upload: RequestBody, max_bytes: int) -> Any:
    """Read, decompress and parse the body of ``request``.

    Raises Refused if the body is too large or has an unknown encoding, and ``_NotJson`` if it cannot be
    parsed.
    """
    encoding = request.headers.get("content-encoding", "identity").lower()
    if encoding not in ("gzip", "identity"):
        raise BodyRefused(415, "send the body as it is, or with gzip")
    try:
        body = await read_body(request.scope, upload, max_bytes, jsonrpc.MAX_DEADLINE_MS)
        if encoding == "gzip":
            body = zlib.decompressobj(wbits=31).decompress(body, max_bytes + 1)
        if len(body) > max_bytes:
            raise BodyRefused(413, "the body is too large")
        return json.loads(body)
    except BodyRefused as refused:
        raise BodyRefused(refused.status, f"{refused}, so nothing was done: send at most {max_bytes:,} bytes") from None
    except zlib.error, ValueError, RecursionError:
        raise _NotJson from None
