"""What the holder of a token may call, see and work on."""

from functools import partial
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest

from bot.api import event_stream
from bot.api.calls import OperationRunner
from bot.api.handlers import MessagingHandlers, report_item_status
from bot.api.operation import CallerRight, HandlerParts, Operation
from bot.api.rpc.server import has_right
from bot.app.operations import OPERATIONS
from bot.basics.errors import Outage, UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission, Relation
from bot.features.agents.runs.service.agent_callers import build_agent_caller
from bot.features.agents.runs.service.endings import _find_attempts_by_token
from bot.features.agents.runs.service.handlers import _build_issue_scoped_caller
from bot.features.agents.runs.service.known_runners import KnownRunners
from bot.features.agents.runs.service.listing import build_listing
from bot.features.agents.runs.service.reports import ReportStore
from bot.features.agents.runs.service.siblings import list_private_dependencies, list_siblings
from bot.features.agents.tools import context
from bot.features.agents.tools.calls import resolve_claim_token
from bot.features.agents.tools.disclosure import find_reason_not_to_post_note
from bot.features.agents.tools.discovery import build_placement, find_origin_item
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import ApiTokenGrant
from bot.record.policy import Agent, AgentRules
from bot.runner_api.agent_tools import Ask, Context, Discovered
from bot.runner_api.pins import ListPrivateDependencies
from bot.runner_api.run_listing import List
from bot.runner_api.siblings import ListSiblings
from bot.state.feature_tables.agents import AGENTS
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER, Claim, ClaimHolder
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember
from bot.text.secrets import SecretScanner
from bot.webhooks.request_body import BodyRefused
from tests.api.caller_harness import AGENT_GRANT, AccessHarness, build_agent_rows
from tests.features.agents.runs.booking_harness import build_attempt, build_run_row
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    DOCS,
    DOCS_ISSUE,
    DOCS_NAME,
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
WORKER_GRANT = ApiTokenGrant("worker", queues=("crews",))
ISSUE_GRANT = replace(AGENT_GRANT, only=ISSUE)
SECRET = "madeup4471902356q"


@pytest.mark.parametrize(
    ("grant", "rights"),
    [
        (OPERATOR_GRANT, {"TERMINAL", "AGENT", "RUNNER"}),
        (AGENT_GRANT, {"AGENT", "RUNNER"}),
        (WORKER_GRANT, {"WORKER"}),
        (ApiTokenGrant("reader", everything=True), set()),
    ],
)
def test_each_kind_of_token_has_only_its_own_rights(grant, rights):
    assert {right.name for right in CallerRight if has_right(grant, right)} == rights


@pytest.mark.parametrize(
    ("grant", "visible"),
    [
        (ApiTokenGrant("reader"), {DOCS}),
        (ApiTokenGrant("reader", everything=True), ALL),
        (ApiTokenGrant("reader", user=ANNA), {WEB, DOCS}),
        (ApiTokenGrant("reader", repository=API), {API, DOCS}),
        (AGENT_GRANT, {WEB, DOCS}),
    ],
)
async def test_token_sees_what_its_user_or_repository_may_and_nothing_that_is_out_of_reach(grant, visible):
    harness = AccessHarness(build_state(*build_agent_rows(user=ANNA)), {(ANNA, WEB): "read"})
    assert await harness.access.filter_visible(grant, [*ALL, 77]) == visible

    harness.state = put_out_of_reach(harness.state, DOCS)
    assert await harness.access.filter_visible(grant, ALL) == visible - {DOCS}


