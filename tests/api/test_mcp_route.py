"""Which requests ``/mcp`` lets through to a tool."""

import httpx2
import pytest

from bot.api.mcp_route import McpEndpoint
from bot.api.operator import OperatorEndpoint
from bot.app.operations import TOOLS
from bot.config.messaging import McpSettings
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import TokenManager, hash_token
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from tests.features.agents.runs.booking_harness import book, build_running_state

pytestmark = pytest.mark.anyio


async def call_ready(headers, *, is_revoked_meanwhile=False):
    """Call the tool ``ready`` with the token of an agent, unless ``headers`` has another."""
    state = build_running_state(book(digest=hash_token("of-attempt")))
    tokens = TokenManager(None, None, ReplicaGroup(), lambda: state)
    tokens.apply_change(1, ApiTokenAddedOrRevoked(hash_token("of-agent"), ApiTokenGrant("coder", agent=True)))
    tokens.apply_change(2, ApiTokenAddedOrRevoked(hash_token("of-reader"), ApiTokenGrant("reader", everything=True)))

    async def run(*_):
        if is_revoked_meanwhile:
            tokens.apply_change(3, ApiTokenAddedOrRevoked(hash_token("of-agent"), None))
        return {"ok": True, "message": "the result"}

    endpoint = McpEndpoint(TOOLS, run, tokens, OperatorEndpoint("of-operator", run), McpSettings())
    message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "ready"}}
    async with httpx2.AsyncClient(transport=httpx2.ASGITransport(endpoint), base_url="http://localhost") as client:
        return await client.post("/mcp", json=message, headers={"authorization": "Bearer of-agent"} | headers)


@pytest.mark.parametrize(
    ("headers", "status", "has_result"),
    [
        ({}, 200, True),
        ({"origin": "http://localhost"}, 200, True),
        ({"origin": "http://other.test"}, 403, False),
        ({"host": "other.test"}, 421, False),
        ({"authorization": "Bearer unknown"}, 401, False),
        ({"authorization": "Bearer of-reader"}, 403, False),
        ({"authorization": "Bearer of-attempt"}, 200, False),
    ],
)
async def test_tool_runs_only_for_an_agents_token_at_an_allowed_host_and_origin(headers, status, has_result):
    response = await call_ready(headers)
    assert (response.status_code, "the result" in response.text) == (status, has_result)


async def test_result_is_withheld_if_the_token_was_revoked_while_the_tool_ran():
    assert "the result" not in (await call_ready({}, is_revoked_meanwhile=True)).text
