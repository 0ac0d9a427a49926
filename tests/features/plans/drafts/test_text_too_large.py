"""A section that cannot be inserted into its issue is reported when it is edited, approved or written."""

from collections.abc import Callable
from copy import replace

import pytest

from bot.basics.vocabulary import HOUR
from bot.features.plans.drafts.details import SectionEnd, SectionEnded
from bot.record.inbound import ItemRefreshSweepDue
from bot.record.payload import Done, Received
from bot.text.section import strip_sections
from tests.conftest import LONG
from tests.features.plans.drafts.approved_text_harness import (
    PLAN,
    approve_by_command,
    approve_by_reaction,
    find_proposal_comment,
    list_approvals,
    reword_proposal,
    set_webhook_fault,
)
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section, start_with_plan, start_with_proposal
from tests.features.plans.drafts.drafts_harness import PLAN as WORDS
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

FULL = WORDS + "z" * 65_000
UNWRITTEN = "The approved section could not be inserted"


def long_unseen(harness: ReplicaHarness) -> ReplicaHarness:
    """The issue grows too long, and nobody tells of it."""
    set_webhook_fault(harness, "dropped")
    harness.edit_body("anna", PLAN, FULL)
    set_webhook_fault(harness)
    return harness


def complaints(harness: ReplicaHarness, words: str = UNWRITTEN) -> int:
    return sum(words in reply for reply in harness.list_reply_texts(PLAN))


def sweep(harness: ReplicaHarness) -> None:
    harness.propose(
        Received(ItemRefreshSweepDue((harness.get_item_id(PLAN),))), f"sweep {harness.history.get_tip().index}"
    )
    harness.run_until_idle()


@pytest.mark.parametrize("judge", [approve_by_reaction, approve_by_command])
def test_approval_is_refused_when_the_section_does_not_fit_into_the_issue(
    judge: Callable[[ReplicaHarness], object],
) -> None:
    harness = start_with_plan()
    harness.edit_body("anna", PLAN, FULL)
    harness.run_until_idle()
    harness.comment("anna", PLAN, DOCS)
    harness.run_until_idle()

    judge(harness)
    assert "does not fit" in harness.list_reply_texts(PLAN)[-1]
    assert list_approvals(harness) == []

    harness.edit_body("anna", PLAN, WORDS)
    harness.run_until_idle()
    harness.comment("anna", PLAN, DOCS + " ")
    harness.run_until_idle()
    harness.comment("anna", PLAN, "/ecos approve ")
    harness.run_until_idle()
    assert read_theory_section(harness) is not None


@pytest.mark.parametrize("words", ["X\n\n```\nopen", "X\n\n<!-- open", "X\n\n~~~~\nopen"])
def test_proposal_with_an_unclosed_code_block_or_html_comment_cannot_be_approved(words: str) -> None:
    harness = start_with_proposal()
    reword_proposal(harness, "anna", words)
    harness.run_until_idle().wait(5_000)
    assert "cannot be inserted into the issue" in harness.list_reply_texts(PLAN)[-1]
    assert "cannot be inserted into the issue" in approve_by_command(harness)
    assert list_approvals(harness) == []

    comment = find_proposal_comment(harness)
    harness.edit_comment("anna", comment.id, comment.body.replace(words, "X, and nothing more"))
    harness.run_until_idle().wait(5_000)
    assert "Approved" in approve_by_command(harness)
    assert "X, and nothing more" in (read_theory_section(harness) or "")


def test_invalid_proposal_edit_by_a_bot_gets_no_reply() -> None:
    harness = start_with_proposal()
    before = len(harness.list_reply_texts(PLAN))
    reword_proposal(harness, "renobot", "X\n\n```\nopen")
    harness.run_until_idle()
    assert len(harness.list_reply_texts(PLAN)) == before


def test_approved_section_that_turns_out_too_large_is_reported_once() -> None:
    harness = long_unseen(start_with_proposal())
    approve_by_reaction(harness)
    assert len(list_approvals(harness)) == 1, "nobody knew better"
    assert read_theory_section(harness) is None
    assert harness.get_body(PLAN) == FULL
    assert complaints(harness) == 1
    done = (payload for payload in harness.list_payloads() if isinstance(payload, Done))
    ends = [ended.end for receipt in done for ended in receipt.details.get_all(SectionEnded)]
    assert ends == [SectionEnd.UNPLACED]

    sweep(harness)
    sweep(harness)
    assert complaints(harness) == 1


def test_approved_section_is_inserted_once_the_issue_body_is_shortened() -> None:
    harness = long_unseen(start_with_proposal())
    approve_by_reaction(harness)
    short = f"{WORDS}\nIn short."
    harness.edit_body("anna", PLAN, short)
    harness.run_until_idle()
    assert read_theory_section(harness) is not None
    assert strip_sections(harness.get_body(PLAN)) == short
    assert complaints(harness) == 1


def test_failed_section_insert_is_reported_only_after_the_mute_ends() -> None:
    harness = start_with_proposal()
    harness.comment("anna", PLAN, "/ecos mute for 1h")
    harness.run_until_idle()
    long_unseen(harness).react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(600_000)
    assert len(list_approvals(harness)) == 1
    assert complaints(harness) == 0
    harness.wait(2 * HOUR)
    harness.run_until_idle()
    assert complaints(harness) == 1


@pytest.mark.long
@pytest.mark.parametrize("crash", range(0, 10, 1 if LONG else 4))
def test_failed_section_insert_is_reported_once_despite_crashes(crash: int) -> None:
    calm = long_unseen(start_with_proposal())
    before = len(calm.effects)
    approve_by_reaction(calm)
    total = len(calm.effects) - before

    at = before + crash * total // 10
    harness = long_unseen(start_with_proposal())
    harness.course = replace(harness.course, seed=crash, crashes=frozenset({at, at + 7}))
    approve_by_reaction(harness)
    assert harness.crashes >= 1
    assert complaints(harness) == len(list_approvals(harness)), "by now it may be known that it does not fit"
