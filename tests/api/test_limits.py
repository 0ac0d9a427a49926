"""What clients may take up of the server, over real connections. ``STRANGER`` is an address that is not the proxy's."""

import json
import resource
import socket
from contextlib import suppress
from functools import partial

import httpx
import pytest
import uvicorn
from prometheus_client import CollectorRegistry
from structlog.testing import capture_logs

from bot.api.connection import ConnectionLimits, build_default_limits
from bot.vocabulary import DAY
from bot.webhooks.client_limits import Quota, get_client_address
from bot.webhooks.endpoint import MAX_BODY_BYTES
from bot.webhooks.metrics import LOG_INTERVAL_SECONDS, RequestMetrics
from tests.webhooks.deliveries import COMMENT, ISSUE, headers, payload, sign
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serving

PROXY, STRANGER, OTHER_STRANGER = "127.0.0.1", "127.0.0.2", "127.0.0.3"
MANY = Quota(in_all=100, by_address=100)
UNFINISHED = b"GET /livez HTTP/1.1\r\nhost: x\r\n"
THE_REST = b"connection: close\r\n\r\n"
WEBHOOK = (
    b"POST /webhooks HTTP/1.1\r\nhost: x\r\nx-hub-signature-256: " + sign(b"").encode() + b"\r\n"
)
CHUNKED = WEBHOOK + b"transfer-encoding: chunked\r\n\r\n1\r\nx\r\n"


def connect(url: str, sent: bytes = b"", source: str = STRANGER) -> socket.socket:
    address = httpx.URL(url)
    there = (address.host, address.port or 0)
    connection = socket.create_connection(there, source_address=(source, 0))
    connection.sendall(sent)
    return connection


def answer(connection: socket.socket, sent: bytes = b"") -> bytes:
    """All that comes until the server closes the connection."""
    with connection, connection.makefile("rb") as answer:
        connection.sendall(sent)
        return answer.read()


def send_without_end(connection: socket.socket) -> None:
    """Returns when the server has closed the connection."""
    with connection, suppress(ConnectionError):
        while True:
            connection.sendall(b"x" * 500)


def delivery(size: int) -> tuple[bytes, bytes]:
    """Header and body of a signed webhook, whose body has ``size`` bytes."""
    document = payload("created", issue=ISSUE, comment=COMMENT, padding="")
    padding = size - len(json.dumps(document))
    body = json.dumps(document | {"padding": "x" * padding}).encode()
    given = headers(body) | {"host": "x", "content-length": str(size), "connection": "close"}
    lines = "".join(f"{name}: {value}\r\n" for name, value in given.items())
    return f"POST /webhooks HTTP/1.1\r\n{lines}\r\n".encode(), body


def test_an_idle_connection_is_closed_without_a_word(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("uvicorn.Config", partial(uvicorn.Config, timeout_keep_alive=0))
    refused: list[str] = []
    with serving(EndpointHarness().front(), refused.append) as url:
        told = answer(connect(url, (UNFINISHED + b"\r\n") * 2))

    assert (told.count(b"HTTP/1.1 "), told.count(b"HTTP/1.1 200 "), refused) == (2, 2, [])


def test_a_body_in_many_pieces_is_put_together() -> None:
    head, body = delivery(3_000)
    head = head.replace(b"content-length: 3000", b"transfer-encoding: chunked")
    chunks = b"".join(b"a\r\n%s\r\n" % body[at : at + 10] for at in range(0, len(body), 10))
    with serving(EndpointHarness().front()) as url:
        assert b" 202 " in answer(connect(url, head + chunks + b"0\r\n\r\n"))


@pytest.mark.parametrize(
    "sent",
    [
        UNFINISHED + b"x-long: " + b"x" * 2_000,
        UNFINISHED + b"x-one: of many\r\n" * 200,
        WEBHOOK + b"x-long: " + b"x" * 2_000 + b"\r\ncontent-length: 10\r\n\r\n",
    ],
)
def test_a_header_that_grows_too_large_is_cut_off(sent: bytes) -> None:
    refused: list[str] = []
    with serving(
        EndpointHarness().front(), refused.append, ConnectionLimits(MANY, header=1_000)
    ) as url:
        connection = connect(url, sent[:500])
        assert b" 431 " in answer(connection, sent[500:])

    assert refused == ["header-too-large"]


@pytest.mark.parametrize("begun", [UNFINISHED + b"x-long: ", CHUNKED + b"0\r\nx-trailer: "])
def test_a_header_without_end_is_cut_off(begun: bytes) -> None:
    refused: list[str] = []
    with serving(
        EndpointHarness().front(), refused.append, ConnectionLimits(MANY, header=1_000)
    ) as url:
        send_without_end(connect(url, begun))

    assert refused == ["header-too-large"]


def test_the_connection_that_waited_longest_makes_room_for_a_webhook() -> None:
    refused: list[str] = []
    limits = ConnectionLimits(Quota(in_all=3, by_address=100))
    with serving(EndpointHarness().front(), refused.append, limits) as url:
        held = [connect(url, UNFINISHED) for _ in range(3)]
        head, body = delivery(2_000)
        assert b" 202 " in answer(connect(url, head + body))
        told = answer(held[0])
        assert b" 503 " in told
        assert b"retry-after: 10\r\n" in told

        assert all(b" 200 " in answer(one, THE_REST) for one in held[1:])
    assert refused == ["too-many"]


def test_one_address_has_its_own_bound_and_the_proxy_has_none() -> None:
    with serving(
        EndpointHarness().front(), limits=ConnectionLimits(Quota(in_all=100, by_address=2))
    ) as url:
        others = [connect(url, UNFINISHED, one) for one in (OTHER_STRANGER, *[PROXY] * 5)]
        held = [connect(url, UNFINISHED) for _ in range(3)]

        assert b" 503 " in answer(held[0])
        assert all(b" 200 " in answer(one, THE_REST) for one in held[1:] + others)


def test_half_of_the_files_that_may_be_open_are_left_for_other_things() -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (256, hard))
    try:
        assert build_default_limits().connections.in_all == 128
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_the_largest_unfinished_body_makes_room_for_others() -> None:
    house = EndpointHarness(memory=Quota(in_all=300_000, by_address=300_000))
    large, small = delivery(1_000_000), delivery(200_000)
    with serving(house.front()) as url:
        first = connect(url, large[0] + large[1][:250_000])
        second = connect(url, small[0] + small[1][:100_000])
        told = answer(first)
        assert b" 503 " in told
        assert b"retry-after: 10\r\n" in told

        assert b" 202 " in answer(second, small[1][100_000:])
        assert b" 202 " in answer(connect(url, b"".join(delivery(250_000))))  # nothing is held
    assert house.counted("issue_comment", "no-memory") == 1


