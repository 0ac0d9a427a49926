"""The endpoint ``/operator``, through which the CLI sends commands to the local bot."""

import asyncio
from collections.abc import Iterator
from typing import Any

import httpx2
import pytest
from starlette.requests import Request
from structlog.testing import capture_logs

from bot.api.operator import MAX_OPERATOR_REQUEST_BYTES, OperatorEndpoint
from bot.basics.errors import Misconfigured, Outage, UserMistake
from tests.webhooks.endpoints import TOKEN, EndpointHarness
from tests.webhooks.serving import serve_app

BEARER = {"authorization": f"Bearer {TOKEN}"}
ACT = {"line": "/ecos status WAZAA#29"}


@pytest.fixture
def house() -> EndpointHarness:
    return EndpointHarness()


@pytest.fixture
def client(house: EndpointHarness) -> Iterator[httpx2.Client]:
    with serve_app(house.build_router()) as url, httpx2.Client(base_url=url, headers=BEARER) as client:
        yield client


def test_operator_command_is_passed_on_and_answered_with_202(client: httpx2.Client, house: EndpointHarness) -> None:
    answer = client.post("/operator", json=ACT)

    assert (answer.status_code, answer.json()) == (202, {"cause": "operator:1"})
    assert house.spoken == [ACT]


def test_operator_endpoint_returns_422_with_message_on_user_mistake(
    client: httpx2.Client, house: EndpointHarness
) -> None:
    house.fail = UserMistake("there is no such cause")
    answer = client.post("/operator", json=ACT)

    assert (answer.status_code, answer.json()) == (422, {"error": "there is no such cause"})


def test_operator_endpoint_returns_503_on_outage(client: httpx2.Client, house: EndpointHarness) -> None:
    house.fail = Outage("no quorum")

    assert client.post("/operator", json=ACT).status_code == 503


@pytest.mark.parametrize("authorization", ["", TOKEN, f"Basic {TOKEN}", f"Bearer {TOKEN}x", "Bearer", "Bearer é"])
def test_operator_endpoint_rejects_wrong_token_with_401(
    client: httpx2.Client, house: EndpointHarness, authorization: str
) -> None:
    answer = client.post("/operator", json=ACT, headers={b"authorization": authorization.encode("latin-1")})

    assert (answer.status_code, house.spoken) == (401, [])


@pytest.mark.parametrize(
    "header",
    [
        {"host": "rebound.example"},
        {"host": "127.0.0.1.example:80"},
        {"host": "localhost:80:80"},
        {"host": ""},
        {"origin": "http://localhost:8000"},
        {"origin": "null"},
        {"x-forwarded-for": "127.0.0.1"},
        {"x-forwarded-host": "localhost"},
        {"forwarded": "for=127.0.0.1"},
        {"via": "1.1 proxy"},
    ],
)
def test_operator_endpoint_rejects_browser_and_proxy_requests_with_403(
    client: httpx2.Client, house: EndpointHarness, header: dict[str, str]
) -> None:
    answer = client.post("/operator", json=ACT, headers=header)

    assert (answer.status_code, house.spoken) == (403, [])


@pytest.mark.parametrize("host", ["localhost", "LOCALHOST:8000", "127.0.0.1:8000", "[::1]:8000", "[::1]"])
def test_operator_endpoint_accepts_each_spelling_of_localhost_as_host_header(client: httpx2.Client, host: str) -> None:
    assert client.post("/operator", json=ACT, headers={"host": host}).status_code == 202


@pytest.mark.parametrize(
    ("peer", "status"),
    [
        ("127.0.0.1", 202),
        ("127.9.9.9", 202),
        ("::1", 202),
        ("::ffff:127.0.0.1", 202),
        ("10.0.0.1", 403),
        ("::ffff:10.0.0.1", 403),
        ("2001:db8::1", 403),
        ("a unix socket", 403),
    ],
)
def test_operator_endpoint_accepts_only_loopback_peers(house: EndpointHarness, peer: str, status: int) -> None:
    async def post() -> httpx2.Response:
        wire = httpx2.ASGITransport(house.build_router(), client=(peer, 50_000))
        async with httpx2.AsyncClient(transport=wire, headers=BEARER) as machine:
            return await machine.post("http://localhost/operator", json=ACT)

    assert asyncio.run(post()).status_code == status


@pytest.mark.parametrize(
    ("body", "status"),
    [
        (b"", 400),
        (b"{", 400),
        (b"[]", 400),
        (b'"line"', 400),
        (b"\xff", 400),
        (b"[" * 50_000, 400),
        (b"x" * (MAX_OPERATOR_REQUEST_BYTES + 1), 413),
    ],
)
def test_operator_endpoint_rejects_malformed_or_oversized_body(
    client: httpx2.Client, house: EndpointHarness, body: bytes, status: int
) -> None:
    answer = client.post("/operator", content=body)

    assert (answer.status_code, house.spoken) == (status, [])


def test_operator_token_never_appears_in_responses_logs_or_repr(client: httpx2.Client, house: EndpointHarness) -> None:
    with capture_logs() as lines:
        answers = [
            client.post("/operator", json=ACT),
            client.post("/operator", content=b"{"),
            client.post("/operator", json=ACT, headers={"authorization": TOKEN}),
        ]
    shown = [*(a.text + repr(a.headers) for a in answers), repr(lines)]

    assert TOKEN not in "".join(shown) + repr(OperatorEndpoint(TOKEN, house.speak))


def test_empty_operator_token_raises_misconfigured(house: EndpointHarness) -> None:
    with pytest.raises(Misconfigured):
        OperatorEndpoint("", house.speak)


def test_operator_endpoint_answers_client_disconnect_with_400_without_raising(house: EndpointHarness) -> None:
    async def receive() -> Any:
        return {"type": "http.disconnect"}

    headers = [(b"host", b"localhost"), (b"authorization", BEARER["authorization"].encode())]
    scope = {"type": "http", "method": "POST", "headers": headers, "client": ("127.0.0.1", 5)}
    answer = asyncio.run(OperatorEndpoint(TOKEN, house.speak).handle_request(Request(scope, receive)))

    assert (answer.status_code, house.spoken) == (400, [])


@pytest.mark.parametrize(
    ("peer", "token", "is_terminal"),
    [("127.0.0.1", TOKEN, True), ("127.0.0.1", "other", False), ("192.0.2.1", TOKEN, False)],
)
def test_request_is_the_terminals_only_from_this_machine_and_with_its_token(
    peer: str, token: str, is_terminal: bool
) -> None:
    headers = [(b"host", b"localhost"), (b"authorization", f"Bearer {token}".encode())]
    request = Request({"type": "http", "client": (peer, 1), "headers": headers})
    assert OperatorEndpoint(TOKEN, pytest.fail).is_from_terminal(request) is is_terminal
