"""What a visitor of the dashboard sees, and which role each form needs."""

from contextlib import suppress
from copy import replace
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest
from starlette.requests import Request as Http

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import HOUR, Permission, Relation, RepoName
from bot.config.dashboard import AnonymousAccess, DashboardSettings
from bot.dashboard import actions
from bot.dashboard.actions import FORM_HANDLERS
from bot.dashboard.cookies import SignedCookies, SignInSession
from bot.dashboard.drafts.page import read_draft_text
from bot.dashboard.page import BotParts, Forbidden, NotFound, Request, can_read_all_repositories
from bot.dashboard.pages import merging
from bot.dashboard.pages.deliveries import _refers_only_to, may_open_cause
from bot.dashboard.review import dropping
from bot.dashboard.review.proofs import fit_plan_review
from bot.dashboard.runs import pages as run_pages
from bot.dashboard.runs.access import can_see_profile, may_read_transcript, may_start_agents
from bot.dashboard.runs.usage import may_see_cost
from bot.dashboard.starting.command_forms import handle_command_buttons
from bot.dashboard.starting.preflight import describe_preflight
from bot.dashboard.submitting import PageOutdated
from bot.dashboard.viewers import ViewerFactory
from bot.features.agents.runs.drops.facts import DropEffects
from bot.features.agents.runs.plan_review.report import PlanReviewReport
from bot.features.agents.runs.service.transcript_store import AttemptTranscript
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.table import Draft
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.draft import DraftPurpose
from bot.record.link import Provenance
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.policy import Agent
from bot.runner_api.preflight.report import CommandLines, CommandSearch
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReview
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from tests.api.caller_harness import AccessHarness, build_agent_rows
from tests.features.agents.runs.booking_harness import build_account_row, build_attempt, build_run_row
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    APP,
    BOB,
    DOCS,
    DOCS_ISSUE,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    WEB,
    WEB_ISSUE,
    WEB_NAME,
    add_link,
    build_state,
    change_repository,
    put_out_of_reach,
)

pytestmark = pytest.mark.anyio
ALL = {API, WEB, DOCS}
OPEN_TO_ALL = {"open": AnonymousAccess.EVERYTHING}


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
    state = build_state((PUSHED_COMMITS, ISSUE, (PushedCommit(PULL, "head", sources=sources),)), **policy)
    assert await may_read_transcript(*await build_viewer(ANNA, roles, state), ISSUE) is may_read


async def is_refused(action, user, roles, state=None, **settings):
    viewer, parts = await build_viewer(user, roles, state, **settings)
    form = {"item": "acme/api/1", "review": "acme/api/1", "profile": "coder"}
    with suppress(Submitted, UserMistake):
        try:
            await FORM_HANDLERS[f"/actions/{action}"](viewer, Request(parts, {}, {}, form))
        except Forbidden, NotFound:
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
    rows = (PUSHED_COMMITS, ISSUE, (PushedCommit(PULL, "head"),)), result, build_run_row(*attempts)
    state = build_state(*rows, trust=((API_NAME, WEB_NAME),), share_code=((API_NAME, WEB_NAME),))
    assert await may_read_transcript(*await build_viewer(ANNA, {API: "write"}, state), ISSUE) is may_read


async def test_not_even_the_operator_sees_a_repository_that_is_out_of_reach():
    viewer, _ = await build_viewer(DASHBOARD_OPERATOR, {}, put_out_of_reach(build_state(), WEB))
    assert viewer.sees == {API, DOCS}


@pytest.mark.parametrize(("roles", "may_read"), [({API: "write"}, False), ({API: "write", WEB: "read"}, True)])
async def test_seeing_a_repository_on_an_open_dashboard_shows_no_transcript_that_quotes_its_code(roles, may_read):
    viewer, parts = await build_viewer(ANNA, roles, build_state(build_run_row()), **OPEN_TO_ALL)
    transcript = AttemptTranscript(issue=ISSUE, token=10, attempt=1, sources={WEB})
    parts.reports.transcripts = SimpleNamespace(list_transcripts=lambda _: [transcript])
    assert await may_read_transcript(viewer, parts, ISSUE) is may_read


