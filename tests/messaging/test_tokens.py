"""Which grant the token of a request has."""

import pytest
from starlette.requests import Request

from bot.basics.record import replace
from bot.messaging.tokens import OPERATOR_GRANT, TokenManager, hash_token
from bot.record.clients import ApiTokenAddedOrRevoked, ApiTokenGrant
from bot.webhooks.request_body import BodyRefused
from tests.features.agents.runs.booking_harness import PROFILE, SLOT, book, build_running_state
from tests.state.harness import ISSUE

READER = ApiTokenGrant("reader")
AGENT = ApiTokenGrant("agent", agent=True)
OF_ATTEMPT = ApiTokenGrant(PROFILE, agent=True, instance=SLOT.instance, only=ISSUE)
CHANGES = (
    (1, "reads", READER),
    (2, "works", AGENT),
    (3, "revoked", ApiTokenGrant("old")),
    (4, "revoked", None),
    (5, "revoked", ApiTokenGrant("again")),
    (6, "same-name", replace(READER, everything=True)),
    (6, "applied-already", ApiTokenGrant("late")),
    (7, "successor", ApiTokenGrant("old")),
)


def authenticate(authorization, *, is_from_terminal=False):
    """Return the grant of a request with this header, or the status with which it is refused."""
    state = build_running_state(book(digest=hash_token("attempts")))
    tokens = TokenManager(None, None, None, lambda: state)
    for index, token, grant in CHANGES:
        tokens.apply_change(index, ApiTokenAddedOrRevoked(hash_token(token), grant))
    request = Request({"type": "http", "headers": [(b"authorization", authorization.encode())]})
    try:
        return tokens.authenticate(request, lambda _: is_from_terminal)
    except BodyRefused as refusal:
        return refusal.status


@pytest.mark.parametrize(
    ("authorization", "outcome"),
    [
        ("Bearer reads", READER),
        ("bearer reads.one", READER),
        ("Bearer works.one", replace(AGENT, instance="one")),
        ("Bearer works.not a name", 400),
        ("Bearer attempts.other-slot", OF_ATTEMPT),
        ("Bearer successor", ApiTokenGrant("old")),
        ("Basic reads", 401),
        *((f"Bearer {token}", 401) for token in ("", "unknown", "revoked", "same-name", "applied-already")),
    ],
)
def test_request_has_the_grant_of_its_token_unless_that_is_unknown_or_was_ever_revoked(authorization, outcome):
    assert authenticate(authorization) == outcome


@pytest.mark.parametrize(("token", "grant"), [("own", OPERATOR_GRANT), ("reads", READER), ("attempts", OF_ATTEMPT)])
def test_terminal_is_the_operator_only_without_another_token(token, grant):
    assert authenticate(f"Bearer {token}", is_from_terminal=True) == grant
