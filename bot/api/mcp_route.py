"""Serves ``/mcp``: checks a request's host, origin, token and size, and answers it while its client is connected."""

import asyncio
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from bot.api.http import (
    HEADERS_BY_STATUS,
    RequestBody,
    authenticate_sender,
    catch_up_with_group,
    extend_deadline_for_wait,
    run_while_connected,
)
from bot.api.mcp_request import McpRequest, ProtocolError, parse_mcp_request
from bot.api.mcp_server import SESSION_HEADER, McpPeer, McpReply, McpServer, build_error_reply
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
_MCP_HEADERS_BY_STATUS = HEADERS_BY_STATUS | {405: {"allow": "POST"}}


@dataclass
class McpEndpoint:
    """The ASGI application that serves MCP over HTTP."""

    tools: Mapping[str, Tool[Any, Any]]
    run: OperationRunner
    tokens: TokenManager
    operator: OperatorEndpoint
    settings: McpSettings

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        upload = RequestBody(receive)
        headers = {}
        try:
            await self._check_http_request(request)
            mcp_request = parse_mcp_request(
                await read_body(scope, upload, MAX_NON_WORKER_BODY_BYTES, self.settings.deadline)
            )
            reply = await run_while_connected(receive, self._answer_message(request, mcp_request))
            if mcp_request.method == "initialize":
                headers[SESSION_HEADER] = secrets.token_hex(16)
        except ProtocolError as error:
            reply = build_error_reply(error)
        except BodyRefused as refused:
            await upload.discard()
            status = refused.status
            message = REQUEST_TOO_LARGE_TEXT if status == 413 else str(refused)
            reply = build_error_reply(ProtocolError(jsonrpc.get_error_code(status), message, status))
        except Disconnected:
            return
        headers |= _MCP_HEADERS_BY_STATUS.get(reply.status, {})
        media_type = "application/json" if reply.body else None
        await Response(reply.body, reply.status, headers, media_type)(scope, receive, send)

    @cached_property
    def _server(self) -> McpServer:
        return McpServer(self.tools)

    @cached_property
    def _server_for_issue_tokens(self) -> McpServer:
        """The server with only those tools that a token for one issue may call."""
        return McpServer(select_issue_token_tools(self.tools))

    async def _answer_message(self, request: Request, mcp_request: McpRequest) -> McpReply:
        """Catch up with the group, check the token again, and let the right server answer ``mcp_request``.
        Raises Refused.
        """
        tool = self.tools.get(str(mcp_request.params.get("name")))
        if mcp_request.id is None or (tool and tool.local):
            await self.tokens.group.try_catch_up()
        else:
            await catch_up_with_group(self.tokens.group, request, self.settings.deadline / 1000)
        grant = self._authenticate_agent(request)
        client = (grant, request.headers.get(SESSION_HEADER))
        peer = McpPeer(partial(self._run_tool_with_deadline, request), client, request.headers)
        return await (self._server_for_issue_tokens if grant.only else self._server).answer(mcp_request, peer)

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