async def test_profile_without_a_known_repository_is_shown_to_nobody():
    viewer, parts = await build_viewer(ANNA, {})
    assert not can_see_profile(viewer, Agent("coder", (RepoName("acme", "gone"),)), parts)


@pytest.mark.parametrize(
    ("role", "operators", "may_start"), [("triage", ("anna",), True), ("read", ("anna",), False), ("admin", (), False)]
)
async def test_open_dashboard_lets_nobody_but_an_operator_start_agents(role, operators, may_start):
    viewer, _ = await build_viewer(ANNA, {API: role}, operators=operators, **OPEN_TO_ALL)
    assert await may_start_agents(viewer, API) is may_start
    assert await is_refused("run", ANNA, {API: role}, operators=operators, **OPEN_TO_ALL) is not may_start


async def test_run_of_a_plan_requests_no_issue_where_the_operator_may_only_read(monkeypatch):
    state = build_state(trust=((API_NAME, WEB_NAME),))
    for part in (OTHER_ISSUE, WEB_ISSUE):
        state = add_link(state, part, Relation.PART_OF, ISSUE)
    viewer, parts = await build_viewer(ANNA, {API: "triage", WEB: "read"}, state, operators=("anna",))
    monkeypatch.setattr(actions, "request_run", request_run := AsyncMock())
    monkeypatch.setattr(actions, "submit_for_decision", submit_consent := AsyncMock())
    await FORM_HANDLERS["/actions/run"](viewer, Request(parts, {}, {}, {"item": "acme/api/1"}))
    assert [call.args[2] for call in request_run.call_args_list] == [OTHER_ISSUE]
    assert submit_consent.call_args.args[1].parts == (OTHER_ISSUE,)


async def test_plan_file_is_split_only_with_write_rights(monkeypatch):
    monkeypatch.setattr(actions, "find_file", lambda *_: (API, "PLAN.md"))
    monkeypatch.setattr(actions, "split_file", submit)
    assert await is_refused("split-file", ANNA, {API: "triage"})
    assert not await is_refused("split-file", ANNA, {API: "write"})


@pytest.mark.parametrize("action", ["release", "answer", "confirm"])
@pytest.mark.parametrize(("version", "outcome"), [("question", Submitted), ("earlier", PageOutdated)])
async def test_form_is_only_for_the_question_that_its_page_showed(action, version, outcome):
    state = build_state((QUESTIONS, ISSUE, (AgentQuestion(ClaimHolder("coder"), NOW, "question"),)))
    viewer, parts = await build_viewer(ANNA, {API: "triage"}, state)
    form = {"item": "acme/api/1", "version": version, "text": "Yes"}
    with pytest.raises(outcome):
        await FORM_HANDLERS[f"/actions/{action}"](viewer, Request(parts, {}, {}, form))


@pytest.mark.parametrize(("built_on_it", "outcome"), [((), Submitted), ((OTHER_ISSUE,), PageOutdated)])
async def test_drop_has_only_the_effects_that_its_page_showed(monkeypatch, built_on_it, outcome):
    effects = DropEffects(ISSUE, pull=PULL)
    fetch_effects = AsyncMock(side_effect=[effects, replace(effects, built_on_it=built_on_it)])
    monkeypatch.setattr(dropping, "fetch_drop_effects", fetch_effects)
    viewer, parts = await build_viewer(ANNA, {API: "write"})
    shown = await dropping.PAGES[0].data(viewer, Request(parts, {"owner": "acme", "repo": "api", "number": 1}, {}))
    form = {"item": "acme/api/1", "review": "acme/api/1", "version": shown.version}
    with pytest.raises(outcome):
        await dropping.handle_drop(viewer, Request(parts, {}, {}, form))


