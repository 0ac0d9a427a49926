"""Who approves the text of an issue for agents, and how long an approval holds."""

import pytest

from bot.basics.vocabulary import Permission
from bot.features.agents.approvals.commands import decide_approval
from bot.features.agents.approvals.facts import TextEdited
from bot.features.agents.approvals.rules import approve_by_label, record_text_edit
from bot.features.agents.claims.barriers import find_policy_barrier, find_runner_barrier
from bot.features.agents.runs.requests import RunCalled, ShownText, decide_run_request
from bot.record.inbound import CommentWritten, ItemChange, ItemWritten
from bot.record.policy import Agent, AgentRules
from bot.record.snapshots import Actor, CommentSnapshot, Marks, Source
from bot.state.feature_tables.approvals import (
    APPROVALS,
    BOT_EDITS,
    AgentWorkApproval,
    BotEdit,
    TextApproved,
    find_current_approval,
    list_bot_editors,
)
from bot.state.feature_tables.claims import MARKS, StoredMarks
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.text.skills import hash_exact_label_name, hash_label_as_skill
from tests.state.harness import (
    ANNA,
    API,
    APP,
    BOB,
    BOT,
    INSTALLATION,
    ISSUE,
    NOW,
    PULL,
    apply_facts,
    build_situation,
    build_state,
    change_item,
)

LABEL = hash_label_as_skill("agent-ready")
HAS_LABEL = (MARKS, ISSUE, StoredMarks(Marks(labels=(LABEL,))))
APPROVAL = AgentWorkApproval(ANNA, NOW)
APPROVED = (APPROVALS, ISSUE, APPROVAL)


def build_source(state, sender):
    return Source("delivery", INSTALLATION, state.repositories[API].snapshot, sender)


@pytest.mark.parametrize(
    ("edits", "holds"),
    [
        ([(BOB, -120_000)], True),
        ([(BOB, -119_999)], False),
        ([(BOB, 1)], False),
        ([(ANNA, 0)], True),
        ([(ANNA, 1)], False),
        ([(BOB, -119_999), (ANNA, 0)], False),
        ([(ANNA, 0), (BOB, -119_999)], False),
    ],
)
def test_approval_is_for_no_later_text_nor_for_one_that_another_has_just_edited(edits, holds):
    facts = [TextEdited(ISSUE, editor, NOW + offset) for editor, offset in edits]

    assert isinstance(decide_approval(ISSUE, APPROVAL, apply_facts(build_state(), facts)), TextApproved) is holds
    assert bool(find_current_approval(ISSUE, apply_facts(build_state(APPROVED), facts))) is holds


@pytest.mark.parametrize(
    ("sender", "role", "label", "item", "rows", "is_approved"),
    [
        (BOB, "TRIAGE", "agent-ready", ISSUE, [HAS_LABEL], True),
        (BOB, "TRIAGE", "agent-ready", ISSUE, [], False),
        (BOB, "READ", "agent-ready", ISSUE, [HAS_LABEL], False),
        (BOT, "ADMIN", "agent-ready", ISSUE, [HAS_LABEL], False),
        (BOB, "TRIAGE", "bug", ISSUE, [HAS_LABEL], False),
        (BOB, "TRIAGE", "agent-ready", PULL, [(MARKS, PULL, HAS_LABEL[2])], False),
    ],
)
def test_label_approves_an_issue_while_it_stays_and_only_if_a_maintainer_set_it(
    sender, role, label, item, rows, *, is_approved
):
    state = build_state(*rows)
    labelled = ItemWritten(
        build_source(state, sender), state.items[item], ItemChange.EDITED, label=hash_exact_label_name(label)
    )

    decision = approve_by_label(labelled, build_situation(state, {(sender, API): Permission[role]}))

    assert bool(find_current_approval(item, apply_facts(state, decision.facts))) is is_approved


