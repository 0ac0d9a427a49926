"""The messages of MCP: revisions, errors and cancellation."""

import asyncio
import json
import subprocess
import sys
from base64 import b64encode
from typing import Any

import httpx2
import pytest
from mcp.types import CLIENT_CAPABILITIES_META_KEY, PROTOCOL_VERSION_META_KEY

from bot.features.agents.tools.operations import NEXT
from tests.api.mcp_stage import connect_in_memory, serve_mcp_endpoint
from tests.end_to_end.process import ROOT, EcosProcess, spawn_ecos

pytestmark = pytest.mark.anyio
NEW = "2026-07-28"
UNKNOWN = "2030-01-01"
META = {PROTOCOL_VERSION_META_KEY: NEW, CLIENT_CAPABILITIES_META_KEY: {}}
HEADERS = {"mcp-protocol-version": NEW, "mcp-method": "tools/call", "mcp-name": "ready"}


def message(method: str, number: object = 1, **params: object) -> dict[str, object]:
    return {"jsonrpc": "2.0", "method": method, "params": params} | ({} if number is None else {"id": number})


def call(name: object = "ready", number: object = 1, **more: object) -> dict[str, object]:
    return message("tools/call", number, name=name, **more)


def initialization(revision="2025-11-25"):
    return message("initialize", protocolVersion=revision, capabilities={}, clientInfo={"name": "a", "version": "1"})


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


async def answer(sent: object, headers: dict[str, str]) -> tuple[int, Any]:
    async with connect_in_memory(Waiting().run) as web:
        response = await web.post("/mcp", json=sent, headers=headers)
    return response.status_code, response.json()