@pytest.mark.parametrize(
    ("grant", "rows", "sees", "works"),
    [
        (OPERATOR_GRANT, [], ALL, ALL),
        (WORKER_GRANT, [], set(), set()),
        (AGENT_GRANT, build_agent_rows(), ALL, ALL),
        (AGENT_GRANT, build_agent_rows(API_NAME), {API, DOCS}, {API}),
        (AGENT_GRANT, build_agent_rows(user=ANNA), ALL, {API}),
        (AGENT_GRANT, build_agent_rows(WEB_NAME, user=ANNA), {WEB, DOCS}, set()),
        (ISSUE_GRANT, build_agent_rows(), {API, DOCS}, {API, DOCS}),
        (replace(AGENT_GRANT, only=DOCS_ISSUE), build_agent_rows(), {DOCS}, {DOCS}),
    ],
)
async def test_agent_works_in_its_own_repositories_with_at_most_its_users_role(grant, rows, sees, works):
    harness = AccessHarness(build_state(*rows), {(ANNA, API): "triage", (ANNA, WEB): "read"})
    caller = await harness.build_caller(grant)
    assert (caller.sees, caller.works) == (sees, works)


@pytest.mark.parametrize(
    ("rows", "advice"),
    [
        ([], "not registered"),
        (build_agent_rows(user=ANNA)[:1], "has to comment"),
        ([*build_agent_rows(API_NAME, user=ANNA), (AGENTS, "coder", Agent("coder", user="anna"))], "has to comment"),
    ],
)
async def test_agent_may_do_nothing_unless_it_is_registered_as_its_user_has_confirmed_it(rows, advice):
    with pytest.raises(UserMistake, match=advice):
        await AccessHarness(build_state(*rows)).build_caller()


@pytest.mark.parametrize(("elapsed", "role"), [(59_999, "WRITE"), (60_000, "NONE"), (-1, "NONE")])
async def test_role_that_was_taken_away_ends_within_a_minute(elapsed, role):
    harness = AccessHarness(build_state(), {(ANNA, API): "write"})
    await harness.access.fetch_role(ANNA, API)
    harness.roles.clear()
    harness.now += elapsed
    assert await harness.access.fetch_role(ANNA, API) is Permission[role]


async def test_outage_of_github_keeps_no_role_and_reveals_no_hidden_repository():
    harness = AccessHarness(build_state(), {(ANNA, API): "write"})
    await harness.access.filter_visible(ApiTokenGrant("reader", user=ANNA), ALL)
    harness.is_github_down = True
    harness.now += 60_000

    assert await harness.access.fetch_role(ANNA, WEB) is Permission.NONE
    for repo in (API, DOCS):
        with pytest.raises(Outage):
            await harness.access.fetch_role(ANNA, repo)


@pytest.mark.parametrize(
    ("grant", "reference", "refusal"),
    [
        (AGENT_GRANT, "acme/web#1", "is no issue that you can see"),
        (AGENT_GRANT, "acme/api#77", "is no issue that you can see"),
        (AGENT_GRANT, "acme/docs#1", "may not work on"),
        (ISSUE_GRANT, "acme/api#2", "for one issue"),
    ],
)
async def test_agent_is_refused_an_issue_that_is_hidden_or_not_its_own(grant, reference, refusal):
    caller = await AccessHarness(build_state(*build_agent_rows(API_NAME))).build_caller(grant)

    assert caller.resolve_workable_item("acme/api#1") == ISSUE
    with pytest.raises(UserMistake, match=refusal):
        caller.resolve_workable_item(reference)


@pytest.mark.parametrize(("grant", "agent"), [(AGENT_GRANT, "coder"), (OPERATOR_GRANT, "other")])
async def test_only_the_terminal_acts_as_the_profile_that_it_names(grant, agent):
    harness = AccessHarness(build_state(*build_agent_rows(), agents=(Agent("other"),)))
    caller = await build_agent_caller(await harness.build_caller(grant), "other")
    assert (caller.holder.agent, caller.for_terminal) == (agent, grant == OPERATOR_GRANT)


@pytest.mark.parametrize(
    ("policy", "own", "shared"),
    [
        ({"trust": ((API_NAME, WEB_NAME),)}, (), []),
        ({"trust": ((API_NAME, WEB_NAME),), "share_code": ((API_NAME, WEB_NAME),)}, (), [WEB]),
        ({"trust": ((API_NAME, WEB_NAME),), "share_code": ((API_NAME, WEB_NAME),)}, (API_NAME,), []),
    ],
)
async def test_runner_gets_private_code_only_if_it_is_shared_and_its_agent_may_see_it(policy, own, shared):
    caller = await AccessHarness(build_state(*build_agent_rows(*own), **policy)).build_caller()
    named = {"profile": "coder", "repository": "acme/api", "named": ("acme/web", "acme/docs")}

    assert [row.id for row in (await list_siblings(caller, ListSiblings(**named))).allowed] == [*shared, DOCS]
    assert [row.id for row in await list_private_dependencies(caller, ListPrivateDependencies(**named))] == shared


