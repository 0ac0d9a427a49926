"""The MCP clients of Python and npm with a running bot, over HTTP and stdio."""

import asyncio
import json
import subprocess
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

import httpx2
import pytest
from mcp import ClientSession, MCPError, StdioServerParameters, stdio_client
from mcp.client.streamable_http import streamable_http_client
from mcp.types import CallToolResult, ListToolsResult, TextContent

from bot.api.mcp_route import McpEndpoint
from bot.api.operator import OperatorEndpoint
from bot.app.operations import TOOLS
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import DAY, Duration, ReplicaId
from bot.config.messaging import McpSettings, read_mcp_settings
from bot.config.variables import read_variables_with_defaults
from bot.log.memory import MemoryHistory
from bot.log.solo import SoloLog
from bot.messaging.group import ReplicaGroup
from bot.messaging.tokens import TokenManager
from bot.record.clients import ApiTokenGrant
from bot.system.clock import wall_clock
from tests.api.mcp_stage import build_output_validator, require_mcp_client_path
from tests.cli.living import open_live_sandbox, run_bot_in_sandbox
from tests.end_to_end.mcp_harness import register_agent
from tests.end_to_end.process import ROOT, EcosProcess, ecos, get_fork_client_command, spawn_ecos

pytestmark = [pytest.mark.slow, pytest.mark.anyio]
Call = Callable[[str, dict[str, Any]], Awaitable[CallToolResult]]
Connected = AsyncIterator[tuple[ListToolsResult, Call]]


def http(token: str, **more: Any) -> httpx2.AsyncClient:
    headers = {"authorization": f"Bearer {token}", "accept": "application/json"}
    return httpx2.AsyncClient(headers=headers, timeout=None, trust_env=False, **more)


def request(name: str, **arguments: Any) -> dict[str, Any]:
    params = {"name": name, "arguments": arguments}
    return {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}


@asynccontextmanager
async def connect_python_client(given: dict[str, str], url: str | None) -> Connected:
    command, *words = get_fork_client_command()
    child = StdioServerParameters(command=command, args=[*words, "mcp"], env=given)
    async with (
        http(given["ECOS_TOKEN"]) as web,
        streamable_http_client(url, http_client=web) if url else stdio_client(child) as streams,
        ClientSession(streams[0], streams[1]) as session,
    ):
        assert (await session.initialize()).instructions
        yield await session.list_tools(), session.call_tool


@asynccontextmanager
async def connect_external_client(name: str, revision: str, given: dict[str, str], url: str | None) -> Connected:
    programs = {
        "npm": ("node", ROOT / "tests/clients/with_mcp.mjs", require_mcp_client_path("node_modules")),
        "python": (require_mcp_client_path("venv/bin/python"), ROOT / "tests/clients/with_mcp.py"),
    }
    command = (*map(str, programs[name]), revision)
    target = [url] if url else [*get_fork_client_command(), "mcp"]
    process = await spawn_ecos(given, *target, stdin=subprocess.PIPE, command=command)
    calls, results = process.stdin, process.stdout
    assert calls is not None
    assert results is not None

    async def read() -> Any:
        line = b""
        while not line.endswith(b"\n"):  # the list of tools may be longer than readline allows
            line += (piece := await results.read(2**20))
            assert piece
        return json.loads(line)

    async def call(name: str, arguments: dict[str, Any]) -> CallToolResult:
        calls.write(json.dumps({"name": name, "arguments": arguments}).encode() + b"\n")
        if "code" in (answer := await read()):
            raise MCPError(**answer)
        return CallToolResult.model_validate(answer)

    try:
        yield ListToolsResult.model_validate(await read()), call
    finally:
        calls.close()
        ended = EcosProcess(process, "")
        assert await ended.wait_for_exit_code() == 0, ended.err


async def call_tool_and_validate(call: Call, name: str, ok: bool = True, **arguments: Any) -> Any:
    result = await call(name, arguments)
    (text,) = result.content
    assert isinstance(text, TextContent)
    assert result.is_error is not ok, text.text
    assert json.loads(text.text) == result.structured_content
    build_output_validator(TOOLS[name]).validate(result.structured_content)
    return result.structured_content


