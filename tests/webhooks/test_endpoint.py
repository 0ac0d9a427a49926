"""Tests of the HTTP endpoint for webhooks: signatures, limits, status codes and what is committed to the log."""

import asyncio
import json
import socket
from collections.abc import Iterator
from typing import Any

import httpx2
import pytest
from structlog.testing import capture_logs

from bot.basics.errors import BrokenInvariant, Outage
from bot.basics.vocabulary import Duration, Index, Instant, Term
from bot.record import codec
from bot.record.entry import Entry, Proposal
from bot.record.inbound import CommentWritten
from bot.record.payload import Received
from tests.webhooks.deliveries import (
    GUID,
    INSTALLATION,
    ISSUE,
    LISTED_REPOSITORY,
    OLD_SECRET,
    SECRET,
    build_comment_created_body,
    build_payload,
    build_signed_headers,
    sign,
)
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app

BODY = build_comment_created_body()
HEAD = b"POST /webhooks HTTP/1.1\r\nhost: x\r\nx-hub-signature-256: " + sign(b"").encode() + b"\r\n"


@pytest.fixture
def house() -> EndpointHarness:
    return EndpointHarness()


@pytest.fixture
def client(house: EndpointHarness) -> Iterator[httpx2.Client]:
    with serve_app(house.build_router()) as url, httpx2.Client(base_url=url) as client:
        yield client


def deliver(client: httpx2.Client, body: bytes = BODY, **changed: Any) -> httpx2.Response:
    named = {name.replace("_", "-"): value for name, value in changed.items()}
    return client.post("/webhooks", content=body, headers=build_signed_headers(body) | named)


def test_signed_delivery_is_committed_with_app_id_and_guid_as_key(
    client: httpx2.Client, house: EndpointHarness
) -> None:
    answer = deliver(client)

    assert answer.status_code == 202
    (proposal,) = house.committed
    assert (proposal.kind, proposal.key) == ("received", f"42:{GUID}")
    entry = Entry(Index(1), Term(1), "received", proposal.key, proposal.payload, Instant(0))
    received = codec.decode(entry)
    assert isinstance(received, Received)
    assert isinstance(received.inbound, CommentWritten)
    assert received.inbound.comment.body == proposal.texts[-1].id
    assert proposal.texts[-1].content == "/ecos help"


def test_log_entry_of_webhook_contains_no_user_text(client: httpx2.Client, house: EndpointHarness) -> None:
    deliver(client)

    assert b"ecos help" not in house.committed[0].payload
    assert b"Depends-On" not in house.committed[0].payload


def test_webhook_response_is_sent_only_after_log_commit(house: EndpointHarness) -> None:
    sent: list[Any] = []

    async def send(message: Any) -> None:
        sent.append(message)

    async def receive() -> Any:
        return {"type": "http.request", "body": BODY, "more_body": False}

    async def propose(proposal: Proposal) -> None:
        await asyncio.sleep(0)
        assert sent == []
        house.committed.append(proposal)

    raw = [(name.encode(), value.encode()) for name, value in build_signed_headers(BODY).items()]
    scope = {"type": "http", "method": "POST", "headers": raw}
    asyncio.run(house.endpoint(propose)(scope, receive, send))

    assert [len(house.committed), sent[0]["status"]] == [1, 202]


def test_delivery_signed_with_previous_secret_is_accepted_during_rotation(client: httpx2.Client) -> None:
    assert deliver(client, x_hub_signature_256=sign(BODY, OLD_SECRET)).status_code == 202


@pytest.mark.parametrize("signature", ["", "sha256=", "sha256=" + "0" * 64, sign(BODY + b" ")])
def test_wrong_signature_returns_401(client: httpx2.Client, house: EndpointHarness, signature: str) -> None:
    assert deliver(client, x_hub_signature_256=signature).status_code == 401
    assert house.committed == []


def test_missing_signature_returns_401(client: httpx2.Client) -> None:
    assert client.post("/webhooks", content=BODY).status_code == 401


@pytest.mark.parametrize(
    "odd",
    [
        {"x_github_delivery": ""},
        {"x_github_delivery": "a" * 101},
        {"x_github_delivery": "a/b"},
        {"x_github_event": ""},
        {"x_github_event": "<script>"},
    ],
)
def test_invalid_delivery_id_or_event_header_returns_400(
    client: httpx2.Client, house: EndpointHarness, odd: dict[str, Any]
) -> None:
    assert deliver(client, **odd).status_code == 400
    assert house.committed == []


@pytest.mark.parametrize("body", [b"", b"{", b'{"action":"created"}', b"\xff"])
def test_signed_but_malformed_body_returns_400(client: httpx2.Client, house: EndpointHarness, body: bytes) -> None:
    assert deliver(client, body).status_code == 400
    assert house.read_webhook_counter("issue_comment", "malformed") == 1


def test_unhandled_event_type_returns_204(client: httpx2.Client, house: EndpointHarness) -> None:
    assert deliver(client, b'{"zen":"Speak like a human."}', x_github_event="ping").status_code == 204
    assert house.committed == []
    assert house.read_webhook_counter("other", "ignored") == 1


def test_delivery_for_owner_not_in_policy_returns_204(client: httpx2.Client, house: EndpointHarness) -> None:
    house.listed = False

    assert deliver(client).status_code == 204
    assert house.committed == []
    assert house.read_webhook_counter("issue_comment", "not-listed") == 1


def test_log_outage_returns_503_with_retry_after(client: httpx2.Client, house: EndpointHarness) -> None:
    house.fail = Outage("no quorum")
    answer = deliver(client)

    assert (answer.status_code, answer.headers["retry-after"]) == (503, "10")
    assert house.read_webhook_counter("issue_comment", "unavailable") == 1