async def run_echo(grant, claimed, **fields):
    """Run an operation that returns its arguments. Return those, and the issues whose claims were renewed."""
    renewed = []

    async def renew(claims):
        renewed.extend(claims)

    async def echo(_, params):
        return params

    claim = (CLAIMS, claimed, Claim(ClaimHolder("coder"), 10, 1, NOW))
    harness = AccessHarness(build_state(*build_agent_rows(), claim))
    fingerprints = SecretScanner([SECRET]).compute_fingerprints()
    runner = OperationRunner(HandlerParts(()), harness.access, harness.ports, renew, lambda _: fingerprints)
    operation = Operation("echo", Ask, Ask, lambda _: echo, **{"right": CallerRight.AGENT} | fields)
    return await runner.run(operation, grant, Ask("acme/api#1", f"Is it {SECRET}?")), renewed


async def test_token_of_one_issue_has_its_texts_masked_and_renews_no_claim():
    assert await run_echo(ISSUE_GRANT, ISSUE, for_runs=True) == (Ask("acme/api#1", "Is it ***?"), [])


@pytest.mark.parametrize(
    ("grant", "claimed", "for_runs", "refusal"),
    [
        (ISSUE_GRANT, ISSUE, False, "allows only"),
        (ISSUE_GRANT, OTHER_ISSUE, True, "has ended"),
        (replace(ISSUE_GRANT, instance="laptop-2"), ISSUE, True, "has ended"),
    ],
)
async def test_token_of_one_issue_calls_only_its_tools_and_only_while_its_claim_lasts(
    grant, claimed, for_runs, refusal
):
    with pytest.raises(UserMistake, match=refusal):
        await run_echo(grant, claimed, for_runs=for_runs)


@pytest.mark.parametrize(
    ("fields", "renewed"), [({}, [ISSUE]), ({"local": True}, [ISSUE]), ({"right": CallerRight.RUNNER}, [])]
)
async def test_agents_call_renews_its_claims_and_a_runners_call_does_not(fields, renewed):
    assert (await run_echo(AGENT_GRANT, ISSUE, **fields))[1] == renewed


async def test_agent_has_its_users_right_and_no_claim_where_it_may_only_read():
    claims = [(CLAIMS, item, Claim(ClaimHolder("coder", "anna"), 10, 1, NOW)) for item in (ISSUE, WEB_ISSUE)]
    harness = AccessHarness(
        build_state(*build_agent_rows(user=ANNA), *claims), {(ANNA, API): "write", (ANNA, WEB): "read"}
    )
    caller = await harness.build_caller()

    provenance = await caller.fetch_provenance(API)

    assert (provenance.by, provenance.login, provenance.right) == (ANNA.id, "agent coder for anna", Permission.WRITE)
    assert caller.list_own_claims().keys() == {ISSUE}


async def test_nobody_has_a_role_where_ecos_is_not_installed_or_cannot_reach():
    state = put_out_of_reach(change_repository(build_state(), API, installation=None), WEB)
    harness = AccessHarness(state, {(ANNA, repo): "admin" for repo in ALL})

    assert [await harness.access.fetch_role(ANNA, repo) for repo in (API, WEB, 77)] == [Permission.NONE] * 3
    assert WEB not in (await harness.build_caller(OPERATOR_GRANT)).sees


def test_no_operation_is_open_to_other_tokens_than_the_public_surface_lists():
    grants = {
        "terminal": OPERATOR_GRANT,
        "agent": AGENT_GRANT,
        "worker": WORKER_GRANT,
        "reader": ApiTokenGrant("reader"),
    }
    for line in (Path(__file__).parents[1] / "promises/surface/rights.txt").read_text("utf-8").splitlines():
        name, holder, outcome = line.replace(":", "").split(" ", 2)
        assert has_right(grants[holder], OPERATIONS[name].right) is (outcome == "allowed"), line