@pytest.mark.parametrize("transport", ["http", "stdio"])
@pytest.mark.parametrize(
    "client",
    [
        pytest.param(connect_python_client, id="python-2025-11-25"),
        *(
            pytest.param(partial(connect_external_client, *client), id="-".join(client), marks=pytest.mark.long)
            for client in (("npm", "2025-11-25"), ("npm", "2026-07-28"), ("python", "2026-07-28"))
        ),
    ],
)
async def test_mcp_clients_can_list_and_call_the_tools_over_http_and_stdio(
    tmp_path: Path, client: Any, transport: str
) -> None:
    async with open_live_sandbox(tmp_path) as life, run_bot_in_sandbox(life) as replica:
        url = f"{replica.url}/mcp" if transport == "http" else None
        async with client(await register_agent(life, replica), url) as (listed, call):
            reads = {tool.name: tool.annotations.read_only_hint for tool in listed.tools}
            reading = ("ready", "context", "status", "session_show", "session_list")
            assert reads == {name: name in reading for name in TOOLS}
            fields = [field_schema for t in listed.tools for field_schema in t.input_schema["properties"].values()]
            assert {field_schema["type"] for field_schema in fields} == {"string", "integer", "boolean", "array"}

            assert len((await call_tool_and_validate(call, "ready", limit=None))["ready"]) == 2
            first = await call_tool_and_validate(call, "next")
            item, old = first["item"], first["token"]
            await call_tool_and_validate(call, "note", item=item, token=old, text="déjà vu 🐟")
            assert "déjà vu 🐟" in str(await call_tool_and_validate(call, "context", item=item))
            await call_tool_and_validate(call, "discovered", title="Lakes", item=item, token=old)
            await call_tool_and_validate(call, "release", item=item, token=old)
            new = (await call_tool_and_validate(call, "claim", item=item, lasting="2h"))["token"]
            assert [claim["token"] for claim in (await call_tool_and_validate(call, "inbox"))["claims"]] == [new]
            await call_tool_and_validate(call, "done", ok=False, item=item, token=old)
            await call_tool_and_validate(call, "done", item=item, token=new)

            await call_tool_and_validate(call, "link", source=item, relation="part-of", target="WAZAA#29")
            assert (await call_tool_and_validate(call, "status", item="WAZAA#29"))["progress"]["total"] == 1
            await call_tool_and_validate(call, "link", ok=False, source=item, relation="loves", target="WAZAA#29")

            session = (await call_tool_and_validate(call, "session_create", item=item))["session"]
            note = await call_tool_and_validate(call, "session_note", session=item, text="🐟", kind="finding")
            assert (await call_tool_and_validate(call, "session_join", session=item))["findings"][0]["text"] == "🐟"
            await call_tool_and_validate(call, "session_restore", session=item, timestamp="2100-01-01")
            await call_tool_and_validate(call, "session_erase", session=session, note=note["id"])
            assert not (await call_tool_and_validate(call, "session_show", session=item))["findings"]
            await call_tool_and_validate(call, "session_close", session=session)
            assert len((await call_tool_and_validate(call, "session_list"))["sessions"]) == 2

            assert "FLUENCE#99" in str(await call_tool_and_validate(call, "claim", ok=False, item="FLUENCE#99"))
            assert "`item`" in str(await call_tool_and_validate(call, "claim", ok=False))
            with pytest.raises(MCPError, match="no tool 'take'") as unknown:
                await call("take", {})
            assert unknown.value.code == -32602


async def test_stdio_mcp_server_offers_a_restricted_tool_set_inside_an_agent_run() -> None:
    given = {"ECOS_URL": "http://127.0.0.1:1", "ECOS_TOKEN": "ecos_00", "ECOS_CLAIM": "1"}
    async with connect_python_client(given, None) as (listed, _):
        names = {tool.name for tool in listed.tools}
    assert names == {"ask", "block", "claim", "context", "discovered", "note"}


