"""``/mcp``: checks host, origin, token and size of a request, and has it answered while its client is connected."""

import asyncio
import secrets
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.types import Receive, Scope, Send

from bot.api.http import ADVICE, Upload, catch_up, may_wait, sender, while_connected
from bot.api.mcp_request import McpRequest, ProtocolError, read_request
from bot.api.mcp_server import SESSION, McpServer, Peer, Reply, error_reply
from bot.api.operation import Right, Tool, select_for_runs
from bot.api.operator import Operator
from bot.api.rpc.server import SMALL, Run, has_right
from bot.config.messaging import (
    MCP_HOSTS_VARIABLE,
    MCP_ORIGINS_VARIABLE,
    McpSettings,
    extract_host,
    normalize_origin,
)
from bot.config.values import quote_for_error
from bot.errors import Outage, UserMistake
from bot.messaging import jsonrpc
from bot.messaging.tokens import Tokens
from bot.record.clients import Grant
from bot.webhooks.request_body import BodyRefused, Disconnected, read_body

TOO_LARGE = f"the request has more than {SMALL:,} bytes, so nothing was done: send a shorter text"
_HEADERS = ADVICE | {405: {"allow": "POST"}}


@dataclass
class McpEndpoint:
    tools: Mapping[str, Tool[Any, Any]]
    run: Run
    tokens: Tokens
    operator: Operator
    settings: McpSettings

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        request = Request(scope)
        upload = Upload(receive)
        headers = {}
        try:
            await self._check(request)
            asked = read_request(await read_body(scope, upload, SMALL, self.settings.deadline))
            reply = await while_connected(receive, self._answer(request, asked))
            if asked.method == "initialize":
                headers[SESSION] = secrets.token_hex(16)
        except ProtocolError as error:
            reply = error_reply(error)
        except BodyRefused as refused:
            await upload.discard()
            status = refused.status
            message = TOO_LARGE if status == 413 else str(refused)
            reply = error_reply(ProtocolError(jsonrpc.code_of(status), message, status))
        except Disconnected:
            return
        headers |= _HEADERS.get(reply.status, {})
        kind = "application/json" if reply.body else None
        await Response(reply.body, reply.status, headers, kind)(scope, receive, send)

    @cached_property
    def _server(self) -> McpServer:
        return McpServer(self.tools)

    @cached_property
    def _server_of_runs(self) -> McpServer:
        return McpServer(select_for_runs(self.tools))

    async def _answer(self, request: Request, asked: McpRequest) -> Reply:
        """Raises Refused."""
        tool = self.tools.get(str(asked.params.get("name")))
        if asked.id is None or (tool and tool.local):
            await self.tokens.group.try_catch_up()
        else:
            await catch_up(self.tokens.group, request, self.settings.deadline / 1000)
        grant = self._grant(request)
        client = (grant, request.headers.get(SESSION))
        peer = Peer(partial(self._run, request), client, request.headers)
        return await (self._server_of_runs if grant.only else self._server).answer(asked, peer)

    async def _check(self, request: Request) -> None:
        host = request.headers.get("host", "")
        origin = request.headers.get("origin")
        if extract_host(host) not in self.settings.hosts:
            raise BodyRefused(
                421,
                f"the host {quote_for_error(host)} is not allowed: add it to {MCP_HOSTS_VARIABLE}",
            )
        own = {normalize_origin(f"{scheme}://{host}") for scheme in ("http", "https")}
        if origin is not None and normalize_origin(origin) not in self.settings.origins | own:
            why = f"the origin {quote_for_error(origin)} is not allowed: add it to {MCP_ORIGINS_VARIABLE}"
            raise BodyRefused(403, why)
        await sender(self.tokens.group, request, self._grant, self.settings.deadline / 1000)
        if request.method != "POST":
            raise BodyRefused(405, "use POST: this is streamable HTTP without sessions")

    def _grant(self, request: Request) -> Grant:
        try:
            grant = self.tokens.caller(request, self.operator.sent)
        except BodyRefused:
            raise BodyRefused(
                401,
                "the agent's token is missing, wrong or revoked: send `Authorization: Bearer TOKEN`; "
                "`ecos agent add` makes one",
            ) from None
        if not has_right(grant, Right.AGENT):
            raise BodyRefused(403, "this needs the token of an agent: `ecos agent add` makes one")
        return grant

    async def _run(self, request: Request, tool: Tool[Any, Any], arguments: Any) -> Any:
        seconds = self.settings.deadline / 1000
        try:
            async with asyncio.timeout(seconds) as deadline:
                with may_wait(arguments, request.scope, deadline):
                    result = await self.run(tool, self._grant(request), arguments)
            self._grant(request)  # the token may have been revoked meanwhile
            return result
        except BodyRefused as refused:
            raise UserMistake(str(refused)) from None
        except TimeoutError:
            raise Outage(
                f"ecos had no answer within {seconds:g} s. It may still do it: "
                "look at inbox or context before you try again"
            ) from None
