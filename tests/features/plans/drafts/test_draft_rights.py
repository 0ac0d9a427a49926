"""Which version of a draft an approval is for, and who may edit a draft."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import FOREVER, Permission
from bot.features.plans.drafts.details import Cited, DraftCommentSeen, DraftEditedByPerson
from bot.features.plans.drafts.handlers import decide_approval
from bot.features.plans.drafts.rule import decide_draft_inbound
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.orchestrator.rules.command import handle_commands
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentWritten, DashboardCommandSubmitted
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.snapshots import CommentSnapshot, Source
from tests.state.harness import ANNA, API, BOB, INSTALLATION, ISSUE, NOW, apply_facts, build_situation, build_state

DRAFT = Draft(ISSUE, DraftPurpose.LINK_THEORY, Provenance(ANNA.id, ANNA.login, Permission.WRITE), NOW)
STATE = build_state((OPEN_DRAFTS, "draft", replace(DRAFT, body="proposal", comment=4, stands=(Cited(ISSUE, ""),))))
SEEN = DraftCommentSeen("draft", "proposal", since=NOW)


@pytest.mark.parametrize(
    ("fields", "names_version", "mistake"),
    [
        ({}, False, None),
        ({"draft": "other"}, False, MistakeKind.DRAFT_NOT_SHOWN),
        ({"text": "edited"}, False, MistakeKind.DRAFT_NOT_SHOWN),
        ({"flaw": MistakeKind.NO_SUCH_ITEM}, False, MistakeKind.NO_SUCH_ITEM),
        ({"since": NOW + 1}, False, MistakeKind.DRAFT_EDITED_SINCE),
        ({"edited": True}, False, MistakeKind.DRAFT_EDITED_SINCE),
        ({"edited": True, "since": NOW - 1}, False, None),
        ({"edited": True, "since": NOW + 1}, True, None),
        ({"since": FOREVER}, True, MistakeKind.DRAFT_EDITED_SINCE),
    ],
)
def test_approval_is_only_for_what_the_proposal_showed_at_that_time(fields, names_version, mistake):
    situation = build_situation(STATE, details=[replace(SEEN, **fields)])
    outcome = decide_approval("draft", DRAFT.by, NOW, situation, names_version=names_version)
    assert (outcome.kind if isinstance(outcome, MistakeNoted) else outcome[1]) is mistake


@pytest.mark.parametrize(("shown", "is_approved"), [("proposal", True), ("earlier", False)])
def test_button_approves_only_the_version_that_its_page_showed(shown, is_approved):
    situation = build_situation(STATE, {(ANNA, API): Permission.WRITE}, [SEEN])
    decision = handle_commands(DashboardCommandSubmitted(ISSUE, ANNA, ("approve",), shown), situation)
    assert ("draft" not in OPEN_DRAFTS.of(apply_facts(STATE, decision.facts))) is is_approved


@pytest.mark.parametrize(
    ("role", "flaw", "body"),
    [
        (Permission.WRITE, None, "edited"),
        (Permission.TRIAGE, None, "proposal"),
        (Permission.WRITE, MistakeKind.NO_SUCH_ITEM, "proposal"),
    ],
)
def test_edit_becomes_the_draft_only_if_its_editor_may_write_and_it_has_no_flaw(role, flaw, body):
    source = Source("delivery", INSTALLATION, STATE.repositories[API].snapshot, BOB)
    edit = CommentWritten(source, STATE.items[ISSUE], CommentSnapshot(4, ANNA, "edited", NOW, NOW), edited=True)
    roles = {(ANNA, API): Permission.ADMIN, (BOB, API): role}
    situation = build_situation(STATE, roles, [DraftEditedByPerson("edited"), replace(SEEN, flaw=flaw)])
    assert OPEN_DRAFTS.of(apply_facts(STATE, decide_draft_inbound(edit, situation).facts))["draft"].body == body