async def test_stdio_mcp_server_survives_bot_restarts_and_requires_a_token(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        async with run_bot_in_sandbox(life) as replica:
            given = await register_agent(life, replica)
            assert "ECOS_TOKEN is not set" in (await ecos(life.environment, "mcp"))[2]
        assert await ecos(given, "mcp") == (0, "", "")
        async with connect_python_client(given, None) as (_, call):
            assert "`ecos serve`" in str(await call_tool_and_validate(call, "next", ok=False))
            async with run_bot_in_sandbox(life):
                held = await call_tool_and_validate(call, "next")
                huge = await call_tool_and_validate(call, "note", ok=False, item=held["item"], text="x" * 10**7)
                assert "send a shorter text" in huge["message"]
            async with run_bot_in_sandbox(life):
                await call_tool_and_validate(call, "claim", item=held["item"], token=held["token"])
                await ecos(life.environment, "agent", "revoke", "a")
                assert "revoked" in str(await call_tool_and_validate(call, "inbox", ok=False))


async def test_rejected_mcp_request_gets_a_reason_and_has_no_side_effects(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        life.environment["ECOS_MCP_HOSTS"] = "a.test, B.test"
        life.environment["ECOS_MCP_ORIGINS"] = "https://app.test:443/"
        async with run_bot_in_sandbox(life) as bot, http((await register_agent(life, bot))["ECOS_TOKEN"]) as web:
            url, tokens = f"{bot.url}/mcp", bot.bot.messaging.tokens
            reader = await tokens.add(ApiTokenGrant("r", True))
            unknown = await tokens.add(ApiTokenGrant("u", agent=True))
            for headers, status, why in (
                ({"host": "localhost.c.test"}, 421, "ECOS_MCP_HOSTS"),
                ({"origin": "https://app.test:8"}, 403, "ECOS_MCP_ORIGINS"),
                ({"origin": "null"}, 403, "ECOS_MCP_ORIGINS"),
                ({"authorization": ""}, 401, "ecos agent add"),
                ({"authorization": f"Bearer {reader}"}, 403, "ecos agent add"),
                ({"authorization": f"Bearer {unknown}"}, 200, '"isError":true'),
            ):
                answer = await web.post(url, json=request("next"), headers=headers)
                assert (answer.status_code, why in answer.text) == (status, True), answer.text
            huge = await web.post(url, json=request("note", item="FLUENCE#20", text="x" * 10**7))
            assert (huge.status_code, "256,000 bytes" in huge.text) == (413, True)
            assert (await web.get(url)).status_code == 405
            web.headers["content-type"] = "application/json"
            for body in (b"", b"\xff", b"[" * 100_000):
                assert (await web.post(url, content=body)).status_code == 400

            for headers in (
                {"host": "b.test:8", "origin": "http://b.test:8"},
                {"host": "[::1]", "origin": "https://app.test"},
            ):
                answer = await web.post(url, json=request("ready"), headers=headers)
                assert answer.json()["result"]["structuredContent"]["taken"] == []
            await ecos(life.environment, "agent", "revoke", "a")
            assert (await web.post(url, json=request("ready"))).status_code == 401


@pytest.fixture
async def tokens() -> AsyncIterator[TokenManager]:
    history = MemoryHistory(frozenset())
    log = SoloLog(history, ReplicaId("replica-1"), wall_clock)
    await log.claim_leadership()
    yield TokenManager(history, log, ReplicaGroup())
    await log.close()


@pytest.mark.parametrize("said", ["no answer within", "revoked", "a bug in ecos", "half ?"])
async def test_mcp_call_gets_a_response_on_timeout_revocation_crash_or_invalid_unicode(
    tokens: TokenManager, said: str
) -> None:
    late = said == "no answer within"

    async def tool(*_: Any) -> dict[str, Any]:
        if late:
            await asyncio.Event().wait()
        if said == "revoked":
            await tokens.revoke("a")
        if said == "a bug in ecos":
            raise KeyError
        return {"title": "half \ud83d"}

    settings = McpSettings(deadline=Duration(1) if late else DAY)
    wire = httpx2.ASGITransport(McpEndpoint(TOOLS, tool, tokens, OperatorEndpoint("t", tool), settings))
    async with http(await tokens.add(ApiTokenGrant("a", agent=True)), transport=wire) as web:
        assert said in (await web.post("http://localhost/mcp", json=request("ready"))).text


def test_mcp_settings_reject_wildcard_hosts_and_origins_without_a_scheme() -> None:
    assert "ecos.test" in read_mcp_settings(read_variables_with_defaults({"ECOS_URL": "https://Ecos.test:8/bot"})).hosts
    for name, wrong in (("ECOS_MCP_HOSTS", "*"), ("ECOS_MCP_ORIGINS", "app.test")):
        with pytest.raises(Misconfigured, match=name):
            read_mcp_settings(read_variables_with_defaults({name: wrong}))


async def test_oversized_mcp_request_body_is_drained_before_the_413_response(tokens: TokenManager) -> None:
    pieces = [bytes(100_000)] * 100

    async def body() -> AsyncIterator[bytes]:
        while pieces:
            yield pieces.pop()

    async def tool(*_: Any) -> dict[str, Any]:
        return {}

    endpoint = McpEndpoint(TOOLS, tool, tokens, OperatorEndpoint("t", tool), McpSettings(deadline=DAY))
    wire = httpx2.ASGITransport(endpoint)
    async with http(await tokens.add(ApiTokenGrant("a", agent=True)), transport=wire) as web:
        answer = await web.post("http://localhost/mcp", content=body())
    assert (answer.status_code, len(pieces)) == (413, 0)
