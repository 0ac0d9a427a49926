"""Who may approve and undo a split, and which of its issues count as approved for agents."""

from types import SimpleNamespace

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import OPERATOR, Permission, Relation
from bot.features.agents.split.approval import SplitRead, approve_split, is_split_stale
from bot.features.agents.split.rights import fetch_write_rights
from bot.features.agents.split.rules import SplitAdvanced, decide_split_advanced
from bot.features.agents.split_drafts.facts import SPLIT_ISSUES, SPLITS, NewDependency, Split, SplitPart
from bot.features.agents.split_drafts.texts import SplitMistake, SplitRefused
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.details import Cited
from bot.features.plans.drafts.inbounds import DraftJudged
from bot.features.plans.drafts.stamps import compute_item_stamp
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentWritten, DashboardCommandSubmitted
from bot.record.link import Link, Provenance
from bot.record.message import MistakeKind
from bot.record.snapshots import CommentSnapshot, Source
from bot.state.feature_tables.approvals import EDITS, DescriptionEdit, TextApproved
from tests.api.caller_harness import AccessHarness
from tests.state.harness import (
    ANNA,
    API,
    BOB,
    DOCS,
    INSTALLATION,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    WEB,
    WEB_ISSUE,
    build_situation,
    build_state,
    change_item,
)

BY_ANNA = Provenance(ANNA.id, ANNA.login, Permission.WRITE)
DRAFT = Draft(ISSUE, DraftPurpose.SPLIT, BY_ANNA, NOW, body="proposal")
PART = SplitPart("N1", API)
PROPOSAL = SplitRead("draft", "proposal", (PART,), (), ANNA.id, writable=(API,))
SPLIT = Split("draft", "proposal", BY_ANNA, NOW, (replace(PART, item=OTHER_ISSUE),))


def approve(*rows, proposal=PROPOSAL, draft=DRAFT, by=BY_ANNA):
    situation = build_situation(build_state((OPEN_DRAFTS, "draft", draft), *rows), details=[proposal])
    return approve_split(DraftApproved("draft", "proposal", by, NOW), situation)


def list_mistakes(outcome):
    return [mistake.what for mistake in outcome.mistakes] if isinstance(outcome, SplitRefused) else []


def build_dependency(source, target):
    return NewDependency("D1", Link(source, Relation.DEPENDS_ON, target))


@pytest.mark.parametrize(
    ("fields", "mistakes"),
    [
        ({}, []),
        ({"parts": (PART, SplitPart("N2", WEB))}, ["forbidden"]),
        ({"parts": (replace(PART, holds_up=(OTHER_ISSUE,)),)}, []),
        ({"parts": (replace(PART, holds_up=(OTHER_ISSUE, WEB_ISSUE)),)}, ["forbidden-waiting"]),
        ({"parts": (replace(PART, waits_for=(WEB_ISSUE,)),)}, []),
        ({"parts": (), "dependencies": (build_dependency(OTHER_ISSUE, WEB_ISSUE),)}, []),
        ({"dependencies": (build_dependency(WEB_ISSUE, OTHER_ISSUE),)}, ["forbidden-dependency"]),
        ({"mistakes": (SplitMistake("N2", "unreadable"),)}, ["unreadable"]),
        ({"parts": ()}, ["nothing"]),
    ],
)
def test_split_files_issues_and_makes_issues_wait_only_where_its_approver_may_write(fields, mistakes):
    assert list_mistakes(approve(proposal=replace(PROPOSAL, **fields))) == mistakes


@pytest.mark.parametrize("fields", [{"draft": "other"}, {"body": "earlier"}, {"by": BOB.id}])
def test_approval_uses_nothing_that_was_read_for_another_draft_version_or_approver(fields):
    assert approve(proposal=replace(PROPOSAL, **fields)).kind is MistakeKind.DRAFT_NOT_SHOWN


@pytest.mark.parametrize(("approver", "mistakes"), [(ANNA.id, ["just-edited"]), (BOB.id, []), (OPERATOR, [])])
def test_proposal_that_was_just_edited_is_approved_only_by_its_editor_or_the_operator(approver, mistakes):
    draft = replace(DRAFT, edits=(DescriptionEdit(NOW - 1, BOB.id),))
    outcome = approve(proposal=replace(PROPOSAL, by=approver), draft=draft, by=replace(BY_ANNA, by=approver))
    assert list_mistakes(outcome) == mistakes


@pytest.mark.parametrize(("is_underway", "mistakes"), [(True, ["underway"]), (False, [])])
def test_plan_is_not_split_again_while_its_issues_are_being_filed(is_underway, mistakes):
    assert list_mistakes(approve((SPLITS, ISSUE, replace(SPLIT, underway=is_underway)))) == mistakes


@pytest.mark.parametrize(("edited", "is_stale"), [(ISSUE, True), (OTHER_ISSUE, False)])
def test_only_an_edit_of_the_plan_outdates_its_split(edited, is_stale):
    state = build_state()
    cites = tuple(Cited(item, compute_item_stamp(item, ISSUE, state)) for item in (ISSUE, OTHER_ISSUE))
    assert is_split_stale(replace(DRAFT, cites=cites), change_item(state, edited, title="new", body="new")) is is_stale


def build_comment(sender):
    state = build_state()
    source = Source("delivery", INSTALLATION, state.repositories[API].snapshot, sender)
    return CommentWritten(source, state.items[ISSUE], CommentSnapshot(4, BOB, "comment", NOW, NOW))


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("inbound", "approver", "writable"),
    [
        (build_comment(ANNA), ANNA.id, (API,)),
        (DraftJudged("draft", ISSUE, ANNA, approves=True, at=NOW), ANNA.id, (API,)),
        (DashboardCommandSubmitted(ISSUE, ANNA, ("approve",)), ANNA.id, (API,)),
        (DashboardCommandSubmitted(ISSUE, DASHBOARD_OPERATOR, ("approve",)), OPERATOR, (API, WEB, DOCS)),
    ],
)
async def test_github_is_asked_where_the_approver_may_write_however_they_approve(inbound, approver, writable):
    github = AccessHarness(build_state(), {(ANNA, API): "write", (ANNA, WEB): "triage"})

    async def send_calls(calls):
        return [await github.send(call) for call in calls]

    asked = SimpleNamespace(inbound=inbound, state=github.state, own=INSTALLATION)
    found = await fetch_write_rights([API, WEB, DOCS], asked, SimpleNamespace(send_calls=send_calls))
    assert (found.by, found.writable) == (approver, writable)


@pytest.mark.parametrize(
    ("rows", "is_approved"),
    [
        ([], True),
        ([(EDITS, OTHER_ISSUE, (DescriptionEdit(NOW),))], False),
        ([(SPLIT_ISSUES, OTHER_ISSUE, True)], False),
        ([(SPLITS, ISSUE, replace(SPLIT, undone=BY_ANNA))], False),
    ],
)
def test_filed_issue_is_approved_for_agents_only_if_it_is_new_unedited_and_not_undone(rows, is_approved):
    situation = build_situation(build_state((SPLITS, ISSUE, SPLIT), *rows))
    decision = decide_split_advanced(SplitAdvanced(ISSUE, "draft", idle=False, undone=False), situation)
    assert any(isinstance(fact, TextApproved) for fact in decision.facts) is is_approved
