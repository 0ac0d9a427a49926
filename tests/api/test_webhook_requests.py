"""Webhooks in the forms that HTTP allows, sent as bytes over real connections."""

import asyncio
import re
import threading
from typing import Any

import pytest

from bot.api.routes import WebhookRouter
from bot.record.entry import Proposal
from tests.api.harness import THE_REST, UNFINISHED, build_raw_webhook, connect_and_send, read_until_closed
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app

HEADER, BODY = build_raw_webhook(2_000)
KEPT_OPEN = HEADER.replace(b"connection: close\r\n", b"")
CHUNKED = HEADER.replace(b"content-length: 2000", b"transfer-encoding: chunked")
CHUNKS = b"".join(b"%x\r\n%s\r\n" % (len(part), part) for part in (BODY[:700], BODY[700:], b""))


def statuses(answered: bytes) -> list[int]:
    return [*map(int, re.findall(rb"HTTP/1.1 (\d+)", answered))]


@pytest.mark.parametrize(
    "sent", [CHUNKED + CHUNKS, KEPT_OPEN.replace(b"HTTP/1.1", b"HTTP/1.0") + BODY], ids=["chunked", "HTTP/1.0"]
)
def test_chunked_or_http_1_0_webhook_is_committed(sent: bytes) -> None:
    house = EndpointHarness()
    with serve_app(house.build_router()) as url:
        assert statuses(read_until_closed(connect_and_send(url), sent)) == [202]

    assert len(house.committed) == 1


def test_webhook_with_expect_header_gets_100_continue() -> None:
    with serve_app(EndpointHarness().build_router()) as url:
        connection = connect_and_send(url, HEADER[:-2] + b"expect: 100-continue\r\n\r\n" + BODY[:500])
        assert statuses(connection.recv(100)) == [100]
        assert statuses(read_until_closed(connection, BODY[500:])) == [202]


@pytest.mark.parametrize(
    ("prefix", "house", "status"),
    [(b"sha256=", {"body_limit": 1_999}, 413), (b"", {}, 401), (b"sha256=", {"fail": ValueError("a bug")}, 500)],
)
def test_connection_is_closed_after_unread_body_or_internal_error(
    prefix: bytes, house: dict[str, Any], status: int
) -> None:
    with serve_app(EndpointHarness(**house).build_router()) as url:
        answered = read_until_closed(connect_and_send(url), KEPT_OPEN.replace(b"sha256=", prefix) + BODY)

    assert statuses(answered) == [status]
    assert b"connection: close" in answered


def test_pipelined_requests_are_answered_in_order() -> None:
    sent = KEPT_OPEN + BODY + KEPT_OPEN + BODY[::-1] + UNFINISHED + THE_REST
    with serve_app(EndpointHarness().build_router()) as url:
        assert statuses(read_until_closed(connect_and_send(url), sent)) == [202, 401, 200]


@pytest.mark.slow
def test_webhook_still_uncommitted_at_shutdown_gets_500() -> None:
    house, waiting = EndpointHarness(), threading.Event()

    async def propose(proposal: Proposal) -> None:
        waiting.set()
        await asyncio.Event().wait()

    with serve_app(WebhookRouter(house.endpoint(propose), EndpointHarness().build_router())) as url:
        connection = connect_and_send(url, KEPT_OPEN + BODY)
        waiting.wait()

    assert statuses(read_until_closed(connection)) == [500]