def test_one_address_has_its_own_memory_and_the_proxy_has_all() -> None:
    head, body = delivery(250_000)
    with serving(EndpointHarness(memory=Quota(in_all=300_000, by_address=200_000)).front()) as url:
        assert b" 503 " in answer(connect(url, head + body[:220_000]))
        held = connect(url, head + body[:220_000], PROXY)

        assert b" 202 " in answer(held, body[220_000:])


def test_a_signed_body_of_the_largest_size_is_taken() -> None:
    with serving(EndpointHarness().front()) as url:
        assert b" 202 " in answer(connect(url, b"".join(delivery(MAX_BODY_BYTES))))


@pytest.mark.parametrize("signature", ["", "sha256=", sign(b"")[:-2], "sha1=" + "0" * 40])
def test_a_malformed_signature_is_refused_before_the_body_comes(signature: str) -> None:
    head = f"POST /webhooks HTTP/1.1\r\nhost: x\r\nx-hub-signature-256: {signature}\r\n"
    with serving(EndpointHarness().front()) as url:
        assert b" 401 " in answer(connect(url, head.encode() + b"content-length: 9\r\n\r\n"))


def test_a_client_that_is_refused_early_can_still_send_all_and_read_why() -> None:
    head = b"POST /webhooks HTTP/1.1\r\nhost: x\r\ncontent-length: %d\r\n\r\n" % MAX_BODY_BYTES
    with serving(EndpointHarness(rest_timeout=DAY).front()) as url:
        assert b" 401 " in answer(connect(url, head + bytes(MAX_BODY_BYTES)))


def test_refusals_are_counted_and_logged_once_a_minute() -> None:
    now, registry = [0.0], CollectorRegistry()
    meters = RequestMetrics(registry, lambda: now[0])
    with capture_logs() as lines:
        for _ in range(3):
            meters.count_refused_connection("too-slow")
            meters.count_webhook("issues", "no-memory")
        now[0] += LOG_INTERVAL_SECONDS
        meters.count_webhook("issues", "refused")
        meters.count_webhook("issues", "committed")

    assert [line["refused"] for line in lines] == ["connection too-slow", "webhook refused"]
    assert registry.get_sample_value("ecos_connections_refused_total", {"reason": "too-slow"}) == 3


def test_wrong_signatures_are_logged_once_a_minute_with_the_setting_to_compare() -> None:
    now = [0.0]
    meters = RequestMetrics(CollectorRegistry(), lambda: now[0])
    with capture_logs() as lines:
        for _ in range(50):
            meters.count_webhook("issues", "unsigned")
            meters.count_refused_connection("too-slow")
        now[0] += LOG_INTERVAL_SECONDS
        meters.count_webhook("issues", "committed")
        meters.count_webhook("issues", "unsigned")

    told = [
        (line["wrong"], line["valid"]) for line in lines if "ECOS_WEBHOOK_SECRET" in line["event"]
    ]
    assert told == [(1, 0), (51, 1)]


def test_an_address_stands_for_one_client() -> None:
    here = ("127.0.0.1", 8000)

    assert get_client_address(("127.0.0.1", 4711), here) == ""
    assert get_client_address(("192.0.2.7", 4711), here) == "192.0.2.7"
    assert get_client_address(("2001:db8:1:2:3::4", 1), ("::1", 2)) == "2001:db8:1:2::/64"
    assert get_client_address(None, None) == ""


def test_a_malformed_request_is_counted_and_not_logged(capfd: pytest.CaptureFixture[str]) -> None:
    refused: list[str] = []
    with serving(EndpointHarness().front(), refused.append) as url:
        assert b" 400 " in answer(connect(url, b"no HTTP\r\n\r\n"))

    assert refused == ["invalid"]
    assert capfd.readouterr().err == ""
