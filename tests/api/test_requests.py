"""RPC requests over real HTTP: deadlines, retries, gzip and malformed requests."""

import asyncio
import gzip
import json
from collections.abc import Iterator
from contextlib import aclosing
from dataclasses import dataclass, field
from typing import Any

import httpx2
import pytest
from starlette.applications import Starlette
from starlette.datastructures import Headers
from starlette.requests import Request
from starlette.routing import Route
from structlog.testing import capture_logs

from bot.api.operation import CallerRight, Operation, OperationEffect
from bot.api.rpc.caller import BotAddress
from bot.api.rpc.client import HttpxRpcClient
from bot.api.rpc.server import MAX_NON_WORKER_BODY_BYTES, RpcEndpoint
from bot.api.rpc.version_guard import VersionGuard
from bot.api.server import get_socket_url, open_listening_socket
from bot.basics.errors import Misconfigured, OperationFailed, Outage, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Duration
from bot.messaging.group import ReplicaGroup
from bot.messaging.jsonrpc import FORBIDDEN, INTERNAL_ERROR, MAX_DEADLINE_MS
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from tests.webhooks.serving import serve_app

ECHO = Operation("echo", list[str], str, effect=OperationEffect.READS)
LONG_TIMEOUTS = {"ecos-deadline": str(MAX_DEADLINE_MS)}


@dataclass
class Echo:
    url: str = ""
    outages: int = 0
    calls: list[Headers] = field(default_factory=list)
    headers: Headers = field(default_factory=Headers)

    def caller(self, request: Request) -> ApiTokenGrant:
        self.headers = request.headers
        return OPERATOR_GRANT

    async def run(self, _: object, __: ApiTokenGrant, words: list[str]) -> str:
        self.calls.append(self.headers)
        if len(self.calls) <= self.outages:
            raise Outage("not now")
        if words == ["hang"]:
            await asyncio.Event().wait()
        if words == ["bug"]:
            raise KeyError("a private name")
        if words == ["no JSON"]:
            return print
        if not words:
            raise UserMistake("say something")
        return words[0]


@pytest.fixture(scope="module")
def served() -> Iterator[Echo]:
    echo = Echo()
    group = ReplicaGroup()
    endpoint = RpcEndpoint(
        [ECHO, replace(ECHO, name="work", right=CallerRight.WORKER)],
        echo.run,
        echo.caller,
        group,
        VersionGuard(group, lambda: 0),
    )
    with serve_app(Starlette(routes=[Route("/rpc", endpoint.handle_request, methods=["POST"])])) as echo.url:
        yield echo


@pytest.fixture
def echo(served: Echo) -> Echo:
    served.calls, served.outages = [], 0
    return served


def call(url: str, *words: str, repeatable: bool = True, deadline: Duration = MAX_DEADLINE_MS) -> str:
    async def once() -> str:
        async with aclosing(HttpxRpcClient(BotAddress(url, "token"), deadline)) as client:
            effect = OperationEffect.READS if repeatable else OperationEffect.CHANGES
            return await client.call(replace(ECHO, effect=effect), [*words])

    return asyncio.run(once())


def request(**changes: Any) -> bytes:
    return json.dumps({"jsonrpc": "2.0", "id": 7, "method": "echo", "params": ["a"]} | changes).encode()


@pytest.mark.slow
def test_each_rpc_attempt_sends_the_remaining_deadline(echo: Echo) -> None:
    echo.outages = 2
    assert call(echo.url, "é\ud800") == "é\ud800"
    first, second, third = (int(headers["ecos-deadline"]) for headers in echo.calls)
    assert MAX_DEADLINE_MS >= first >= second >= third != first


@pytest.mark.slow
@pytest.mark.parametrize(("repeatable", "tries"), [(True, 3), (False, 1)])
def test_only_read_only_rpc_calls_are_retried_after_outage(echo: Echo, repeatable: bool, tries: int) -> None:
    echo.outages = 9
    with pytest.raises(Outage, match="not now"):
        call(echo.url, "a", repeatable=repeatable)
    assert len(echo.calls) == tries


@pytest.mark.parametrize(("word", "error_type"), [("bug", "KeyError"), ("no JSON", "TypeError")])
def test_bug_in_an_operation_is_logged_once_and_its_caller_learns_only_the_type(
    echo: Echo, word: str, error_type: str
) -> None:
    with capture_logs() as logs:
        with pytest.raises(OperationFailed, match=f"echo has met a bug in ecos .{error_type}.") as raised:
            call(echo.url, word, repeatable=False)
        answer = httpx2.post(f"{echo.url}/rpc", content=request(params=[word]), headers=LONG_TIMEOUTS)

    assert "private" not in str(raised.value)
    assert (answer.status_code, answer.json()["error"]["code"]) == (500, INTERNAL_ERROR)
    assert [entry["subject"] for entry in logs] == ["echo"]


def test_rpc_call_is_not_retried_after_user_mistake(echo: Echo) -> None:
    with pytest.raises(UserMistake, match="say something"):
        call(echo.url)
    assert len(echo.calls) == 1


def test_rpc_client_and_server_both_give_up_at_the_deadline(echo: Echo) -> None:
    hanging, soon = request(params=["hang"]), {"ecos-deadline": "20"}
    assert "the deadline passed" in httpx2.post(f"{echo.url}/rpc", content=hanging, headers=soon).text
    with open_listening_socket("127.0.0.1", 0) as silent, pytest.raises(Outage, match=r"within 0\.05 s"):
        call(get_socket_url(silent), "a", deadline=Duration(50))


@pytest.mark.parametrize(("size", "encoding"), [(900, None), (1_100, "gzip")])
def test_rpc_requests_and_responses_are_gzipped_above_a_kilobyte(echo: Echo, size: int, encoding: str | None) -> None:
    assert call(echo.url, "a" * size) == "a" * size
    answer = httpx2.post(f"{echo.url}/rpc", content=request(params=["a" * size]), headers=LONG_TIMEOUTS)

    assert echo.calls[0].get("content-encoding") == answer.headers.get("content-encoding") == encoding


def test_rpc_client_raises_misconfigured_for_non_ecos_server(echo: Echo) -> None:
    with pytest.raises(Misconfigured, match="answered 404, and not as ecos does"):
        call(f"{echo.url}/other", "a")


ZIPPED = {"content-encoding": "gzip"}
WRONG = {
    "no JSON": (b"{", {}, 200, -32700),
    "no gzip": (request(), ZIPPED, 200, -32700),
    "a batch": (b"[]", {}, 200, -32600),
    "no method": (request(method="x"), {}, 200, -32601),
    "no right": (request(method="work"), {}, 200, FORBIDDEN),
    "wrong params": (request(params=[1]), {}, 200, -32602),
    "too large when unpacked": (gzip.compress(bytes(100 * MAX_NON_WORKER_BODY_BYTES)), ZIPPED, 413, -32600),
    "10 MB": (request(params=["a" * 10_000_000]), {}, 413, -32600),
    "another encoding": (request(), {"content-encoding": "br"}, 415, -32600),
    "no deadline": (request(), {"ecos-deadline": "soon"}, 400, -32600),
}


@pytest.mark.parametrize("case", WRONG)
def test_invalid_rpc_request_gets_error_code_and_never_reaches_the_handler(echo: Echo, case: str) -> None:
    body, headers, status, code = WRONG[case]
    answer = httpx2.post(f"{echo.url}/rpc", content=body, headers=LONG_TIMEOUTS | headers)

    assert (answer.status_code, answer.json()["error"]["code"], echo.calls) == (status, code, [])
