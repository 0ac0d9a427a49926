"""Serves ``/mcp``: checks a request's host, origin, token and size, and answers it while its client is connected."""

import asyncio
import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from typing import Any

from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.types import Receive, Scope, Send

from bot.api.http import (
    HEADERS_BY_STATUS,
    RequestBody,
    authenticate_sender,
    catch_up_with_group,
    extend_deadline_for_wait,
    run_while_connected,
)
from bot.api.mcp_calls import RunningCalls
from bot.api.mcp_server import McpServer, load_mcp_package, parse_message
from bot.api.operation import CallerRight, Tool, select_issue_token_tools
from bot.api.operator import OperatorEndpoint
from bot.api.rpc.server import MAX_NON_WORKER_BODY_BYTES, OperationRunner, has_right
from bot.basics.errors import Outage, UserMistake
from bot.config.messaging import MCP_HOSTS_VARIABLE, MCP_ORIGINS_VARIABLE, McpSettings, extract_host, normalize_origin
from bot.config.values import quote_for_error
from bot.messaging import jsonrpc
from bot.messaging.tokens import TokenManager
from bot.record.clients import ApiTokenGrant
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

REQUEST_TOO_LARGE_TEXT = (
    f"the request has more than {MAX_NON_WORKER_BODY_BYTES:,} bytes, so nothing was done: send a shorter text"
)
SESSION_HEADER = "mcp-session-id"
"""The header with the session id, which older clients repeat in each request.

Nothing is stored under the id, so a client can go on after a restart. It only says whose call a cancellation means.
"""
_MCP_HEADERS_BY_STATUS = HEADERS_BY_STATUS | {405: {"allow": "POST"}}


@dataclass
class McpEndpoint:
    """The ASGI application that serves MCP over HTTP."""

    tools: Mapping[str, Tool[Any, Any]]
    run: OperationRunner
    tokens: TokenManager
    operator: OperatorEndpoint
    settings: McpSettings
    _running_calls: RunningCalls = field(default_factory=RunningCalls, init=False)

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        upload = RequestBody(receive)
        try:
            await self._check_http_request(request)
            body = await read_body(scope, upload, MAX_NON_WORKER_BODY_BYTES, self.settings.deadline)
            response = await run_while_connected(receive, self._answer_message(request, body))
        except BodyRefused as refused:
            await upload.discard()
            status = refused.status
            message = REQUEST_TOO_LARGE_TEXT if status == 413 else str(refused)
            response = _build_error_response(status, jsonrpc.get_error_code(status), message)
        except Disconnected:
            return
        await response(scope, receive, send)

    async def _answer_message(self, request: Request, body: bytes) -> Response:
        """Catch up with the group, check the token again, and answer the message in ``body``. Raises BodyRefused."""
        try:
            message = parse_message(body)
        except ValueError, RecursionError:
            return _build_error_response(400, jsonrpc.PARSE_ERROR, "the message is not JSON")
        await asyncio.shield(self._package_import)
        if self._needs_group(message):
            await catch_up_with_group(self.tokens.group, request, self.settings.deadline / 1000)
        else:
            await self.tokens.group.try_catch_up()
        grant = self._authenticate_agent(request)
        server = McpServer(
            tools=select_issue_token_tools(self.tools) if grant.only else self.tools,
            call=partial(self._run_tool_with_deadline, request),
            running_calls=self._running_calls,
            client=(grant, request.headers.get(SESSION_HEADER)),
            is_single_client=SESSION_HEADER in request.headers,
        )
        response = await server.answer_http(request.scope, message)
        # The library does these two only for sessions that it stores, and those would end with a restart.
        match message:
            case {"method": "initialize"}:
                response.headers[SESSION_HEADER] = secrets.token_hex(16)
            case {"method": "notifications/cancelled", "params": {"requestId": request_id}}:
                self._running_calls.cancel(server.client, request_id)
            case _:
                pass
        return response

    @cached_property
    def _package_import(self) -> asyncio.Task[None]:
        # In a thread, so that webhooks and heartbeats go on meanwhile.
        return asyncio.create_task(asyncio.to_thread(load_mcp_package))

    def _needs_group(self, message: object) -> bool:
        """Tell whether ``message`` must be refused if this member cannot catch up with its group."""
        match message:
            case {"id": _, "params": {"name": str(name)}} if name in self.tools:
                return not self.tools[name].local
            case {"id": _}:
                return True
            case _:
                return False

    async def _check_http_request(self, request: Request) -> None:
        """Raise Refused unless the host, the origin, the token and the method of ``request`` are allowed."""
        host = request.headers.get("host", "")
        origin = request.headers.get("origin")
        if extract_host(host) not in self.settings.hosts:
            raise BodyRefused(421, f"the host {quote_for_error(host)} is not allowed: add it to {MCP_HOSTS_VARIABLE}")
        own_origins = {normalize_origin(f"{scheme}://{host}") for scheme in ("http", "https")}
        if origin is not None and normalize_origin(origin) not in self.settings.origins | own_origins:
            reason = f"the origin {quote_for_error(origin)} is not allowed: add it to {MCP_ORIGINS_VARIABLE}"
            raise BodyRefused(403, reason)
        await authenticate_sender(self.tokens.group, request, self._authenticate_agent, self.settings.deadline / 1000)
        if request.method != "POST":
            raise BodyRefused(405, "use POST: this is streamable HTTP without sessions")

    def _authenticate_agent(self, request: Request) -> ApiTokenGrant:
        try:
            grant = self.tokens.authenticate(request, self.operator.is_from_terminal)
        except BodyRefused:
            raise BodyRefused(
                401,
                "the agent's token is missing, wrong or revoked: send `Authorization: Bearer TOKEN`; "
                "`ecos agent add` makes one",
            ) from None
        if not has_right(grant, CallerRight.AGENT):
            raise BodyRefused(403, "this needs the token of an agent: `ecos agent add` makes one")
        return grant

    async def _run_tool_with_deadline(self, request: Request, tool: Tool[Any, Any], arguments: Any) -> Any:
        seconds = self.settings.deadline / 1000
        try:
            async with asyncio.timeout(seconds) as deadline:
                with extend_deadline_for_wait(arguments, request.scope, deadline):
                    result = await self.run(tool, self._authenticate_agent(request), arguments)
            self._authenticate_agent(request)  # the token may have been revoked meanwhile
            return result
        except BodyRefused as refused:
            raise UserMistake(str(refused)) from None
        except TimeoutError:
            raise Outage(
                f"ecos had no answer within {seconds:g} s. It may still do it: "
                "look at inbox or context before you try again"
            ) from None


def _build_error_response(status: int, code: int, message: str) -> Response:
    body = {"jsonrpc": "2.0", "id": None, "error": {"code": code, "message": message}}
    return JSONResponse(body, status, _MCP_HEADERS_BY_STATUS.get(status))
