"""The server's limits on connections, headers and memory, tested over real connections.

``STRANGER`` is a client address that is not the proxy's.
"""

import resource
import socket
from contextlib import suppress
from functools import partial

import pytest
import uvicorn
from prometheus_client import CollectorRegistry
from structlog.testing import capture_logs

from bot.api.connection import ConnectionLimits, build_default_limits
from bot.basics.vocabulary import DAY
from bot.webhooks.client_limits import ClientQuota, get_client_address
from bot.webhooks.endpoint import MAX_BODY_BYTES
from bot.webhooks.metrics import LOG_INTERVAL_SECONDS, RequestMetrics
from tests.api.harness import (
    CHUNKED,
    MANY,
    OTHER_STRANGER,
    PROXY,
    THE_REST,
    UNFINISHED,
    WEBHOOK,
    build_raw_webhook,
    connect_and_send,
    read_until_closed,
)
from tests.webhooks.deliveries import sign
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app


def send_without_end(connection: socket.socket) -> None:
    """Keep sending bytes until the server closes the connection."""
    with connection, suppress(ConnectionError):
        while True:
            connection.sendall(b"x" * 500)


def test_idle_keep_alive_connection_is_closed_without_error_response(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("uvicorn.Config", partial(uvicorn.Config, timeout_keep_alive=0))
    refused: list[str] = []
    with serve_app(EndpointHarness().build_router(), refused.append) as url:
        told = read_until_closed(connect_and_send(url, (UNFINISHED + b"\r\n") * 2))

    assert (told.count(b"HTTP/1.1 "), told.count(b"HTTP/1.1 200 "), refused) == (2, 2, [])


def test_webhook_body_in_many_chunks_is_reassembled() -> None:
    head, body = build_raw_webhook(3_000)
    head = head.replace(b"content-length: 3000", b"transfer-encoding: chunked")
    chunks = b"".join(b"a\r\n%s\r\n" % body[at : at + 10] for at in range(0, len(body), 10))
    with serve_app(EndpointHarness().build_router()) as url:
        assert b" 202 " in read_until_closed(connect_and_send(url, head + chunks + b"0\r\n\r\n"))


@pytest.mark.parametrize(
    "sent",
    [
        UNFINISHED + b"x-long: " + b"x" * 2_000,
        UNFINISHED + b"x-one: of many\r\n" * 200,
        WEBHOOK + b"x-long: " + b"x" * 2_000 + b"\r\ncontent-length: 10\r\n\r\n",
    ],
)
def test_oversized_header_gets_431(sent: bytes) -> None:
    refused: list[str] = []
    with serve_app(EndpointHarness().build_router(), refused.append, ConnectionLimits(MANY, header=1_000)) as url:
        connection = connect_and_send(url, sent[:500])
        assert b" 431 " in read_until_closed(connection, sent[500:])

    assert refused == ["header-too-large"]


@pytest.mark.parametrize("begun", [UNFINISHED + b"x-long: ", CHUNKED + b"0\r\nx-trailer: "])
def test_endless_header_or_trailer_closes_the_connection(begun: bytes) -> None:
    refused: list[str] = []
    with serve_app(EndpointHarness().build_router(), refused.append, ConnectionLimits(MANY, header=1_000)) as url:
        send_without_end(connect_and_send(url, begun))

    assert refused == ["header-too-large"]


def test_oldest_waiting_connection_is_evicted_for_webhook_at_connection_limit() -> None:
    refused: list[str] = []
    limits = ConnectionLimits(ClientQuota(in_all=3, by_address=100))
    with serve_app(EndpointHarness().build_router(), refused.append, limits) as url:
        held = [connect_and_send(url, UNFINISHED) for _ in range(3)]
        head, body = build_raw_webhook(2_000)
        assert b" 202 " in read_until_closed(connect_and_send(url, head + body))
        told = read_until_closed(held[0])
        assert b" 503 " in told
        assert b"retry-after: 10\r\n" in told

        assert all(b" 200 " in read_until_closed(connection, THE_REST) for connection in held[1:])
    assert refused == ["too-many"]


def test_connection_limit_per_address_does_not_apply_to_the_proxy() -> None:
    with serve_app(
        EndpointHarness().build_router(), limits=ConnectionLimits(ClientQuota(in_all=100, by_address=2))
    ) as url:
        others = [connect_and_send(url, UNFINISHED, source) for source in (OTHER_STRANGER, *[PROXY] * 5)]
        held = [connect_and_send(url, UNFINISHED) for _ in range(3)]

        assert b" 503 " in read_until_closed(held[0])
        assert all(b" 200 " in read_until_closed(connection, THE_REST) for connection in held[1:] + others)


def test_connection_limit_is_half_of_the_open_file_limit() -> None:
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (256, hard))
    try:
        assert build_default_limits().connections.in_all == 128
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_largest_unfinished_request_body_is_evicted_at_memory_limit() -> None:
    house = EndpointHarness(memory=ClientQuota(in_all=300_000, by_address=300_000))
    large, small = build_raw_webhook(1_000_000), build_raw_webhook(200_000)
    with serve_app(house.build_router()) as url:
        first = connect_and_send(url, large[0] + large[1][:250_000])
        second = connect_and_send(url, small[0] + small[1][:100_000])
        told = read_until_closed(first)
        assert b" 503 " in told
        assert b"retry-after: 10\r\n" in told

        assert b" 202 " in read_until_closed(second, small[1][100_000:])
        # Nothing is held.
        assert b" 202 " in read_until_closed(connect_and_send(url, b"".join(build_raw_webhook(250_000))))
    assert house.read_webhook_counter("issue_comment", "no-memory") == 1


