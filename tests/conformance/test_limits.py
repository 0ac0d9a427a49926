"""Tests that the pacer and the sandbox count the requests for which GitHub documents a secondary rate limit."""

import re
from pathlib import Path

import pytest

from bot.github.pacer import creates_content
from bot.github.port import Call
from bot.lab.sandbox.routes import ROUTES, Route
from tests.conformance.github_schema import GitHubSchema

pytestmark = pytest.mark.slow

WRITES = [route for route in ROUTES if route.method != "GET" and route.path != "/graphql"]


@pytest.fixture
def github(conformance_data: Path) -> GitHubSchema:
    return GitHubSchema.load(str(conformance_data.parent))


def call(route: Route) -> Call:
    return Call(None, route.method, re.sub(r"{[^}]+}", "1", route.path))


@pytest.mark.parametrize("route", WRITES, ids=lambda route: f"{route.method} {route.path}")
def test_endpoints_with_a_documented_secondary_rate_limit_count_as_content_creation(
    github: GitHubSchema, route: Route
) -> None:
    said = call(route)
    warned = github.has_secondary_rate_limit(said.method, said.path)

    assert route.creates == warned
    # edits of texts count for the pacer alone: GitHub does not say that they do not
    edits = said.method == "PATCH" and "/issues/" in said.path
    assert creates_content(said) == (warned or edits)
