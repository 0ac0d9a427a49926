"""Which role a command needs, and whose texts are no commands at all."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, CheckLevel, ItemKind, ItemState, Permission, Relation
from bot.features.agents.claims.hold_facts import AnswerSubmitted
from bot.features.agents.claims.holds.answers import track_answers
from bot.features.agents.runs.drops.facts import DropEffects
from bot.features.agents.split_drafts.facts import SPLITS, Split
from bot.features.plans.drafts.inbounds import DraftJudged
from bot.features.plans.drafts.rule import _decide_reaction
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.features.plans.links.handlers import find_thread_for_link
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.inputs.situation import build_situation, build_text_request
from bot.orchestrator.inputs.text_parsing import fetch_and_parse_texts
from bot.orchestrator.rules.command import handle_commands
from bot.record.action import Reply
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentWritten, DashboardCommandSubmitted
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkDeclinedByCommand
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.observed import PLACEHOLDER_USER_ID
from bot.record.policy import Agent, Levels
from bot.record.snapshots import Actor, CommentSnapshot, Source
from bot.state.feature_tables.approvals import APPROVALS, EDITS, DescriptionEdit
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.claims import CLAIMS, Claim, ClaimHolder
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion, find_open_question
from bot.text.disarm import disarm_text, quote_disarmed
from tests.state import harness
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    APP,
    BOB,
    BOT,
    DOCS,
    DOCS_ISSUE,
    DOCS_NAME,
    INSTALLATION,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    WEB,
    WEB_NAME,
    add_link,
    apply_facts,
    build_state,
    change_item,
)

AGENT = Agent("helper", bot=BOT.login)


def decide_comment(text, roles, state=None, by=ANNA, app=APP, **fields):
    """Decide a comment on ``ISSUE``. ``roles`` has the writer's role in each repository."""
    state = state or build_state()
    source = Source("delivery", INSTALLATION, state.repositories[API].snapshot, by)
    written = CommentWritten(source, state.items[ISSUE], CommentSnapshot(4, by, "comment", NOW, NOW), **fields)
    texts = fetch_and_parse_texts(
        build_text_request(written, state, app), {"comment": text, "earlier": "/ecos stop"}.get
    )
    observed = harness.build_situation(state, {(by, repo): role for repo, role in roles.items()}).observed
    return handle_commands(written, build_situation("cause", written, replace(observed, app=app), state, texts))


def list_mistakes(decision):
    messages = (message for action in decision.actions if isinstance(action, Reply) for message in action.messages)
    return [message.kind for message in messages if isinstance(message, MistakeNoted)]


def lower(role):
    return Permission(role.value - 1)


@pytest.mark.parametrize(
    ("role", "command"),
    [
        (Permission.READ, "status"),
        (Permission.TRIAGE, "stop"),
        (Permission.WRITE, "approve"),
        (Permission.MAINTAIN, "mute"),
    ],
)
def test_command_is_refused_just_below_its_role(role, command):
    assert list_mistakes(decide_comment(f"/ecos {command}", {API: lower(role)})) == [MistakeKind.NOT_PERMITTED]
    assert MistakeKind.NOT_PERMITTED not in list_mistakes(decide_comment(f"/ecos {command}", {API: role}))


@pytest.mark.parametrize(
    ("role", "command"),
    [
        *((Permission.TRIAGE, name) for name in ("claim", "release", "done", "stop", "repair", "track", "split")),
        *((Permission.WRITE, name) for name in ("drop", "revert", "run", "close")),
        (Permission.MAINTAIN, "docs link-theory --auto-update --issue"),
        (Permission.MAINTAIN, "docs link-theory --stop --issue"),
        (Permission.MAINTAIN, "docs --tick --issue"),
    ],
)
def test_command_on_an_item_of_another_repository_needs_its_role_there(role, command):
    def list_mistakes_with(role_there):
        return list_mistakes(decide_comment(f"/ecos {command} acme/docs#1", {API: Permission.ADMIN, DOCS: role_there}))

    assert list_mistakes_with(lower(role)) == [MistakeKind.NOT_PERMITTED_THERE]
    assert MistakeKind.NOT_PERMITTED_THERE not in list_mistakes_with(role)


@pytest.mark.parametrize("reference", ["acme/web#1", "acme/docs#1", "acme/api#77"])
def test_item_that_is_hidden_from_the_thread_or_out_of_reach_is_answered_like_a_missing_one(reference):
    state = harness.put_out_of_reach(build_state(), DOCS)
    decision = decide_comment(f"/ecos stop {reference}", dict.fromkeys(state.repositories, Permission.ADMIN), state)
    assert list_mistakes(decision) == [MistakeKind.NO_SUCH_ITEM]


