"""``/mcp``: checks host, origin, token and size of a request before the MCP library gets it."""

import asyncio
import json
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.types import Receive, Scope, Send

from bot.api.http import ADVICE, Upload, catch_up, may_wait, sender, while_connected
from bot.api.operation import Right, Tool
from bot.api.operator import Operator
from bot.api.rpc.server import SMALL, Run, has_right
from bot.config.messaging import MCP_HOSTS, MCP_ORIGINS, McpSettings, host_in, origin_in
from bot.config.values import quoted
from bot.errors import Outage, UserMistake
from bot.messaging import jsonrpc
from bot.messaging.tokens import Tokens
from bot.record.clients import Grant
from bot.webhooks.request_body import Disconnected, Refused, read_body

if TYPE_CHECKING:
    from bot.api.mcp_server import McpServer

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
        request, upload = Request(scope), Upload(receive)
        try:
            await self._check(request)
            body = await read_body(scope, upload, SMALL, self.settings.deadline)
            if self._is_local(body):
                await self.tokens.group.try_catch_up()
            else:
                await catch_up(self.tokens.group, request, self.settings.deadline / 1000)
            self._grant(request)
        except Refused as refused:
            await upload.discard()
            status = refused.status
            message = TOO_LARGE if status == 413 else str(refused)
            error = {"code": jsonrpc.code_of(status), "message": message}
            answer = {"jsonrpc": "2.0", "id": None, "error": error}
            await JSONResponse(answer, status, _HEADERS.get(status))(scope, receive, send)
        except Disconnected:
            return
        else:
            server = await asyncio.shield(self._server)
            await server.over_http(partial(self._run, request, receive), scope, body, send)

    @cached_property
    def _server(self) -> "asyncio.Task[McpServer]":
        """Imported in a thread, so that webhooks are answered meanwhile."""

        def load() -> "McpServer":
            from bot.api.mcp_server import McpServer  # noqa: PLC0415

            return McpServer(self.tools)

        return asyncio.create_task(asyncio.to_thread(load))

    async def _check(self, request: Request) -> None:
        host, origin = request.headers.get("host", ""), request.headers.get("origin")
        if host_in(host) not in self.settings.hosts:
            raise Refused(421, f"the host {quoted(host)} is not allowed: add it to {MCP_HOSTS}")
        if origin is not None and origin_in(origin) not in self.settings.origins:
            why = f"the origin {quoted(origin)} is not allowed: add it to {MCP_ORIGINS}"
            raise Refused(403, why)
        await sender(self.tokens.group, request, self._grant, self.settings.deadline / 1000)
        if request.method != "POST":
            raise Refused(405, "use POST: this is streamable HTTP without sessions")

    def _grant(self, request: Request) -> Grant:
        try:
            grant = self.tokens.caller(request, self.operator.sent)
        except Refused:
            raise Refused(
                401,
                "the agent's token is missing, wrong or revoked: send `Authorization: Bearer TOKEN`; "
                "`ecos agent add` makes one",
            ) from None
        if not has_right(grant, Right.AGENT):
            raise Refused(403, "this needs the token of an agent: `ecos agent add` makes one")
        return grant

    async def _run(
        self, request: Request, receive: Receive, tool: Tool[Any, Any], arguments: Any
    ) -> Any:
        seconds = self.settings.deadline / 1000
        try:
            async with asyncio.timeout(seconds) as deadline:
                work = self.run(tool, self._grant(request), arguments)
                with may_wait(arguments, request.scope, deadline):
                    result = await while_connected(receive, work)
            self._grant(request)  # the token may have been revoked meanwhile
            return result
        except Refused as refused:
            raise UserMistake(str(refused)) from None
        except (TimeoutError, Disconnected):
            raise Outage(
                f"ecos had no answer within {seconds:g} s. It may still do it: "
                "look at inbox or context before you try again"
            ) from None

    def _is_local(self, body: bytes) -> bool:
        """Whether it calls a tool that needs no majority."""
        try:
            return self.tools[json.loads(body)["params"]["name"]].local
        except (ValueError, LookupError, TypeError, RecursionError):
            return False