def test_memory_limit_per_address_does_not_apply_to_the_proxy() -> None:
    head, body = build_raw_webhook(250_000)
    with serve_app(EndpointHarness(memory=ClientQuota(in_all=300_000, by_address=200_000)).build_router()) as url:
        assert b" 503 " in read_until_closed(connect_and_send(url, head + body[:220_000]))
        held = connect_and_send(url, head + body[:220_000], PROXY)

        assert b" 202 " in read_until_closed(held, body[220_000:])


@pytest.mark.slow
def test_signed_webhook_of_maximum_size_is_accepted() -> None:
    with serve_app(EndpointHarness().build_router()) as url:
        assert b" 202 " in read_until_closed(connect_and_send(url, b"".join(build_raw_webhook(MAX_BODY_BYTES))))


@pytest.mark.parametrize("signature", ["", "sha256=", sign(b"")[:-2], "sha1=" + "0" * 40])
def test_a_malformed_signature_is_refused_before_the_body_comes(signature: str) -> None:
    head = f"POST /webhooks HTTP/1.1\r\nhost: x\r\nx-hub-signature-256: {signature}\r\n"
    with serve_app(EndpointHarness().build_router()) as url:
        assert b" 401 " in read_until_closed(connect_and_send(url, head.encode() + b"content-length: 9\r\n\r\n"))


@pytest.mark.slow
def test_client_rejected_early_can_finish_sending_and_read_the_401() -> None:
    head = b"POST /webhooks HTTP/1.1\r\nhost: x\r\ncontent-length: %d\r\n\r\n" % MAX_BODY_BYTES
    with serve_app(EndpointHarness(rest_timeout=DAY).build_router()) as url:
        assert b" 401 " in read_until_closed(connect_and_send(url, head + bytes(MAX_BODY_BYTES)))


def test_refused_requests_are_all_counted_but_logged_once_a_minute() -> None:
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


def test_wrong_signatures_are_logged_once_a_minute_naming_the_secret_setting() -> None:
    now = [0.0]
    meters = RequestMetrics(CollectorRegistry(), lambda: now[0])
    with capture_logs() as lines:
        for _ in range(50):
            meters.count_webhook("issues", "unsigned")
            meters.count_refused_connection("too-slow")
        now[0] += LOG_INTERVAL_SECONDS
        meters.count_webhook("issues", "committed")
        meters.count_webhook("issues", "unsigned")

    told = [(line["wrong"], line["valid"]) for line in lines if "ECOS_WEBHOOK_SECRET" in line["event"]]
    assert told == [(1, 0), (51, 1)]


def test_client_key_is_ipv4_address_or_ipv6_prefix_and_empty_for_local_proxy() -> None:
    here = ("127.0.0.1", 8000)

    assert get_client_address(("127.0.0.1", 4711), here) == ""
    assert get_client_address(("192.0.2.7", 4711), here) == "192.0.2.7"
    assert get_client_address(("2001:db8:1:2:3::4", 1), ("::1", 2)) == "2001:db8:1:2::/64"
    assert get_client_address(None, None) == ""


def test_a_malformed_request_is_counted_and_not_logged(capfd: pytest.CaptureFixture[str]) -> None:
    refused: list[str] = []
    with serve_app(EndpointHarness().build_router(), refused.append) as url:
        assert b" 400 " in read_until_closed(connect_and_send(url, b"no HTTP\r\n\r\n"))

    assert refused == ["invalid"]
    assert capfd.readouterr().err == ""