@pytest.mark.parametrize(
    ("text", "fields", "is_carried_out"),
    [
        ("/ecos stop", {}, True),
        ("/ecos stop", {"by": BOT}, False),
        ("/ecos stop", {"by": BOT, "state": build_state(agents=(AGENT,))}, True),
        ("/ecos stop", {"by": Actor(APP.user, "ecos")}, False),
        ("/ecos stop", {"imported": True}, False),
        ("/ecos stop\nEdited.", {"edited": True, "replaced": "earlier"}, False),
        ("/ecos stop", {"edited": True}, False),
        (disarm_text("Done.\n/ecos stop\n  /ECOS stop"), {}, False),
        (quote_disarmed("</blockquote>\r/ecos stop"), {}, False),
    ],
)
def test_only_new_words_of_a_person_or_a_registered_agent_are_a_command(text, fields, is_carried_out):
    decision = decide_comment(text, {API: Permission.ADMIN}, **fields)
    assert (ISSUE in AGENT_RUNS.of(apply_facts(build_state(), decision.facts))) is is_carried_out


@pytest.mark.parametrize(("role", "is_answered"), [(Permission.READ, False), (Permission.TRIAGE, True)])
def test_outsider_cannot_make_the_users_own_account_write(role, is_answered):
    decision = decide_comment("/ecos status", {API: role}, app=replace(APP, user=PLACEHOLDER_USER_ID))
    assert bool(decision.actions) is is_answered


@pytest.mark.parametrize(
    ("by", "edits", "is_approved"), [(ANNA, (), True), (BOT, (), False), (ANNA, (DescriptionEdit(NOW),), False)]
)
def test_only_a_person_approves_a_text_and_none_that_was_just_edited(by, edits, is_approved):
    state = build_state((EDITS, ISSUE, edits), agents=(AGENT,))
    decision = decide_comment("/ecos approve-text", {API: Permission.ADMIN}, state, by)
    assert (ISSUE in APPROVALS.of(apply_facts(state, decision.facts))) is is_approved


@pytest.mark.parametrize(
    ("by", "role", "is_released"),
    [(BOB, Permission.TRIAGE, True), (ANNA, Permission.WRITE, False), (ANNA, Permission.MAINTAIN, True)],
)
def test_agents_claim_is_released_only_by_its_user_or_a_maintainer(by, role, is_released):
    state = build_state((CLAIMS, ISSUE, Claim(ClaimHolder("coder", BOB.login), 10, HOUR, NOW)))
    decision = decide_comment("/ecos release", {API: role}, state, by)
    assert (ISSUE not in CLAIMS.of(apply_facts(state, decision.facts))) is is_released


@pytest.mark.parametrize(
    ("by", "role", "is_carried_out"),
    [(ANNA, Permission.READ, False), (ANNA, Permission.TRIAGE, True), (DASHBOARD_OPERATOR, Permission.NONE, True)],
)
def test_button_of_the_dashboard_needs_the_role_of_its_command_or_the_operators_key(by, role, is_carried_out):
    situation = harness.build_situation(build_state(), {(ANNA, API): role})
    decision = handle_commands(DashboardCommandSubmitted(ISSUE, by, ("stop",)), situation)
    assert (ISSUE in AGENT_RUNS.of(apply_facts(situation.known, decision.facts))) is is_carried_out


@pytest.mark.parametrize(
    ("by", "role", "shown", "is_answered"),
    [
        (ANNA, Permission.TRIAGE, "question", True),
        (ANNA, Permission.TRIAGE, "earlier", False),
        (ANNA, Permission.READ, "question", False),
        (BOT, Permission.ADMIN, "question", False),
    ],
)
def test_only_a_person_with_triage_rights_answers_the_question_that_they_saw(by, role, shown, is_answered):
    state = build_state((QUESTIONS, ISSUE, (AgentQuestion(ClaimHolder("coder"), NOW, "question"),)))
    decision = track_answers(
        AnswerSubmitted(ISSUE, by, shown, "answer"), harness.build_situation(state, {(by, API): role})
    )
    assert (find_open_question(ISSUE, apply_facts(state, decision.facts)) is None) is is_answered


@pytest.mark.parametrize(("by", "role"), [(ANNA, Permission.TRIAGE), (BOT, Permission.ADMIN)])
def test_reaction_of_a_bot_or_of_somebody_without_write_rights_decides_no_draft(by, role):
    situation = harness.build_situation(build_state(), {(by, API): role})
    assert not _decide_reaction(DraftJudged("draft", ISSUE, by, approves=False, at=NOW), situation).facts


@pytest.mark.parametrize(
    ("item", "role", "is_undone"),
    [(ISSUE, Permission.WRITE, True), (ISSUE, Permission.TRIAGE, False), (DOCS_ISSUE, Permission.ADMIN, False)],
)
def test_split_is_undone_only_with_write_rights_and_from_its_own_repository(item, role, is_undone):
    split = Split("draft", "proposal", Provenance(BOB.id, BOB.login, Permission.WRITE), NOW, ())
    state = build_state((SPLITS, item, split))
    decision = decide_comment(f"/ecos undo split {state.repositories[item.repo].snapshot.name}#1", {API: role}, state)
    assert bool(SPLITS.of(apply_facts(state, decision.facts))[item].undone) is is_undone