@pytest.mark.parametrize(("editor", "bots"), [(ANNA, []), (BOB, []), (BOT, [BOT])])
def test_edit_withdraws_an_approval_and_an_editing_bot_is_remembered(editor, bots):
    state = change_item(build_state(APPROVED), ISSUE, updated_at=NOW + 1)
    source = build_source(state, editor)
    comment = CommentSnapshot(4, ANNA, "comment", 5, 6)

    for edit in (
        ItemWritten(source, state.items[ISSUE], ItemChange.EDITED),
        CommentWritten(source, state.items[ISSUE], comment, edited=True),
    ):
        state = apply_facts(state, record_text_edit(edit, build_situation(state)).facts)

    assert find_current_approval(ISSUE, state) is None
    assert list_bot_editors(ISSUE, 0, state) == list_bot_editors(ISSUE, comment.created_at, state) == bots


@pytest.mark.parametrize(
    ("item", "shown", "is_requested", "is_approved"),
    [
        (ISSUE, None, True, False),
        (ISSUE, ShownText("title", "body"), True, True),
        (ISSUE, ShownText("title", "earlier"), False, False),
        (ISSUE, ShownText("earlier", "body"), False, False),
        (PULL, None, False, False),
    ],
)
def test_request_to_run_an_issue_approves_only_the_text_that_was_shown(item, shown, is_requested, is_approved):
    state = build_state()
    state = apply_facts(
        state, decide_run_request(RunCalled(item, RunRequest(ANNA), shown), build_situation(state)).facts
    )
    assert (item in RUN_REQUESTS.of(state), item in APPROVALS.of(state)) == (is_requested, is_approved)


@pytest.mark.parametrize(
    ("rules", "author", "rows", "for_runner", "for_agent"),
    [
        ({}, ANNA, [], "no-label", None),
        ({}, BOT, [HAS_LABEL], None, None),
        ({"label": ""}, ANNA, [], None, None),
        ({"label": "other"}, ANNA, [HAS_LABEL], "no-label", "no-label"),
        ({}, ANNA, [(RUN_REQUESTS, ISSUE, RunRequest(ANNA))], None, None),
        ({}, ANNA, [(RUN_REQUESTS, ISSUE, RunRequest(ANNA, "coder"))], None, None),
        ({}, ANNA, [(RUN_REQUESTS, ISSUE, RunRequest(ANNA, "other"))], "no-label", None),
        ({"approve_filed": True}, ANNA, [HAS_LABEL], None, None),
        ({"approve_filed": True}, BOT, [HAS_LABEL], "unapproved", "unapproved"),
        ({"approve_filed": True}, BOT, [HAS_LABEL, APPROVED], None, None),
        (
            {"approve_filed": True},
            ANNA,
            [HAS_LABEL, (BOT_EDITS, ISSUE, (BotEdit(0, BOT),))],
            "unapproved",
            "unapproved",
        ),
    ],
)
def test_issue_is_taken_only_with_the_label_and_the_approval_that_the_policy_asks_for(
    rules, author, rows, for_runner, for_agent
):
    state = build_state(*rows, agents=(Agent("helper", bot=BOT.login),), agent_rules=AgentRules(**rules))
    state = change_item(state, ISSUE, author=author)

    assert find_runner_barrier(ISSUE, state, "coder") == for_runner
    assert find_policy_barrier(ISSUE, state, "coder") == for_agent


def test_label_that_is_set_just_after_anothers_edit_approves_nothing():
    state = apply_facts(change_item(build_state(HAS_LABEL), ISSUE, updated_at=NOW), [TextEdited(ISSUE, ANNA, NOW)])
    labelled = ItemWritten(
        build_source(state, BOB), state.items[ISSUE], ItemChange.EDITED, label=hash_exact_label_name("agent-ready")
    )
    assert not approve_by_label(labelled, build_situation(state, {(BOB, API): Permission.ADMIN})).facts


@pytest.mark.parametrize(
    ("editor", "change", "is_imported"),
    [
        (Actor(APP.user, "ecos[bot]", bot=True), ItemChange.EDITED, False),
        (BOB, ItemChange.CLOSED, False),
        (BOB, ItemChange.EDITED, True),
    ],
)
def test_own_edit_another_change_or_an_import_is_no_edit_of_the_text(editor, change, is_imported):
    state = build_state(APPROVED)
    written = ItemWritten(build_source(state, editor), state.items[ISSUE], change, imported=is_imported)
    assert not record_text_edit(written, build_situation(state)).facts