TRUST = ((API_NAME, WEB_NAME, DOCS_NAME),)


async def test_agent_gets_no_siblings_and_files_no_issue_where_it_may_only_read():
    caller = await AccessHarness(build_state(*build_agent_rows(API_NAME))).build_caller()
    with pytest.raises(UserMistake, match="may not work in"):
        await list_siblings(caller, ListSiblings("coder", "acme/docs"))
    with pytest.raises(UserMistake, match="may not work on"):
        find_origin_item(caller, Discovered("A bug", item="acme/docs#1"))


async def test_issue_that_is_filed_elsewhere_names_no_repository_that_is_hidden_there():
    trust = ((API_NAME, WEB_NAME), (API_NAME, DOCS_NAME))
    caller = await AccessHarness(build_state(*build_agent_rows(), trust=trust)).build_caller()
    assert await build_placement(caller, ISSUE, Discovered("A bug", "As in acme/web", repository="acme/api"))
    with pytest.raises(UserMistake, match="may not know of acme/web"):
        await build_placement(caller, ISSUE, Discovered("A bug", "As in acme/web", repository="acme/docs"))


@pytest.mark.parametrize(
    ("repo", "is_allowed", "is_posted"), [(API, False, True), (DOCS, False, False), (DOCS, True, True)]
)
async def test_note_of_done_becomes_public_only_if_the_policy_allows_it(repo, is_allowed, is_posted):
    state = build_state(*build_agent_rows(), agent_rules=AgentRules(publish_done_note=is_allowed))
    assert (find_reason_not_to_post_note(await AccessHarness(state).build_caller(), "Done", repo) is None) is is_posted


@pytest.mark.parametrize(
    ("grant", "holder", "token"),
    [
        (OPERATOR_GRANT, TERMINAL_HOLDER, 10),
        (ISSUE_GRANT, ClaimHolder("coder"), 10),
        (AGENT_GRANT, ClaimHolder("coder"), None),
    ],
)
async def test_only_the_terminal_and_a_runners_agent_need_not_name_the_token_of_their_claim(grant, holder, token):
    harness = AccessHarness(build_state(*build_agent_rows(), (CLAIMS, ISSUE, Claim(holder, 10, 1, NOW))))
    assert resolve_claim_token(await harness.build_caller(grant), ISSUE, None) == token


async def test_agent_learns_of_no_run_or_pull_request_in_a_repository_that_is_hidden_from_it():
    run = Run(NOW, pull=PULL, need=InterventionReason.STOPPED)
    runs = [(AGENT_RUNS, issue, run) for issue in (ISSUE, WEB_ISSUE)]
    state = add_link(build_state(*build_agent_rows(WEB_NAME), *runs, trust=TRUST), PULL, Relation.CLOSES, WEB_ISSUE)
    caller = await AccessHarness(state).build_caller()
    listing = build_listing(caller, List(), KnownRunners(), ReportStore(), can_go_on=True)
    assert [(row.item, row.pull_request) for row in listing.runs] == [("acme/web#1", None)]
    assert "acme/api" not in str(caller.describe_status(WEB_ISSUE))


async def test_runner_is_not_told_the_name_of_a_hidden_repository_that_its_issue_was_built_on():
    basis = IssueId(WEB, 9)
    state = build_state(
        *build_agent_rows(API_NAME),
        (SHARED_RUN_MEMBERS, ISSUE, SharedRunMember(OTHER_ISSUE, 10, needs=(basis,))),
        (SHARED_RUN_MEMBERS, WEB_ISSUE, SharedRunMember(OTHER_ISSUE, 9, pull=basis)),
    )
    siblings = await list_siblings(await AccessHarness(state).build_caller(), ListSiblings("coder", "acme/api", (1,)))
    assert (siblings.allowed, siblings.withheld) == ((), ())


