"""The server disconnects slow clients. Its fake clock stands still until the test has sent its data."""

import asyncio
import threading
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest

from bot.api.connection import ConnectionLimits
from bot.webhooks.client_limits import ClientQuota
from tests.api.harness import CHUNKED, MANY, THE_REST, UNFINISHED, WEBHOOK, connect_and_send, read_until_closed
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app

pytestmark = pytest.mark.slow

SHORT_TIMEOUTS = ConnectionLimits(MANY, timeout=0.05)


@dataclass(slots=True)
class Clock:
    """While it runs, each reading is 10 ms later."""

    runs: bool = False
    now: float = 0.0

    def __call__(self) -> float:
        if self.runs:
            self.now += 0.01
        return self.now


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr("bot.api.connection.monotonic", clock)
    return clock


@pytest.mark.parametrize(
    "sent",
    [
        b"",
        UNFINISHED,
        WEBHOOK + b"content-length: 10\r\n\r\n",
        WEBHOOK + b"content-length: 10\r\n\r\nx",
        CHUNKED + b"0\r\nx-trailer: ",
        b"GET /livez HTTP/1.1\r\nhost: x\r\n\r\n" + UNFINISHED,
        b"GET /livez HTTP/1.1\r\nhost: x\r\ncontent-length: 10\r\n\r\nx",
    ],
)
def test_client_with_unfinished_request_times_out_with_408(sent: bytes, clock: Clock) -> None:
    refused: list[str] = []
    with serve_app(EndpointHarness().build_router(), refused.append, SHORT_TIMEOUTS) as url:
        connection = connect_and_send(url, sent)
        clock.runs = True
        told = read_until_closed(connection)

    assert b" 408 " in told
    assert told.endswith(b"\r\n\r\nthe request took too long\n")
    assert refused == (["too-slow"] if sent else []), "an idle connection is no refused client"


def test_client_that_does_not_read_the_response_is_disconnected(clock: Clock) -> None:
    ended = threading.Event()

    async def talkative(scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] == "http":
            await send({"type": "http.response.start", "status": 200})
            for _ in range(100):
                await send({"type": "http.response.body", "body": bytes(10**6), "more_body": True})
            ended.set()

    with serve_app(talkative, limits=SHORT_TIMEOUTS) as url, connect_and_send(url, UNFINISHED + THE_REST):
        clock.runs = True
        assert ended.wait()


def test_request_being_handled_is_neither_timed_out_nor_evicted(clock: Clock) -> None:
    begun, go = threading.Event(), threading.Event()

    async def slow(scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] == "http":
            begun.set()
            await asyncio.to_thread(go.wait)
            await send({"type": "http.response.start", "status": 200})
            await send({"type": "http.response.body"})

    limits = ConnectionLimits(ClientQuota(in_all=2, by_address=2), timeout=0.05)
    refused: list[str] = []
    with serve_app(slow, refused.append, limits) as url, ExitStack() as afterwards:
        afterwards.callback(go.set)  # else the server could not end after a failed assertion
        first = connect_and_send(url, UNFINISHED + THE_REST)
        assert begun.wait()
        clock.runs = True
        for _ in range(2):  # then the server has looked at the first one twice
            assert b" 408 " in read_until_closed(connect_and_send(url, UNFINISHED))
        assert refused == ["too-slow"] * 2
        clock.runs = False
        begun.clear()
        second = connect_and_send(url, UNFINISHED + THE_REST)
        assert begun.wait()
        assert b" 503 " in read_until_closed(connect_and_send(url))
        go.set()

        assert [read_until_closed(connection)[:12] for connection in (first, second)] == [b"HTTP/1.1 200"] * 2
