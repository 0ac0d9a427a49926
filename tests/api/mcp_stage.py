"""Helpers for MCP tests: a ``/mcp`` server with one function in place of the bot, and the checks that clients make."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import cache
from pathlib import Path
from typing import Any

import httpx2
import jsonschema_rs
import pytest
from starlette.applications import Starlette
from starlette.routing import Route

from bot.api.mcp_route import McpEndpoint
from bot.api.mcp_tools import build_output_schema
from bot.api.operation import Tool
from bot.api.operator import OperatorEndpoint
from bot.api.rpc.server import OperationRunner, RpcEndpoint
from bot.api.rpc.version_guard import VersionGuard
from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.app.operations import TOOLS
from bot.basics.vocabulary import DAY, ReplicaId
from bot.config.messaging import McpSettings
from bot.log.memory import MemoryHistory
from bot.log.solo import SoloLog
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import TokenManager, hash_token
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.system.clock import wall_clock


@cache
def build_output_validator(tool: Tool[Any, Any]) -> Any:
    """Return a JSON Schema validator for the results of ``tool``.

    Clients discard a result that does not match the tool's output schema.
    """
    return jsonschema_rs.validator_for(build_output_schema(tool))


def require_mcp_client_path(*parts: str) -> Path:
    """Return a path in the folder where ``make clients`` installs MCP programs. Skip the test if that folder
    is missing.
    """
    folder = Path(__file__).parents[2] / ".clients/mcp"
    if not folder.exists():
        pytest.skip("no other clients here: make clients")
    return folder.joinpath(*parts)


def connect_in_memory(run: OperationRunner) -> httpx2.AsyncClient:
    """Return an agent's client of ``/mcp`` that needs no socket, with ``run`` in place of the bot."""
    tokens = TokenManager(None, None, ReplicaGroup())
    tokens.apply_change(1, ApiTokenAddedOrRevoked(hash_token("of-agent"), ApiTokenGrant("a", agent=True)))
    endpoint = McpEndpoint(TOOLS, run, tokens, OperatorEndpoint("t", run), McpSettings(deadline=DAY))
    headers = {"authorization": "Bearer of-agent"}
    return httpx2.AsyncClient(transport=httpx2.ASGITransport(endpoint), base_url="http://localhost", headers=headers)


@asynccontextmanager
async def serve_mcp_endpoint(run: OperationRunner) -> AsyncIterator[tuple[str, str]]:
    """Serve ``/mcp`` and ``/rpc`` on a free port, with ``run`` in place of the bot. Yield the base URL and an
    agent token.
    """
    history = MemoryHistory(frozenset())
    log = SoloLog(history, ReplicaId("replica-1"), wall_clock)
    await log.claim_leadership()
    tokens = TokenManager(history, log, ReplicaGroup())
    mcp = McpEndpoint(
        TOOLS, run, tokens, OperatorEndpoint("t", lambda _: pytest.fail("no operator")), McpSettings(deadline=DAY)
    )
    versions = VersionGuard(tokens.group, lambda: 0)
    rpc = RpcEndpoint(TOOLS.values(), run, lambda _: ApiTokenGrant("a", agent=True), tokens.group, versions)
    routes = [Route("/mcp", mcp), Route("/rpc", rpc.handle_request, methods=["POST"])]
    with open_listening_socket("127.0.0.1", 0) as listening:
        url, server = get_socket_url(listening), HttpServer(Starlette(routes=routes))
        work = asyncio.create_task(server.serve(sockets=[listening]))
        try:
            yield url, await tokens.add(ApiTokenGrant("a", agent=True))
        finally:
            server.should_exit = True
            await work
            await log.close()