@pytest.mark.parametrize(("own", "other", "is_given"), [(ISSUE, DOCS_ISSUE, True), (DOCS_ISSUE, ISSUE, False)])
async def test_runners_agent_gets_no_plan_file_whose_code_its_issues_readers_may_not_see(
    monkeypatch, own, other, is_given
):
    monkeypatch.setattr(context, "read_full_text", lambda *_: "The plan")
    harness = AccessHarness(build_state(*build_agent_rows(), trust=TRUST))
    caller = await harness.build_caller(replace(AGENT_GRANT, only=own))
    collector = context._ContextCollector(caller, with_untrusted=False, handover=None)
    assert bool(collector.read_full_text(other, {"text": "A body"})) is is_given


async def add_no_reviews(report, *_):
    report["reviews"] = []
    return {}


@pytest.mark.parametrize(("own", "is_shown"), [((), True), ((WEB_NAME,), False)])
async def test_status_and_context_name_no_linked_item_that_is_hidden_from_the_agent(monkeypatch, own, is_shown):
    state = add_link(build_state(*build_agent_rows(*own), trust=TRUST), PULL, Relation.CLOSES, WEB_ISSUE)
    harness = AccessHarness(state)
    harness.access.labels.fetch_names = AsyncMock(return_value=[])
    monkeypatch.setattr(context._ContextCollector, "_fetch_comments", AsyncMock(return_value=()))
    monkeypatch.setattr(context, "add_pull_report_to_context", add_no_reviews)
    read_sessions = AsyncMock(return_value={"sessions": [], "session_notes": []})
    caller = await harness.build_caller()
    build_context = partial(context.build_context_report, read_sessions, None, reader_of_linked=caller)
    for report in (report_item_status, build_context):
        assert ("acme/api" in str(await report(caller, Context("acme/web#1")))) is is_shown


async def test_dry_run_shows_a_runner_only_what_the_token_of_the_issue_would_see():
    caller = await AccessHarness(build_state()).build_caller(OPERATOR_GRANT)
    scoped = _build_issue_scoped_caller(caller, SimpleNamespace(item="acme/api#1"))
    assert (scoped.sees, scoped.works, scoped.grant.only) == ({API, DOCS}, {API, DOCS}, ISSUE)


async def test_runner_names_no_attempt_of_another_profile_by_its_token():
    own, foreign = (replace(build_attempt(token), profile=name) for token, name in ((10, "coder"), (11, "other")))
    caller = await AccessHarness(build_state(*build_agent_rows(), build_run_row(own, foreign))).build_caller()
    assert _find_attempts_by_token(caller, (10, 11)) == ((ISSUE, 10),)


@pytest.mark.parametrize("handler", [MessagingHandlers.take_job, MessagingHandlers.report_on_job])
async def test_worker_takes_and_reports_only_jobs_of_its_own_queues(handler):
    worker = await AccessHarness(build_state()).build_caller(WORKER_GRANT)
    with pytest.raises(UserMistake, match="is for crews only"):
        await handler(MessagingHandlers(None), worker, SimpleNamespace(queue="other"))


def build_event_stream(authenticate):
    access = AccessHarness(build_state(*build_agent_rows())).access
    return event_stream.EventStreamEndpoint(Mock(), access, authenticate, SimpleNamespace(fault=None))


@pytest.mark.parametrize("grant", [ISSUE_GRANT, WORKER_GRANT, replace(AGENT_GRANT, name="removed")])
def test_no_events_are_read_with_the_token_of_an_issue_a_worker_or_a_removed_agent(grant):
    assert build_event_stream(lambda _: AGENT_GRANT)._admit_reader(None) == AGENT_GRANT
    with pytest.raises((BodyRefused, UserMistake)):
        build_event_stream(lambda _: grant)._admit_reader(None)


async def test_open_event_stream_ends_once_its_token_is_revoked():
    stream = build_event_stream(Mock(side_effect=BodyRefused(401, "revoked")))
    subscription = Mock(follow=False, reader=Mock(read=AsyncMock(return_value=[])))
    with pytest.raises(BodyRefused):
        _ = [chunk async for chunk in stream._generate_chunks(subscription)]
