"""What cannot stand in an issue is not said to be there: refused when it is edited, approved, or at last written."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.features.drafts.facts import SectionEnd, SectionEnded
from bot.record.inbound import SweepDue
from bot.record.payload import Done, Received
from bot.text.section import without_sections
from bot.vocabulary import HOUR
from tests.conftest import LONG
from tests.features.drafts.test_approved_text import (
    PLAN,
    approvals,
    approve,
    lose,
    proposal,
    rewrite,
    thumb,
)
from tests.features.drafts.test_drafts import DOCS, drafted, planned, section
from tests.features.drafts.test_drafts import PLAN as WORDS
from tests.replica.harness import Village

FULL = WORDS + "z" * 65_000
UNWRITTEN = "The approved section could not be inserted"


def long_unseen(village: Village) -> Village:
    """The issue grows too long, and nobody tells of it."""
    lose(village, "dropped")
    village.rewrite("anna", PLAN, FULL)
    lose(village)
    return village


def complaints(village: Village, words: str = UNWRITTEN) -> int:
    return sum(words in one for one in village.said(PLAN))


def sweep(village: Village) -> None:
    village.propose(Received(SweepDue((village.id(PLAN),))), f"sweep {village.history.tip().index}")
    village.flow()


@pytest.mark.parametrize("judge", [thumb, approve])
def test_what_does_not_fit_is_not_approved(judge: Callable[[Village], object]) -> None:
    village = planned()
    village.rewrite("anna", PLAN, FULL)
    village.flow()
    village.say("anna", PLAN, DOCS)
    village.flow()

    judge(village)
    assert "does not fit" in village.said(PLAN)[-1]
    assert approvals(village) == []

    village.rewrite("anna", PLAN, WORDS)
    village.flow()
    village.say("anna", PLAN, DOCS + " ")
    village.flow()
    village.say("anna", PLAN, "/ecos approve ")
    village.flow()
    assert section(village) is not None


@pytest.mark.parametrize("words", ["X\n\n```\nopen", "X\n\n<!-- open", "X\n\n~~~~\nopen"])
def test_an_edit_that_leaves_something_open_is_no_draft(words: str) -> None:
    village = drafted()
    rewrite(village, "anna", words)
    village.flow().wait(5_000)
    assert "cannot be inserted into the issue" in village.said(PLAN)[-1]
    assert "cannot be inserted into the issue" in approve(village)
    assert approvals(village) == []

    comment = proposal(village)
    village.edit("anna", comment.id, comment.body.replace(words, "X, and nothing more"))
    village.flow().wait(5_000)
    assert "Approved" in approve(village)
    assert "X, and nothing more" in (section(village) or "")


def test_who_may_not_make_a_draft_of_it_is_told_nothing() -> None:
    village = drafted()
    before = len(village.said(PLAN))
    rewrite(village, "renobot", "X\n\n```\nopen")
    village.flow()
    assert len(village.said(PLAN)) == before


def test_what_turns_out_not_to_fit_is_told_once() -> None:
    village = long_unseen(drafted())
    thumb(village)
    assert len(approvals(village)) == 1, "nobody knew better"
    assert section(village) is None
    assert village.text(PLAN) == FULL
    assert complaints(village) == 1
    done = (one for one in village.payloads() if isinstance(one, Done))
    ends = [ended.end for one in done for ended in one.details.every(SectionEnded)]
    assert ends == [SectionEnd.UNPLACED]

    sweep(village)
    sweep(village)
    assert complaints(village) == 1


def test_a_text_that_is_shortened_gets_what_was_approved() -> None:
    village = long_unseen(drafted())
    thumb(village)
    short = f"{WORDS}\nIn short."
    village.rewrite("anna", PLAN, short)
    village.flow()
    assert section(village) is not None
    assert without_sections(village.text(PLAN)) == short
    assert complaints(village) == 1


def test_a_muted_thread_is_told_when_it_is_not_muted_any_more() -> None:
    village = drafted()
    village.say("anna", PLAN, "/ecos mute for 1h")
    village.flow()
    long_unseen(village).react("anna", proposal(village).id, "+1")
    village.wait(600_000)
    assert len(approvals(village)) == 1
    assert complaints(village) == 0
    village.wait(2 * HOUR)
    village.flow()
    assert complaints(village) == 1


@pytest.mark.parametrize("crash", range(0, 10, 1 if LONG else 4))
def test_whoever_dies_it_is_told_once(crash: int) -> None:
    calm = long_unseen(drafted())
    before = len(calm.effects)
    thumb(calm)
    total = len(calm.effects) - before

    at = before + crash * total // 10
    village = long_unseen(drafted())
    village.course = replace(village.course, seed=crash, crashes=frozenset({at, at + 7}))
    thumb(village)
    assert village.crashes >= 1
    assert complaints(village) == len(approvals(village)), (
        "by now it may be known that it does not fit"
    )
