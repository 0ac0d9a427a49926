"""For tests of MCP: ``/mcp`` on a port with one function in place of the bot, and what clients check."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import cache
from pathlib import Path
from typing import Any

import jsonschema_rs
import pytest
from starlette.applications import Starlette
from starlette.routing import Route

from bot.api.mcp_route import McpEndpoint
from bot.api.mcp_tools import build_output_schema
from bot.api.operation import Tool
from bot.api.operator import OperatorEndpoint
from bot.api.rpc.server import OperationRunner, RpcEndpoint
from bot.api.server import HttpServer, get_socket_url, open_listening_socket
from bot.config.messaging import McpSettings
from bot.log.memory import MemoryHistory
from bot.log.solo import SoloLog
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import TokenManager
from bot.operations import TOOLS
from bot.record.clients import Grant
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, ReplicaId


@cache
def validator(tool: Tool[Any, Any]) -> Any:
    """Clients throw away a result that does not fit the tool's output schema."""
    return jsonschema_rs.validator_for(build_output_schema(tool))


def installed(*parts: str) -> Path:
    """A path below the folder that ``make clients`` fills with the programs for MCP."""
    folder = Path(__file__).parents[2] / ".clients/mcp"
    if not folder.exists():
        pytest.skip("no other clients here: make clients")
    return folder.joinpath(*parts)


@asynccontextmanager
async def serving(run: OperationRunner) -> AsyncIterator[tuple[str, str]]:
    """The address of ``/mcp`` and ``/rpc``, and an agent's token."""
    history = MemoryHistory(frozenset())
    log = SoloLog(history, ReplicaId("replica-1"), wall_clock)
    await log.claim_leadership()
    tokens = TokenManager(history, log, ReplicaGroup())
    mcp = McpEndpoint(
        TOOLS,
        run,
        tokens,
        OperatorEndpoint("t", lambda _: pytest.fail("no operator")),
        McpSettings(deadline=DAY),
    )
    rpc = RpcEndpoint(TOOLS.values(), run, lambda _: Grant("a", agent=True), tokens.group)
    routes = [Route("/mcp", mcp), Route("/rpc", rpc.handle_request, methods=["POST"])]
    with open_listening_socket("127.0.0.1", 0) as listening:
        url, server = get_socket_url(listening), HttpServer(Starlette(routes=routes))
        work = asyncio.create_task(server.serve(sockets=[listening]))
        try:
            yield url, await tokens.add(Grant("a", agent=True))
        finally:
            server.should_exit = True
            await work
            await log.close()