@pytest.mark.parametrize(
    ("sent", "headers", "status", "code"),
    [
        (call("take"), {}, 200, -32602),
        (call(["ready"]), {}, 200, -32602),
        (call(arguments=[1]), {}, 200, -32602),
        (message("tools/list", cursor="2"), {}, 200, -32602),
        (message("prompts/list"), {}, 200, -32601),
        (call(), {"mcp-protocol-version": UNKNOWN}, 400, -32602),
        (call(), HEADERS, 400, -32602),
        (message("server/discover"), HEADERS | {"mcp-method": "server/discover"}, 400, -32602),
        (call(_meta={PROTOCOL_VERSION_META_KEY: NEW}), HEADERS, 400, -32602),
        (
            call(_meta=META | {PROTOCOL_VERSION_META_KEY: UNKNOWN}),
            HEADERS | {"mcp-protocol-version": UNKNOWN},
            400,
            -32022,
        ),
        (call(_meta=META), HEADERS | {"mcp-method": "tools/list"}, 400, -32020),
        (call(_meta=META), HEADERS | {"mcp-name": "next"}, 400, -32020),
        (call(_meta=META), HEADERS | {"mcp-name": "=?base64?!?="}, 400, -32020),
        (call("take", _meta=META), HEADERS | {"mcp-name": "take"}, 200, -32602),
        (message("ping", _meta=META), HEADERS | {"mcp-method": "ping"}, 404, -32601),
        (
            message("subscriptions/listen", _meta=META, notifications={}),
            HEADERS | {"mcp-method": "subscriptions/listen"},
            404,
            -32601,
        ),
    ],
)
async def test_invalid_mcp_call_gets_http_status_and_error_code_from_the_spec(
    sent: object, headers: dict[str, str], status: int, code: int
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
async def test_malformed_json_rpc_request_gets_status_400_and_error_code(body: bytes, code: int) -> None:
    async with connect_in_memory(Waiting().run) as web:
        response = await web.post("/mcp", content=body)
    assert (response.status_code, response.json()["error"]["code"]) == (400, code)


async def test_http_call_with_byte_order_mark_half_an_emoji_and_no_media_types_reaches_the_tool():
    async def echo(_tool, _grant, arguments):
        return {"ok": True, "message": arguments.text}

    body = json.dumps(call("note", arguments={"item": "api#1", "text": "half \ud83d"})).encode("utf-8-sig")
    async with connect_in_memory(echo) as web:
        del web.headers["accept"]
        response = await web.post("/mcp", content=body)
    assert response.json()["result"]["structuredContent"]["message"] == "half ?"


async def test_mcp_response_format_follows_the_clients_protocol_revision() -> None:
    older = ("2024-11-05", "2025-03-26", "2025-06-18", "2025-11-25")
    for asked, agreed in (*zip(older, older, strict=True), (NEW, "2025-11-25")):
        _, reply = await answer(initialization(asked), {})
        assert reply["result"]["protocolVersion"] == agreed
    assert (await answer(message("ping"), {}))[1]["result"] == {}
    encoded = HEADERS | {"mcp-name": f"=?base64?{b64encode(b'ready').decode()}?="}
    assert (await answer(call(_meta=META), encoded))[1]["result"]["resultType"] == "complete"
    about = (await answer(message("server/discover", _meta=META), HEADERS | {"mcp-method": "server/discover"}))[1][
        "result"
    ]
    assert (about["supportedVersions"][0], about["cacheScope"]) == (NEW, "private")


async def test_http_tool_call_is_cancelled_by_disconnect_or_only_by_its_own_session() -> None:
    bot = Waiting()
    async with serve_mcp_endpoint(bot.run) as (url, token), httpx2.AsyncClient(trust_env=False) as web:

        async def post(sent: object, session: str = "") -> httpx2.Response:
            headers = {"authorization": f"Bearer {token}", "mcp-session-id": session}
            return await web.post(f"{url}/mcp", json=sent, headers=headers, timeout=None)

        mine, others = [(await post(initialization())).headers["mcp-session-id"] for _ in range(2)]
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
    bot = Waiting()
    async with connect_in_memory(bot.run) as web:

        async def begun(session: str) -> asyncio.Task[httpx2.Response]:
            headers = {"mcp-session-id": session} if session else {}
            task = asyncio.create_task(web.post("/mcp", json=call("next", arguments={"wait": 300}), headers=headers))
            while await bot.events.get() != "begun":
                pass
            return task

        side_by_side = [await begun("a"), await begun("a")]
        first = await begun("b")
        monkeypatch.setattr("bot.api.mcp_calls.MIN_CLIENT_TIMEOUT_SECONDS", 0)
        others = [*side_by_side, await begun(""), await begun(""), await begun("b")]

        result = (await first).json()["result"]["structuredContent"]
        assert (result["ok"], result["reason"]) == (False, "superseded")
        assert [task.cancel() for task in others] == [True] * 5
        await asyncio.wait(others)


@pytest.mark.long
async def test_waiting_stdio_tool_call_blocks_no_other_call_and_can_be_cancelled() -> None:
    bot = Waiting()
    async with serve_mcp_endpoint(bot.run) as (url, token):
        process = await spawn_ecos({"ECOS_URL": url, "ECOS_TOKEN": token}, "mcp", stdin=subprocess.PIPE)
        calls, replies = process.stdin, process.stdout
        assert calls is not None
        assert replies is not None

        calls.write(json.dumps(initialization()).encode("utf-8-sig") + b"\n")
        assert "result" in json.loads(await replies.readline())
        calls.write(json.dumps(call("next", "a")).encode() + b"\n")
        assert await bot.events.get() == "begun"
        note = call("note", "b", arguments={"item": "api#1", "text": "half \ud83d"})
        calls.write(b"\n{\n" + json.dumps(note).encode() + b"\r\n")
        reply = json.loads(await replies.readline())
        assert (reply["id"], reply["result"]["isError"]) == ("b", False)
        calls.write(json.dumps(cancellation("a")).encode() + b"\n")
        assert await bot.events.get() == "cancelled"

        calls.write(json.dumps(call("next", "c")).encode() + b"\n")
        assert await bot.events.get() == "begun"
        calls.close()
        ended = EcosProcess(process, "")
        assert (await ended.wait_for_exit_code(), ended.err) == (0, "")
        last_reply = json.loads(ended.out)
        assert (last_reply["id"], "error" in last_reply) == ("c", True)
        assert await bot.events.get() == "cancelled"


FIRST_REQUEST = """
import asyncio, os, sys
import bot.app.wiring, bot.api.mcp_route, bot.api.mcp_server  # before the tests make imports eager
from tests.api.mcp_stage import connect_in_memory

async def main():
    async with connect_in_memory(None) as web:
        await web.post("/mcp", headers={"origin": "http://other.test"})
        print("mcp" in sys.modules)
        response = await web.post("/mcp", json={"jsonrpc": "2.0", "id": 1, "method": "ping"})
        print("mcp" in sys.modules, response.json()["result"], os.environ["OTEL_PROPAGATORS"])

asyncio.run(main())
"""


@pytest.mark.slow
def test_mcp_package_is_loaded_by_an_agents_first_request_despite_settings_of_opentelemetry(monkeypatch):
    monkeypatch.setenv("OTEL_PROPAGATORS", "b3")
    monkeypatch.setenv("OTEL_PYTHON_TRACER_PROVIDER", "sdk_tracer_provider")

    output = subprocess.check_output([sys.executable, "-c", FIRST_REQUEST], cwd=ROOT, encoding="utf-8")

    assert output.splitlines() == ["False", "True {} b3"]
