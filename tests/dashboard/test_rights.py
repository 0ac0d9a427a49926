"""What a visitor of the dashboard sees, and which role each form needs."""

from contextlib import suppress
from types import SimpleNamespace

import pytest
from starlette.requests import Request as Http

from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard.actions import FORM_HANDLERS
from bot.dashboard.cookies import SignedCookies, SignInSession
from bot.dashboard.page import BotParts, Forbidden, NotFound, Request
from bot.dashboard.runs.access import may_read_transcript
from bot.dashboard.runs.usage import may_see_cost
from bot.dashboard.viewers import ViewerFactory
from bot.errors import UserMistake
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.state.feature_tables.deliveries import RUNNER_DELIVERIES, Delivery
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.vocabulary import HOUR
from tests.api.caller_harness import AccessHarness, build_agent_rows
from tests.features.runs.booking_harness import build_attempt, build_run_row
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    BOB,
    DOCS,
    ISSUE,
    NOW,
    PULL,
    WEB,
    WEB_NAME,
    build_state,
    put_out_of_reach,
)

pytestmark = pytest.mark.anyio
ALL = {API, WEB, DOCS}


class Submitted(Exception):
    """A form has passed its checks, and goes to the log."""


def submit(*_):
    raise Submitted


async def build_viewer(user, roles, state=None, *, is_github_down=False, **settings):
    """Return the viewer who has ``roles`` by repository, and the parts of a bot that has only a state."""
    harness = AccessHarness(state or build_state(), {(user, repo): role for repo, role in roles.items()})
    harness.is_github_down = is_github_down
    replica = SimpleNamespace(state=harness.state)
    calls = SimpleNamespace(replica=replica, ports=harness.ports, submit_and_await_decision=submit, build_text=submit)
    parts = BotParts(calls, None, None, "https://github.test")
    viewer, _ = await ViewerFactory(DashboardSettings(0, **settings), parts).build_viewer(user)
    return viewer, parts


@pytest.mark.parametrize(
    ("user", "settings", "sees", "sees_figures", "operates"),
    [
        (None, {"open": AnonymousAccess.PUBLIC}, {DOCS}, False, False),
        (None, {"open": AnonymousAccess.EVERYTHING}, ALL, True, False),
        (ANNA, {"operators": ("bob",)}, {API, DOCS}, False, False),
        (ANNA, {"operators": ("anna",)}, {API, DOCS}, True, True),
        (ANNA, {"is_github_down": True}, {DOCS}, False, False),
        (DASHBOARD_OPERATOR, {}, ALL, True, True),
    ],
)
async def test_visitor_sees_only_what_github_lets_them_read(user, settings, sees, sees_figures, operates):
    viewer, _ = await build_viewer(user, {API: "read"}, **settings)

    assert viewer.sees == {item.repo for item in viewer.audience.state.items} == sees
    assert (viewer.operator, viewer.operates) == (sees_figures, operates)
    assert await may_see_cost(viewer, ISSUE) is sees_figures


@pytest.mark.parametrize(
    ("roles", "sources", "policy", "may_read"),
    [
        ({API: "write"}, (DOCS,), {}, True),
        ({API: "triage"}, (), {}, False),
        ({API: "write"}, (WEB,), {}, False),
        ({API: "write", WEB: "read"}, (WEB,), {}, True),
        # Nothing says what the attempts were given, so all that they could have got counts.
        ({API: "write"}, (), {"trust": ((API_NAME, WEB_NAME),), "share_code": ((API_NAME, WEB_NAME),)}, False),
    ],
)
async def test_transcript_needs_write_rights_and_all_code_that_the_run_was_given(roles, sources, policy, may_read):
    state = build_state((RUNNER_DELIVERIES, ISSUE, (Delivery(PULL, "head", sources=sources),)), **policy)
    assert await may_read_transcript(*await build_viewer(ANNA, roles, state), ISSUE) is may_read


async def is_refused(action, user, roles, state=None, **settings):
    viewer, parts = await build_viewer(user, roles, state, **settings)
    form = {"item": "acme/api/1", "review": "acme/api/1", "profile": "coder"}
    with suppress(Submitted, UserMistake):
        try:
            await FORM_HANDLERS[f"/actions/{action}"](viewer, Request(parts, {}, {}, form))
        except (Forbidden, NotFound):
            return True
    return False