@pytest.mark.parametrize(
    ("button", "role", "operators", "outcome"),
    [
        ("cancel", "write", (), Submitted),
        ("cancel", "triage", ("anna",), Forbidden),
        ("turn-on", "write", ("anna",), Submitted),
        ("turn-on", "admin", (), Forbidden),
    ],
)
async def test_merge_form_needs_write_rights_and_only_an_operator_turns_merging_on(
    monkeypatch, button, role, operators, outcome
):
    monkeypatch.setattr(merging, "cancel_merge", submit)
    monkeypatch.setattr(merging, "turn_on_merging", submit)
    state = build_state()
    state.app = replace(APP, user=PLACEHOLDER_USER_ID)
    viewer, parts = await build_viewer(ANNA, {API: role}, state, operators=operators, **OPEN_TO_ALL)
    path = {"owner": "acme", "repo": "api", "number": 1}
    with pytest.raises(outcome):
        await merging.PAGES[0].action(viewer, Request(replace(parts, policy_file="ecos.yml"), path, {}, {"do": button}))


FOUND = CommandSearch("coder", "acme/api", lines=CommandLines(test=("make test",)))


def build_acceptance(lines=FOUND.lines):
    version = lines.compute_version()
    return {"commands": "accept:coder:acme/api", "found-version:coder:acme/api": version}


def build_edit(repository):
    return {"commands": "save", f"commands-version:coder:{repository}": "old", f"test:coder:{repository}": "make"}


async def press_command_button(form, found=FOUND, **settings):
    """Send ``form`` as Anna, who reads only ``API``, and return the service of ``ecos up`` that got it."""
    viewer, parts = await build_viewer(ANNA, {API: "read"}, **{"operators": ("anna",)} | settings)
    service = AsyncMock(base_tests=Mock(), **{"handle_search.return_value": (found,)})
    await handle_command_buttons(viewer, Request(replace(parts, preflight=service), {}, {}, form))
    return service


@pytest.mark.parametrize("form", [build_acceptance(), build_edit("acme/api")])
async def test_only_an_operator_saves_test_commands(form):
    (await press_command_button(form)).editor.save_commands.assert_awaited_once()
    with pytest.raises(Forbidden):
        await press_command_button(form, operators=(), **OPEN_TO_ALL)


@pytest.mark.parametrize(
    ("form", "found"),
    [
        (build_acceptance(CommandLines(test=("earlier",))), FOUND),
        (build_acceptance(), replace(FOUND, remote_profile="far")),
    ],
)
async def test_found_commands_are_saved_only_as_shown_and_if_they_were_found_on_this_machine(form, found):
    with pytest.raises(UserMistake):
        await press_command_button(form, found)


async def test_operator_changes_no_commands_of_a_repository_that_is_hidden_from_them():
    for form in (build_edit("acme/web"), {"commands": "ask:coder:acme/web"}):
        with pytest.raises(NotFound):
            await press_command_button(form)
    service = await press_command_button({"untested": "acme/api acme/web", "test_offer": "offer"})
    service.editor.accept_tests.assert_awaited_once_with(["acme/api"], "offer")


@pytest.mark.parametrize(("settings", "checked"), [({"operators": ("anna",)}, [{API, DOCS}]), (OPEN_TO_ALL, [])])
async def test_preflight_is_only_for_an_operator_and_only_of_what_they_see(settings, checked):
    viewer, parts = await build_viewer(ANNA, {API: "admin"}, **settings)
    check_work = AsyncMock(return_value=SimpleNamespace(repositories=()))
    await describe_preflight(viewer, None, replace(parts, preflight=SimpleNamespace(check_work=check_work)))
    assert [call.args[0].sees for call in check_work.call_args_list] == checked


@pytest.mark.parametrize(("roles", "reads_all"), [({API: "admin"}, False), ({API: "read", WEB: "read"}, True)])
async def test_operator_opens_other_causes_than_webhooks_only_if_they_read_every_repository(roles, reads_all):
    viewer, parts = await build_viewer(ANNA, roles, operators=("anna",))
    parts.calls.replica.app_id = 12
    assert may_open_cause("12:delivery", viewer, parts)
    assert may_open_cause("split:draft", viewer, parts) is can_read_all_repositories(viewer, parts) is reads_all
    assert _refers_only_to((ISSUE, DropEffects(ISSUE, pull=WEB_ISSUE)), viewer.sees) is reads_all