def press_button(state, item, *words, by=ANNA, shown=None, details=()):
    """Return the state after ``by``, who has every right in the repository of ``item``, gave a command there."""
    situation = harness.build_situation(state, {(by, item.repo): Permission.ADMIN}, details)
    return apply_facts(state, handle_commands(DashboardCommandSubmitted(item, by, words, shown), situation).facts)


@pytest.mark.parametrize(("shown", "is_released"), [("question", True), ("earlier", False)])
def test_release_button_ends_only_the_wait_that_was_shown_and_never_a_claim(shown, is_released):
    question = (QUESTIONS, ISSUE, (AgentQuestion(ClaimHolder("coder"), NOW, "question"),))
    assert (
        find_open_question(ISSUE, press_button(build_state(question), ISSUE, "release", shown=shown)) is None
    ) is is_released
    state = build_state(question, (CLAIMS, ISSUE, Claim(ClaimHolder("coder"), 10, HOUR, NOW)))
    assert ISSUE in CLAIMS.of(press_button(state, ISSUE, "release", shown=shown))


@pytest.mark.parametrize(
    ("by", "duration", "is_claimed"), [(ANNA, "30d", True), (ANNA, "31d", False), (BOT, "1d", False)]
)
def test_blocked_issue_is_claimed_only_by_a_person_and_for_at_most_30_days(by, duration, is_claimed):
    state = add_link(build_state(agents=(AGENT,)), ISSUE, Relation.DEPENDS_ON, OTHER_ISSUE)
    assert (ISSUE in CLAIMS.of(press_button(state, ISSUE, "claim", "for", duration, by=by))) is is_claimed


def test_stop_ends_no_claim_that_is_not_a_runners():
    state = build_state((CLAIMS, ISSUE, Claim(ClaimHolder("coder"), 10, HOUR, NOW)))
    assert ISSUE in CLAIMS.of(press_button(state, ISSUE, "stop"))


@pytest.mark.parametrize(("issue", "is_stopped"), [(ISSUE, True), (DOCS_ISSUE, False)])
def test_stop_at_a_pull_request_stops_no_issue_of_another_repository(issue, is_stopped):
    state = add_link(build_state((AGENT_RUNS, issue, Run(NOW, pull=PULL))), PULL, Relation.CLOSES, issue)
    assert bool(AGENT_RUNS.of(press_button(state, PULL, "stop"))[issue].need) is is_stopped


@pytest.mark.parametrize(("examined", "dropped"), [(ISSUE, [ISSUE]), (DOCS_ISSUE, [])])
def test_drop_is_only_for_the_issue_at_which_the_right_was_checked(examined, dropped):
    assert [*DROPS.of(press_button(build_state(), ISSUE, "drop", details=[DropEffects(examined)]))] == dropped


def test_link_needs_one_end_in_the_repository_of_the_comment():
    state = build_state(trust=((API_NAME, WEB_NAME),))
    decision = decide_comment("/ecos link acme/docs#1 from acme/web#1", {API: Permission.ADMIN}, state)
    assert list_mistakes(decision) == [MistakeKind.LINK_ELSEWHERE]


@pytest.mark.parametrize(("repos", "thread"), [({API}, ISSUE), ({DOCS}, None), ({WEB}, None)])
def test_agent_links_only_from_an_end_where_it_works_and_whose_readers_may_know_the_other(repos, thread):
    assert find_thread_for_link(Link(ISSUE, Relation.DEPENDS_ON, DOCS_ISSUE), repos, build_state()) == thread


@pytest.mark.parametrize(("item", "is_rejected"), [(ISSUE, True), (DOCS_ISSUE, False)])
def test_draft_is_judged_only_in_its_own_thread(item, is_rejected):
    draft = Draft(item, DraftPurpose.LINK_THEORY, Provenance(BOB.id, BOB.login, Permission.WRITE), NOW, body="text")
    state = press_button(build_state((OPEN_DRAFTS, "1f0c7a2e", draft)), ISSUE, "reject", "1f0c7a2e")
    assert ("1f0c7a2e" not in OPEN_DRAFTS.of(state)) is is_rejected


@pytest.mark.parametrize(
    ("role_at_pull", "pull_state", "is_removed"),
    [
        (Permission.WRITE, ItemState.OPEN, True),
        (Permission.TRIAGE, ItemState.OPEN, False),
        (Permission.TRIAGE, ItemState.CLOSED, False),
        (Permission.TRIAGE, ItemState.MERGED, True),
    ],
)
def test_dependency_of_a_gated_pull_request_is_removed_only_with_write_rights_there(
    role_at_pull, pull_state, is_removed
):
    state = build_state(checks=Levels(CheckLevel.GATE), trust=((API_NAME, DOCS_NAME),))
    state = change_item(state, DOCS_ISSUE, kind=ItemKind.PULL_REQUEST, state=pull_state)
    state = add_link(state, DOCS_ISSUE, Relation.DEPENDS_ON, ISSUE)
    decision = decide_comment("/ecos unlink #1 from acme/docs#1", {API: Permission.ADMIN, DOCS: role_at_pull}, state)
    assert any(isinstance(fact, LinkDeclinedByCommand) for fact in decision.facts) is is_removed
