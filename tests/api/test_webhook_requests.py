"""A webhook gets the same answer whether it arrives in one piece, and takes the shortcut, or goes through uvicorn."""

import asyncio
import re
import threading
from collections.abc import Iterator
from queue import SimpleQueue
from typing import Any

import pytest

from bot.api.routes import Router
from bot.api.shortcut import Shortcut
from bot.errors import Outage
from bot.record.entry import Proposal
from bot.webhooks.endpoint import WebhookEndpoint
from tests.api.test_limits import THE_REST, UNFINISHED, answer, connect, delivery
from tests.webhooks.endpoints import House
from tests.webhooks.serving import serving

HEADER, BODY = delivery(2_000)
KEPT_OPEN = HEADER.replace(b"connection: close\r\n", b"")
CHUNKED = HEADER.replace(b"content-length: 2000", b"transfer-encoding: chunked")


@pytest.fixture
def shortcuts(monkeypatch: pytest.MonkeyPatch) -> list[bytes]:
    """The bodies that took the shortcut."""
    taken: list[bytes] = []
    start = Shortcut._start

    def noted(
        self: Shortcut, endpoint: WebhookEndpoint, headers: dict[bytes, bytes], body: bytes
    ) -> None:
        taken.append(body)
        start(self, endpoint, headers, body)

    monkeypatch.setattr(Shortcut, "_start", noted)
    return taken


def chunks(body: bytes) -> Iterator[bytes]:
    for part in (body[:700], body[700:], b""):
        yield b"%x\r\n%s\r\n" % (len(part), part)


def undated(answered: bytes) -> bytes:
    return re.sub(rb"date: .*\r\n", b"date\r\n", answered)


def statuses(answered: bytes) -> list[int]:
    return [*map(int, re.findall(rb"HTTP/1.1 (\d+)", answered))]


@pytest.mark.parametrize(
    ("sent", "house", "status"),
    [
        (HEADER + BODY, {}, 202),
        (CHUNKED + b"".join(chunks(BODY)), {}, 202),
        (KEPT_OPEN.replace(b"HTTP/1.1", b"HTTP/1.0") + BODY, {}, 202),
        (HEADER + BODY, {"listed": False}, 204),
        (HEADER.replace(b"x-github-event", b"x") + BODY, {}, 400),
        (HEADER + BODY[::-1], {}, 401),
        (KEPT_OPEN + BODY, {"fail": ValueError("a bug")}, 500),
        (HEADER + BODY, {"fail": Outage("no disk")}, 503),
    ],
    ids=lambda one: str(one) if isinstance(one, int) else "",
)
def test_both_ways_answer_and_count_alike(
    sent: bytes, house: dict[str, Any], status: int, shortcuts: list[bytes]
) -> None:
    seen = []
    for path in (b"/webhooks", b"/webhooks?through=uvicorn"):
        home = House(**house)
        with serving(home.front()) as url:
            answered = answer(connect(url), sent.replace(b"/webhooks", path))
        counted = [one[:3] for metric in home.registry.collect() for one in metric.samples]
        counted = [one for one in counted if one[0].endswith("_total")]
        seen.append((undated(answered), home.committed, counted))

    assert seen[0] == seen[1]
    assert statuses(seen[0][0]) == [status]
    assert len(shortcuts) == 1


def test_a_webhook_of_which_a_part_is_missing_goes_through_uvicorn(shortcuts: list[bytes]) -> None:
    house = House()
    with serving(house.front()) as url:
        connection = connect(url, HEADER[:-2] + b"expect: 100-continue\r\n\r\n" + BODY[:500])
        assert statuses(connection.recv(100)) == [100]
        assert statuses(answer(connection, BODY[500:])) == [202]

    assert (len(house.committed), shortcuts) == (1, [])


@pytest.mark.parametrize(
    ("prefix", "limit", "status"), [(b"sha256=", 1_999, 413), (b"", 2_000, 401)]
)
def test_what_the_door_would_not_read_is_refused_and_closes_the_connection(
    prefix: bytes, limit: int, status: int, shortcuts: list[bytes]
) -> None:
    with serving(House(body_limit=limit).front()) as url:
        answered = answer(connect(url), KEPT_OPEN.replace(b"sha256=", prefix) + BODY)

    assert (statuses(answered), shortcuts) == ([status], [])
    assert b"connection: close" in answered


def test_requests_sent_without_waiting_are_answered_in_order(shortcuts: list[bytes]) -> None:
    sent = KEPT_OPEN + BODY + KEPT_OPEN + BODY[::-1] + UNFINISHED + THE_REST
    with serving(House().front()) as url:
        assert statuses(answer(connect(url), sent)) == [202, 401, 200]

    assert shortcuts == [BODY]


def test_a_connection_is_used_again(shortcuts: list[bytes]) -> None:
    with serving(House().front()) as url:
        connection = connect(url, KEPT_OPEN + BODY)
        assert statuses(connection.recv(1_000)) == [202]
        assert statuses(answer(connection, HEADER + BODY)) == [202]

    assert shortcuts == [BODY, BODY]


@pytest.mark.parametrize("hangs_up", [False, True])
def test_the_server_holds_the_task_of_a_webhook_only_while_it_runs(
    hangs_up: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    connections: list[Shortcut] = []
    held: SimpleQueue[int] = SimpleQueue()
    start = Shortcut._start

    def noted(self: Shortcut, *request: Any) -> None:
        connections.append(self)
        start(self, *request)

    monkeypatch.setattr(Shortcut, "_start", noted)

    async def propose(proposal: Proposal) -> None:
        (connection,) = connections
        held.put(len(connection.tasks))
        while hangs_up and not connection.transport.is_closing():  # noqa: ASYNC110 it has no event
            await asyncio.sleep(0)
        connection.loop.call_soon(lambda: held.put(len(connection.tasks)))

    front = Router(House().endpoint(propose), House().front())
    with serving(front) as url, connect(url, KEPT_OPEN + BODY) as client:
        if hangs_up:
            client.close()
        assert [held.get(), held.get()] == [1, 0]


def test_a_webhook_that_waits_for_the_disk_when_the_server_ends_is_not_answered_202(
    shortcuts: list[bytes],
) -> None:
    house, waiting = House(), threading.Event()

    async def propose(proposal: Proposal) -> None:
        waiting.set()
        await asyncio.Event().wait()

    with serving(Router(house.endpoint(propose), House().front())) as url:
        connection = connect(url, KEPT_OPEN + BODY)
        waiting.wait()

    assert statuses(answer(connection)) == [500]
    assert shortcuts == [BODY]
