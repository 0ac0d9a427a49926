"""The endpoints ``/livez``, ``/readyz`` and ``/metrics``."""

from collections.abc import Iterator

import httpx2
import pytest
from prometheus_client import CollectorRegistry

from bot.api.health import Check
from bot.webhooks.metrics import RequestMetrics
from tests.webhooks.deliveries import build_comment_created_body, build_signed_headers
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app


@pytest.fixture
def house() -> EndpointHarness:
    return EndpointHarness()


@pytest.fixture
def client(house: EndpointHarness) -> Iterator[httpx2.Client]:
    with serve_app(house.build_router()) as url, httpx2.Client(base_url=url) as client:
        yield client


def test_livez_returns_200_even_when_a_readiness_check_fails(client: httpx2.Client, house: EndpointHarness) -> None:
    house.checks["disk"] = lambda: Check(False, "full")

    assert client.get("/livez").status_code == 200


def test_readyz_returns_200_when_all_checks_pass(client: httpx2.Client, house: EndpointHarness) -> None:
    house.checks["disk"] = lambda: Check(True, "12 GB free")
    answer = client.get("/readyz")

    assert answer.status_code == 200
    assert answer.json() == {"ready": True, "checks": {"disk": {"ok": True, "detail": "12 GB free"}}}


def test_readyz_returns_503_and_names_the_failing_check(client: httpx2.Client, house: EndpointHarness) -> None:
    house.checks["disk"] = lambda: Check(True, "12 GB free")
    house.checks["leader"] = lambda: Check(False, "no quorum")
    answer = client.get("/readyz")

    assert answer.status_code == 503
    assert answer.json()["checks"]["leader"] == {"ok": False, "detail": "no quorum"}


def test_metrics_count_deliveries_by_event_and_outcome(client: httpx2.Client) -> None:
    body = build_comment_created_body()
    client.post("/webhooks", content=body, headers=build_signed_headers(body))
    answer = client.get("/metrics")

    assert answer.headers["content-type"].startswith("text/plain")
    assert 'ecos_webhooks_total{event="issue_comment",outcome="committed"} 1.0' in answer.text


def test_unsigned_webhook_cannot_create_metric_label(client: httpx2.Client) -> None:
    client.post("/webhooks", content=b"{}", headers={"x-github-event": "issue-29"})

    assert "29" not in client.get("/metrics").text.split("ecos_webhooks_total")[1].split("\n")[0]


def test_unknown_paths_return_404(client: httpx2.Client) -> None:
    assert client.get("/webhooks/29").status_code == 404
    assert client.get("/").status_code == 404


def test_missing_webhooks_gauge_reports_current_value() -> None:
    registry, missing = CollectorRegistry(), [3]
    RequestMetrics(registry).track_missing_deliveries(lambda: missing[0])
    assert registry.get_sample_value("ecos_webhooks_missing") == 3

    missing[0] = 0
    assert registry.get_sample_value("ecos_webhooks_missing") == 0