@pytest.mark.parametrize(
    ("role", "cited", "text"),
    [("write", DOCS_ISSUE, "A body"), ("triage", DOCS_ISSUE, None), ("write", WEB_ISSUE, None)],
)
async def test_draft_is_shown_only_to_who_may_approve_it_and_sees_all_that_it_cites(role, cited, text):
    by = Provenance(BOB.id, BOB.login, Permission.WRITE)
    draft = Draft(ISSUE, DraftPurpose.LINK_THEORY, by, NOW, body="body", cites=(Cited(ISSUE, ""), Cited(cited, "")))
    viewer, _ = await build_viewer(ANNA, {API: role})
    assert await read_draft_text(draft, viewer) == text


@pytest.mark.parametrize(
    ("roles", "findings", "dollars"), [({API: "write"}, (), 2), ({API: "triage", WEB: "read"}, ("finding",), None)]
)
async def test_plan_review_shows_findings_to_readers_of_all_its_code_and_its_cost_to_writers(roles, findings, dollars):
    viewer, _ = await build_viewer(
        ANNA, roles, build_state((PLAN_REVIEWS, ISSUE, PlanReview("", None, (), (API, WEB))))
    )
    report = PlanReviewReport(
        "", None, is_outdated=False, words="", findings=("finding",), heads=(), seconds=1, dollars=2
    )
    review = await fit_plan_review(report, ISSUE, viewer)
    assert (review.findings, review.dollars) == (findings, dollars)


@pytest.mark.parametrize(("roles", "is_shown"), [({API: "read"}, True), ({WEB: "read"}, False)])
async def test_link_and_upstream_item_of_hidden_work_do_not_exist_for_a_viewer(roles, is_shown):
    state = build_state(trust=((API_NAME, WEB_NAME),))
    state = add_link(add_link(state, ISSUE, Relation.DEPENDS_ON, DOCS_ISSUE), WEB_ISSUE, Relation.DEPENDS_ON, ISSUE)
    viewer, _ = await build_viewer(ANNA, roles, change_repository(state, DOCS, installation=None))
    assert (DOCS_ISSUE in viewer.audience.state.items) is is_shown
    assert [link.target for link in viewer.audience.state.links] == ([DOCS_ISSUE] if is_shown else [])


@pytest.mark.parametrize(
    ("roles", "shows_output", "dollars"),
    [({API: "write", WEB: "read"}, True, 2), ({API: "write"}, False, 2), ({API: "triage", WEB: "read"}, False, None)],
)
async def test_page_of_a_run_shows_its_output_like_a_transcript_and_its_cost_to_writers(roles, shows_output, dollars):
    run = build_run_row(build_attempt(cost=2_000_000))
    state = build_state(run, (PUSHED_COMMITS, ISSUE, (PushedCommit(PULL, "head", sources=(WEB,)),)))
    viewer, parts = await build_viewer(ANNA, roles, state)
    page = await run_pages._show_run(viewer, Request(parts, {"owner": "acme", "repo": "api", "number": 1}, {}))
    assert (page["output"] is not None, page["attempts"][0].dollars) == (shows_output, dollars)


@pytest.mark.parametrize(
    ("user", "role", "shows_use"), [(BOB, "read", [True]), (ANNA, "write", [False]), (ANNA, "triage", [])]
)
async def test_profile_is_listed_for_who_may_pause_it_and_its_use_only_for_its_user(user, role, shows_use):
    state = build_state(*build_agent_rows(API_NAME, user=BOB), build_account_row(profile="coder"))
    rows = await run_pages._list_profile_rows(*await build_viewer(user, {API: role}, state))
    assert [row.today is not None for row in rows] == shows_use
