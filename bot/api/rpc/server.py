"""``POST /rpc``: checks a request, and runs its operation until the caller's deadline passes or the caller is gone."""

import asyncio
import json
import zlib
from collections.abc import Callable, Coroutine, Iterable
from typing import Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Scope

from bot.api.http import ADVICE, Upload, catch_up, may_wait, sender, while_connected
from bot.api.operation import Operation, Right
from bot.config.values import quote_for_error
from bot.errors import Outage, UserMistake
from bot.messaging import jsonrpc
from bot.messaging.group import Group
from bot.messaging.tokens import OPERATOR
from bot.record.clients import Grant
from bot.record.plain import from_plain
from bot.vocabulary import Duration
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

SMALL = 256_000
"""Bytes of a request by others than workers."""
LATE = "the deadline passed before ecos had an answer; it may still do what was asked"

Run = Callable[[Operation[Any, Any], Grant, Any], Coroutine[Any, Any, Any]]
"""Runs an operation with its arguments. May raise UserMistake or Outage."""


def has_right(grant: Grant, right: Right) -> bool:
    if right is Right.WORKER:
        return bool(grant.queues)
    return grant == OPERATOR or (right in (Right.AGENT, Right.RUNNER) and grant.agent)


class Endpoint:
    """``caller`` raises Refused."""

    def __init__(
        self,
        operations: Iterable[Operation[Any, Any]],
        run: Run,
        caller: Callable[[Request], Grant],
        group: Group,
    ) -> None:
        self._group = group
        self._operations = {operation.name: operation for operation in operations}
        self._run = run
        self._caller = caller

    async def answer(self, request: Request) -> Response:
        status = 200
        sent = None
        upload = Upload(request.receive)
        try:
            seconds = _deadline(request) / 1000
            async with asyncio.timeout(seconds) as deadline:
                timeout = seconds / 2  # Fail before the deadline, so that the caller learns why.
                grant = await sender(self._group, request, self._caller, timeout)
                sent = await _document(
                    request, upload, jsonrpc.BODY_LIMIT if grant.queues else SMALL
                )
                operation = self._operations.get(sent["method"]) if _is_request(sent) else None
                if operation and operation.local:
                    await self._group.try_catch_up()
                else:
                    await catch_up(self._group, request, timeout)
                self._caller(request)
                work = self._outcome(grant, sent, request.scope, deadline)
                outcome = await while_connected(request.receive, work)
            self._caller(request)  # the token may have been revoked meanwhile
        except _NotJson:
            outcome = _error(jsonrpc.NOT_JSON, "the body is not JSON")
        except BodyRefused as refused:
            await upload.discard()
            status = refused.status
            outcome = _error(jsonrpc.code_of(refused.status), str(refused))
        except TimeoutError:
            outcome = _error(jsonrpc.UNAVAILABLE, LATE)
        except Disconnected:
            return Response(status_code=400)
        if status == 200 and _is_request(sent) and "id" not in (sent or ()):
            return Response(status_code=204)
        number = sent.get("id") if isinstance(sent, dict) and _is_request(sent) else None
        zipped = "gzip" in request.headers.get("accept-encoding", "")
        body, headers = jsonrpc.packed({"jsonrpc": "2.0", "id": number, **outcome}, zipped=zipped)
        return Response(body, status, headers | ADVICE.get(status, {}))

    async def _outcome(
        self, grant: Grant, sent: Any, scope: Scope, deadline: asyncio.Timeout
    ) -> dict[str, Any]:
        if not _is_request(sent):
            return _error(
                jsonrpc.INVALID, 'send one object with "jsonrpc": "2.0", "id" and "method"'
            )
        operation = self._operations.get(sent["method"])
        if operation is None:
            return _error(
                jsonrpc.NO_METHOD, f"this ecos has no method {quote_for_error(sent['method'])}"
            )
        if not has_right(grant, operation.right):
            return _error(jsonrpc.FORBIDDEN, f"this needs {operation.right.value}")
        try:
            params = from_plain(operation.params, sent.get("params", {}))
        except ValueError as error:
            return _error(jsonrpc.WRONG_PARAMS, f"wrong params: {str(error)[:200]}")
        try:
            with may_wait(params, scope, deadline):
                return {"result": await self._run(operation, grant, params)}
        except UserMistake as mistake:
            return _error(jsonrpc.MISTAKE, str(mistake))
        except Outage as outage:
            return _error(jsonrpc.UNAVAILABLE, str(outage))


class _NotJson(Exception):
    pass


def _is_request(sent: Any) -> bool:
    match sent:
        case {"jsonrpc": "2.0", "method": str()}:
            return isinstance(sent.get("id"), str | int | None)
        case _:
            return False


def _error(code: int, message: str) -> dict[str, Any]:
    return {"error": {"code": code, "message": message}}


def _deadline(request: Request) -> Duration:
    text = request.headers.get(jsonrpc.DEADLINE_HEADER, str(jsonrpc.DEADLINE))
    if not (
        text.isascii() and text.isdigit() and len(text) < 9 and 0 < int(text) <= jsonrpc.LONGEST
    ):
        raise BodyRefused(
            400, f"Ecos-Deadline is a number of milliseconds, from 1 to {jsonrpc.LONGEST}"
        )
    return Duration(int(text))


async def _document(request: Request, upload: Upload, limit: int) -> Any:
    encoding = request.headers.get("content-encoding", "identity").lower()
    if encoding not in ("gzip", "identity"):
        raise BodyRefused(415, "send the body as it is, or with gzip")
    try:
        body = await read_body(request.scope, upload, limit, jsonrpc.LONGEST)
        if encoding == "gzip":
            body = zlib.decompressobj(wbits=31).decompress(body, limit + 1)
        if len(body) > limit:
            raise BodyRefused(413, "the body is too large")
        return json.loads(body)
    except BodyRefused as refused:
        raise BodyRefused(
            refused.status, f"{refused}, so nothing was done: send at most {limit:,} bytes"
        ) from None
    except (zlib.error, ValueError, RecursionError):
        raise _NotJson from None