def test_log_commit_timeout_returns_503() -> None:
    house = EndpointHarness(hang=True, commit_timeout=Duration(1))
    with serve_app(house.build_router()) as url, httpx2.Client(base_url=url) as client:
        assert deliver(client).status_code == 503


def test_request_cancellation_propagates_and_is_not_treated_as_commit_timeout() -> None:
    async def ended() -> None:
        request = asyncio.create_task(in_process(EndpointHarness(hang=True), BODY))
        await asyncio.sleep(0)
        request.cancel()
        await request

    with pytest.raises(asyncio.CancelledError):
        asyncio.run(ended())


def test_broken_invariant_error_propagates_from_webhook_endpoint(house: EndpointHarness) -> None:
    house.fail = BrokenInvariant("the chain is broken")

    with pytest.raises(BrokenInvariant):
        asyncio.run(in_process(house, BODY))


def test_get_request_to_webhook_endpoint_returns_405(client: httpx2.Client) -> None:
    answer = client.get("/webhooks")

    assert (answer.status_code, answer.headers["allow"]) == (405, "POST")


def test_oversized_content_length_returns_413_without_reading_body(house: EndpointHarness) -> None:
    head = HEAD + b"content-length: 25000001\r\n\r\n"

    assert b" 413 " in exchange(house, head)


def test_chunked_body_over_size_limit_returns_413() -> None:
    house = EndpointHarness(body_limit=1_000)
    head = HEAD + b"transfer-encoding: chunked\r\n\r\n"

    assert b" 413 " in exchange(house, head + b"3e9\r\n" + b"x" * 1_001 + b"\r\n")


def test_slow_request_body_returns_408() -> None:
    house = EndpointHarness(body_timeout=Duration(20))
    head = HEAD + b"content-length: 100\r\n\r\n"

    assert b" 408 " in exchange(house, head + b"x")


@pytest.mark.parametrize("length", [b"-1", b"1e3", b"", b"9" * 5_000])
def test_invalid_content_length_is_rejected(house: EndpointHarness, length: bytes) -> None:
    answers = asyncio.run(in_process(house, BODY, (b"content-length", length)))

    assert answers[0]["status"] in {400, 413}


def test_disconnected_client_gets_no_response(house: EndpointHarness) -> None:
    async def hang_up() -> list[Any]:
        sent: list[Any] = []

        async def receive() -> Any:
            return {"type": "http.disconnect"}

        async def send(message: Any) -> None:
            sent.append(message)

        signed = [(b"x-hub-signature-256", sign(b"").encode())]
        await house.endpoint()({"type": "http", "method": "POST", "headers": signed}, receive, send)
        return sent

    assert asyncio.run(hang_up()) == []


def test_delivery_too_large_for_log_entry_returns_413_and_is_logged(house: EndpointHarness) -> None:
    listed = [LISTED_REPOSITORY | {"id": n, "full_name": f"Stephane/{'x' * 90}{n}"} for n in range(1, 4_000)]
    document = {"action": "created", "installation": INSTALLATION, "repositories": listed}
    body = json.dumps(document).encode()
    with capture_logs() as lines:
        answers = asyncio.run(in_process(house, body, event="installation"))

    assert (answers[0]["status"], house.committed) == (413, [])
    assert [line["event"] for line in lines] == ["delivery exceeds an entry"]


def test_responses_logs_and_metrics_never_echo_secrets_or_untrusted_input(
    client: httpx2.Client, house: EndpointHarness
) -> None:
    stranger = "SENT-BY-A-STRANGER"
    body = json.dumps(build_payload("opened", issue=ISSUE | {"number": stranger})).encode()
    with capture_logs() as lines:
        answers = [
            deliver(client, body, x_github_event="issues"),
            deliver(client, x_github_event=stranger),
            deliver(client, x_github_delivery=stranger + "/"),
            deliver(client, x_hub_signature_256=stranger),
            deliver(client, stranger.encode()),
        ]
        house.fail = Outage(SECRET.decode())
        answers.append(deliver(client))
    metrics = client.get("/metrics").text
    shown = "".join([*(a.text + repr(a.headers) for a in answers), repr(lines), metrics])

    assert [a.status_code for a in answers] == [400, 400, 400, 401, 400, 503]
    assert len(lines) == 4
    for hidden in (stranger, SECRET.decode(), OLD_SECRET.decode(), sign(BODY)):
        assert hidden not in shown


def test_webhook_endpoint_repr_hides_secrets() -> None:
    assert SECRET.decode() not in repr(EndpointHarness().endpoint())


async def in_process(
    house: EndpointHarness, body: bytes, extra: tuple[bytes, bytes] | None = None, event: str = "issue_comment"
) -> list[Any]:
    """What the endpoint sends for one signed delivery, without a server in between."""
    sent: list[Any] = []

    async def receive() -> Any:
        return {"type": "http.request", "body": body, "more_body": False}

    async def send(message: Any) -> None:
        sent.append(message)

    raw = [(name.encode(), value.encode()) for name, value in build_signed_headers(body, event).items()]
    scope = {"type": "http", "method": "POST", "headers": raw + ([extra] if extra else [])}
    await house.endpoint()(scope, receive, send)
    return sent


def exchange(house: EndpointHarness, request: bytes) -> bytes:
    """The raw answer to a raw request, until the server hangs up."""
    with serve_app(house.build_router()) as url:
        address = httpx2.URL(url)
        with socket.create_connection((address.host, address.port or 0)) as connection:
            connection.sendall(request)
            with connection.makefile("rb") as answer:
                return answer.read()
