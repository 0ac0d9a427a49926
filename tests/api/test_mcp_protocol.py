"""The messages of MCP: revisions, errors and cancellation."""

import asyncio
import json
import subprocess
from base64 import b64encode
from typing import Any

import httpx2
import pytest

from bot.api.mcp_request import CAPABILITIES_META_KEY, REVISION_META_KEY, ProtocolError, parse_mcp_request
from bot.api.mcp_server import McpPeer, McpReply, McpServer
from bot.app.operations import TOOLS
from bot.features.agents.tools.operations import NEXT
from tests.api.mcp_stage import serve_mcp_endpoint
from tests.end_to_end.process import EcosProcess, spawn_ecos

pytestmark = pytest.mark.anyio
NEW = "2026-07-28"
META = {REVISION_META_KEY: NEW, CAPABILITIES_META_KEY: {}}
HEADERS = {"mcp-protocol-version": NEW, "mcp-method": "tools/call", "mcp-name": "ready"}


def message(method: str, number: object = 1, **params: object) -> dict[str, object]:
    return {"jsonrpc": "2.0", "method": method, "params": params} | ({} if number is None else {"id": number})


def call(name: object = "ready", number: object = 1, **more: object) -> dict[str, object]:
    return message("tools/call", number, name=name, **more)


def cancellation(number: object) -> dict[str, object]:
    return message("notifications/cancelled", None, requestId=number)


class Waiting:
    """A bot in which ``next`` never ends. ``events`` says when one begins and when it is cancelled."""

    def __init__(self) -> None:
        self.events: asyncio.Queue[str] = asyncio.Queue()

    async def run(self, tool: Any, *_: Any) -> dict[str, Any]:
        if tool is NEXT:
            self.events.put_nowait("begun")
            try:
                await asyncio.Event().wait()
            finally:
                self.events.put_nowait("cancelled")
        return {"ok": True}


async def answer(sent: object, headers: dict[str, str] | None) -> tuple[int, Any]:
    request = parse_mcp_request(json.dumps(sent).encode())
    reply = await McpServer(TOOLS).answer(request, McpPeer(Waiting().run, None, headers))
    return reply.status, json.loads(reply.body)


@pytest.mark.parametrize(
    ("sent", "headers", "status", "code"),
    [
        (call("take"), {}, 200, -32602),
        (call(["ready"]), {}, 200, -32602),
        (call(arguments=[1]), {}, 200, -32602),
        (message("tools/list", cursor="2"), {}, 200, -32602),
        (message("prompts/list"), {}, 200, -32601),
        (call(), {"mcp-protocol-version": "2030-01-01"}, 400, -32022),
        (call(), HEADERS, 400, -32602),
        (message("server/discover"), None, 400, -32602),
        (call(_meta={REVISION_META_KEY: NEW}), HEADERS, 400, -32602),
        (call(_meta=META | {REVISION_META_KEY: "2030-01-01"}), None, 400, -32022),
        (call(_meta=META), {}, 400, -32020),
        (call(_meta=META), HEADERS | {"mcp-method": "tools/list"}, 400, -32020),
        (call(_meta=META), HEADERS | {"mcp-name": "next"}, 400, -32020),
        (call(_meta=META), HEADERS | {"mcp-name": "=?base64?é?="}, 400, -32020),
        (message("ping", _meta=META), None, 404, -32601),
    ],
)
async def test_invalid_mcp_call_gets_http_status_and_error_code_from_the_spec(
    sent: object, headers: dict[str, str] | None, status: int, code: int
) -> None:
    got, reply = await answer(sent, headers)
    assert (got, reply["id"], reply["error"]["code"]) == (status, 1, code)


@pytest.mark.parametrize(
    ("body", "code"),
    [
        (b"{", -32700),
        (b"1" * 5_000, -32700),
        (json.dumps([call()]).encode(), -32600),
        (json.dumps(call(number=True)).encode(), -32600),
        (json.dumps(call() | {"id": None}).encode(), -32600),
        (json.dumps(call() | {"params": []}).encode(), -32600),
    ],
    ids=lambda value: str(value)[-20:],
)
def test_malformed_json_rpc_request_raises_protocol_error(body: bytes, code: int) -> None:
    with pytest.raises(ProtocolError) as refused:
        parse_mcp_request(body)
    assert refused.value.error["code"] == code