@pytest.mark.parametrize("action", ["stop", "release", "answer", "confirm", "track", "split", "changes", "close-plan"])
@pytest.mark.parametrize("role", ["read", "triage"])
async def test_form_about_an_issue_needs_triage_rights(action, role):
    assert await is_refused(action, ANNA, {API: role}) is (role == "read")


@pytest.mark.parametrize(
    ("action", "role"), [("approve", "triage"), ("reject", "triage"), ("drop", "triage"), ("adopt", "write")]
)
async def test_form_that_needs_more_than_triage_rights_is_refused_just_below_its_role(action, role):
    assert await is_refused(action, ANNA, {API: role}, operators=("anna",))


@pytest.mark.parametrize(("role", "operators"), [("admin", ()), ("read", ("anna",))])
async def test_only_an_operator_with_triage_rights_starts_agents(role, operators):
    assert await is_refused("run", ANNA, {API: role}, operators=operators)


@pytest.mark.parametrize(
    ("user", "roles", "operators", "allowed"),
    [
        (BOB, {API: "read", WEB: "read"}, (), {"pause", "resume"}),
        (ANNA, {API: "read", WEB: "read"}, ("anna",), {"pause", "resume"}),
        (ANNA, {API: "write", WEB: "write"}, (), {"pause"}),
        (ANNA, {API: "write", WEB: "triage"}, (), set()),
        (ANNA, {API: "admin"}, ("anna",), set()),
    ],
)
async def test_writer_pauses_a_profile_and_only_its_user_or_an_operator_resumes_it(user, roles, operators, allowed):
    state = build_state(*build_agent_rows(API_NAME, WEB_NAME, user=BOB))
    for action in ("pause", "resume"):
        assert await is_refused(action, user, roles, state, operators=operators) is (action not in allowed)


@pytest.mark.parametrize(
    ("key", "kind", "elapsed", "revoked", "is_valid"),
    [
        (b"key", "user", 12 * HOUR - 1, (), True),
        (b"key", "user", 12 * HOUR, (), False),
        (b"other", "user", 0, (), False),
        (b"key", "sign-in", 0, (), False),
        (b"key", "user", 0, ("other",), True),
        (b"key", "user", 0, ("visit", "other"), False),
    ],
)
def test_cookie_signs_in_only_if_it_was_signed_for_that_and_has_not_ended(key, kind, elapsed, revoked, is_valid):
    value = SignedCookies(key, lambda: NOW, secure=False).build_session_value(ANNA, "visit", kind)
    cookies = SignedCookies(b"key", lambda: NOW + elapsed, secure=False)
    for session_id in revoked:
        cookies.revoke_session(SignInSession(ANNA, session_id))

    session = cookies.read_session(Http({"type": "http", "headers": [(b"cookie", f"ecos-user={value}".encode())]}))

    assert session == (SignInSession(ANNA, "visit") if is_valid else None)
    assert cookies.build_csrf_token("visit") != cookies.build_csrf_token("other")


@pytest.mark.parametrize(
    ("siblings", "attempts", "may_read"),
    [((), (), True), (((WEB, "tip"),), (), False), ((), (build_attempt(),), False)],
)
async def test_siblings_of_the_tests_and_of_an_attempt_without_transcript_count_as_given_code(
    siblings, attempts, may_read
):
    result = (PULL_TESTS, PULL, PullTests((CommitResult("head", "base", "coder", siblings),)))
    rows = (RUNNER_DELIVERIES, ISSUE, (Delivery(PULL, "head"),)), result, build_run_row(*attempts)
    state = build_state(*rows, trust=((API_NAME, WEB_NAME),), share_code=((API_NAME, WEB_NAME),))
    assert await may_read_transcript(*await build_viewer(ANNA, {API: "write"}, state), ISSUE) is may_read


async def test_not_even_the_operator_sees_a_repository_that_is_out_of_reach():
    viewer, _ = await build_viewer(DASHBOARD_OPERATOR, {}, put_out_of_reach(build_state(), WEB))
    assert viewer.sees == {API, DOCS}
