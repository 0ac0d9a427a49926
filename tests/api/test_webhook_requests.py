"""Webhooks in the forms that HTTP allows, sent as bytes over real connections."""

import asyncio
import re
import threading
from typing import Any

import pytest

from bot.api.routes import WebhookRouter
from bot.record.entry import Proposal
from tests.api.test_limits import THE_REST, UNFINISHED, answer, connect, delivery
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serving

HEADER, BODY = delivery(2_000)
KEPT_OPEN = HEADER.replace(b"connection: close\r\n", b"")
CHUNKED = HEADER.replace(b"content-length: 2000", b"transfer-encoding: chunked")
CHUNKS = b"".join(b"%x\r\n%s\r\n" % (len(part), part) for part in (BODY[:700], BODY[700:], b""))


def statuses(answered: bytes) -> list[int]:
    return [*map(int, re.findall(rb"HTTP/1.1 (\d+)", answered))]


@pytest.mark.parametrize(
    "sent",
    [CHUNKED + CHUNKS, KEPT_OPEN.replace(b"HTTP/1.1", b"HTTP/1.0") + BODY],
    ids=["chunked", "HTTP/1.0"],
)
def test_a_webhook_in_an_unusual_form_is_committed(sent: bytes) -> None:
    house = EndpointHarness()
    with serving(house.front()) as url:
        assert statuses(answer(connect(url), sent)) == [202]

    assert len(house.committed) == 1


def test_a_client_that_expects_it_is_told_to_continue() -> None:
    with serving(EndpointHarness().front()) as url:
        connection = connect(url, HEADER[:-2] + b"expect: 100-continue\r\n\r\n" + BODY[:500])
        assert statuses(connection.recv(100)) == [100]
        assert statuses(answer(connection, BODY[500:])) == [202]


@pytest.mark.parametrize(
    ("prefix", "house", "status"),
    [
        (b"sha256=", {"body_limit": 1_999}, 413),
        (b"", {}, 401),
        (b"sha256=", {"fail": ValueError("a bug")}, 500),
    ],
)
def test_an_unread_body_or_a_bug_closes_the_connection(
    prefix: bytes, house: dict[str, Any], status: int
) -> None:
    with serving(EndpointHarness(**house).front()) as url:
        answered = answer(connect(url), KEPT_OPEN.replace(b"sha256=", prefix) + BODY)

    assert statuses(answered) == [status]
    assert b"connection: close" in answered


def test_requests_sent_without_waiting_are_answered_in_order() -> None:
    sent = KEPT_OPEN + BODY + KEPT_OPEN + BODY[::-1] + UNFINISHED + THE_REST
    with serving(EndpointHarness().front()) as url:
        assert statuses(answer(connect(url), sent)) == [202, 401, 200]


def test_a_webhook_that_waits_for_the_disk_when_the_server_ends_is_not_answered_202() -> None:
    house, waiting = EndpointHarness(), threading.Event()

    async def propose(proposal: Proposal) -> None:
        waiting.set()
        await asyncio.Event().wait()

    with serving(WebhookRouter(house.endpoint(propose), EndpointHarness().front())) as url:
        connection = connect(url, KEPT_OPEN + BODY)
        waiting.wait()

    assert statuses(answer(connection)) == [500]