async def test_mcp_response_format_follows_the_clients_protocol_revision() -> None:
    for asked, agreed in (("2024-11-05", "2024-11-05"), (NEW, "2025-11-25")):
        _, reply = await answer(message("initialize", protocolVersion=asked), {})
        assert reply["result"]["protocolVersion"] == agreed
    assert (await answer(message("ping"), {}))[1]["result"] == {}
    encoded = HEADERS | {"mcp-name": f"=?base64?{b64encode(b'ready').decode()}?="}
    assert (await answer(call(_meta=META), encoded))[1]["result"]["resultType"] == "complete"
    about = (await answer(message("server/discover", _meta=META), None))[1]["result"]
    assert (about["supportedVersions"][0], about["cacheScope"]) == (NEW, "private")


async def test_http_tool_call_is_cancelled_by_disconnect_or_only_by_its_own_session() -> None:
    bot = Waiting()
    async with serve_mcp_endpoint(bot.run) as (url, token), httpx2.AsyncClient(trust_env=False) as web:

        async def post(sent: object, session: str = "") -> httpx2.Response:
            headers = {"authorization": f"Bearer {token}", "mcp-session-id": session}
            return await web.post(f"{url}/mcp", json=sent, headers=headers, timeout=None)

        mine, others = [(await post(message("initialize"))).headers["mcp-session-id"] for _ in range(2)]
        waiting = asyncio.create_task(post(call("next", 7), mine))
        assert await bot.events.get() == "begun"
        await post(cancellation(7), others)
        await post(cancellation(8), mine)
        assert bot.events.empty()
        await post(cancellation(7), mine)
        assert (await bot.events.get(), (await waiting).content) == ("cancelled", b"")

        waiting = asyncio.create_task(post(call("next")))
        assert await bot.events.get() == "begun"
        waiting.cancel()
        assert await bot.events.get() == "cancelled"


async def test_repeated_tool_call_supersedes_timed_out_call_of_same_session(monkeypatch: pytest.MonkeyPatch) -> None:
    bot, server = Waiting(), McpServer(TOOLS)

    async def begun(session: str) -> asyncio.Task[McpReply]:
        request = parse_mcp_request(json.dumps(call("next", arguments={"wait": 300})).encode())
        headers = {"mcp-session-id": session} if session else {}
        task = asyncio.create_task(server.answer(request, McpPeer(bot.run, session, headers)))
        while await bot.events.get() != "begun":
            pass
        return task

    side_by_side = [await begun("a"), await begun("a")]
    first = await begun("b")
    monkeypatch.setattr("bot.api.mcp_server.MIN_CLIENT_TIMEOUT_SECONDS", 0)
    others = [*side_by_side, await begun(""), await begun(""), await begun("b")]

    result = json.loads((await first).body)["result"]["structuredContent"]
    assert (result["ok"], result["reason"]) == (False, "superseded")
    assert [task.cancel() for task in others] == [True] * 5


@pytest.mark.long
async def test_waiting_stdio_tool_call_blocks_no_other_call_and_can_be_cancelled() -> None:
    bot = Waiting()
    async with serve_mcp_endpoint(bot.run) as (url, token):
        process = await spawn_ecos({"ECOS_URL": url, "ECOS_TOKEN": token}, "mcp", stdin=subprocess.PIPE)
        calls, replies = process.stdin, process.stdout
        assert calls is not None
        assert replies is not None

        calls.write(json.dumps(call("next", "a")).encode() + b"\n")
        assert await bot.events.get() == "begun"
        calls.write(b"\n{\n" + json.dumps(call("ready", "b")).encode() + b"\r\n")
        assert json.loads(await replies.readline())["error"]["code"] == -32700
        assert json.loads(await replies.readline())["id"] == "b"
        calls.write(json.dumps(cancellation("a")).encode() + b"\n")
        assert await bot.events.get() == "cancelled"

        calls.write(json.dumps(call("next", "c")).encode() + b"\n")
        assert await bot.events.get() == "begun"
        calls.close()
        ended = EcosProcess(process, "")
        assert (await ended.wait_for_exit_code(), ended.out, ended.err) == (0, "", "")
        assert await bot.events.get() == "cancelled"
