"""The server cuts off clients that keep it waiting. Its clock stands still until a test has sent what it wants to."""

import asyncio
import threading
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

import pytest

from bot.api.connection import ConnectionLimits
from bot.webhooks.client_limits import Quota
from tests.api.test_limits import CHUNKED, MANY, THE_REST, UNFINISHED, WEBHOOK, answer, connect
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serving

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
def test_a_client_that_keeps_the_server_waiting_is_cut_off(sent: bytes, clock: Clock) -> None:
    refused: list[str] = []
    with serving(EndpointHarness().front(), refused.append, SHORT_TIMEOUTS) as url:
        connection = connect(url, sent)
        clock.runs = True
        told = answer(connection)

    assert b" 408 " in told
    assert told.endswith(b"\r\n\r\nthe request took too long\n")
    assert refused == ["too-slow"]


def test_a_client_that_does_not_read_its_answer_is_cut_off(clock: Clock) -> None:
    ended = threading.Event()

    async def talkative(scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] == "http":
            await send({"type": "http.response.start", "status": 200})
            for _ in range(100):
                await send({"type": "http.response.body", "body": bytes(10**6), "more_body": True})
            ended.set()

    with serving(talkative, limits=SHORT_TIMEOUTS) as url, connect(url, UNFINISHED + THE_REST):
        clock.runs = True
        assert ended.wait()


def test_a_request_that_is_being_answered_is_not_cut_off(clock: Clock) -> None:
    begun, go = threading.Event(), threading.Event()

    async def slow(scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] == "http":
            begun.set()
            await asyncio.to_thread(go.wait)
            await send({"type": "http.response.start", "status": 200})
            await send({"type": "http.response.body"})

    limits = ConnectionLimits(Quota(in_all=2, by_address=2), timeout=0.05)
    refused: list[str] = []
    with serving(slow, refused.append, limits) as url, ExitStack() as afterwards:
        afterwards.callback(go.set)  # else the server could not end after a failed assertion
        first = connect(url, UNFINISHED + THE_REST)
        assert begun.wait()
        clock.runs = True
        for _ in range(2):  # then the server has looked at the first one twice
            assert b" 408 " in answer(connect(url))
        assert refused == ["too-slow"] * 2
        clock.runs = False
        begun.clear()
        second = connect(url, UNFINISHED + THE_REST)
        assert begun.wait()
        assert b" 503 " in answer(connect(url))
        go.set()

        assert [answer(one)[:12] for one in (first, second)] == [b"HTTP/1.1 200"] * 2
