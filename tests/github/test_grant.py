"""Compares the permissions and events that an installation grants with those that ecos needs."""

from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import InstallationId
from bot.github.app_permissions import EVENTS, PERMISSIONS, build_installation_grant_call, read_missing_grants
from bot.github.port import GitHubAnswer, NoAnswer
from bot.record.observed import MissingAppPermissions


def told(permissions: Any, events: Any) -> GitHubAnswer:
    return GitHubAnswer(200, body={"id": 5, "permissions": permissions, "events": events})


def test_installation_permissions_are_requested_with_app_authentication() -> None:
    call = build_installation_grant_call(InstallationId(5))

    assert (call.installation, call.method, call.path) == (None, "GET", "/app/installations/5")


@pytest.mark.parametrize(
    ("permissions", "events", "lacks"),
    [
        (PERMISSIONS, EVENTS, MissingAppPermissions()),
        (dict(PERMISSIONS, metadata="write", checks="write"), (*EVENTS, "push"), MissingAppPermissions()),
        (dict(PERMISSIONS, issues="read"), EVENTS, MissingAppPermissions(("issues: write",))),
        ({}, None, MissingAppPermissions(tuple(f"{name}: {PERMISSIONS[name]}" for name in PERMISSIONS), EVENTS)),
        (PERMISSIONS, EVENTS[1:], MissingAppPermissions((), EVENTS[:1])),
    ],
)
def test_missing_permissions_and_events_of_an_installation_are_listed(
    permissions: Any, events: Any, lacks: MissingAppPermissions
) -> None:
    assert read_missing_grants(told(permissions, events)) == lacks


@pytest.mark.parametrize(
    "outcome",
    [GitHubAnswer(404), GitHubAnswer(502), NoAnswer("time-out", sent=True), GitHubAnswer(200, body=[]), told([], [])],
)
def test_failed_or_malformed_installation_response_raises_outage(outcome: Any) -> None:
    with pytest.raises(Outage):
        read_missing_grants(outcome)
