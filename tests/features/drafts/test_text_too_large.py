"""What cannot stand in an issue is not said to be there: refused when it is edited, approved, or at last written."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.features.drafts.facts import SectionEnd, SectionEnded
from bot.record.inbound import SweepDue
from bot.record.payload import Done, Received
from bot.text.section import strip_sections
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
from tests.replica.harness import ReplicaHarness

FULL = WORDS + "z" * 65_000
UNWRITTEN = "The approved section could not be inserted"


def long_unseen(harness: ReplicaHarness) -> ReplicaHarness:
    """The issue grows too long, and nobody tells of it."""
    lose(harness, "dropped")
    harness.rewrite("anna", PLAN, FULL)
    lose(harness)
    return harness


def complaints(harness: ReplicaHarness, words: str = UNWRITTEN) -> int:
    return sum(words in one for one in harness.said(PLAN))


def sweep(harness: ReplicaHarness) -> None:
    harness.propose(
        Received(SweepDue((harness.id(PLAN),))), f"sweep {harness.history.get_tip().index}"
    )
    harness.flow()


@pytest.mark.parametrize("judge", [thumb, approve])
def test_what_does_not_fit_is_not_approved(judge: Callable[[ReplicaHarness], object]) -> None:
    harness = planned()
    harness.rewrite("anna", PLAN, FULL)
    harness.flow()
    harness.say("anna", PLAN, DOCS)
    harness.flow()

    judge(harness)
    assert "does not fit" in harness.said(PLAN)[-1]
    assert approvals(harness) == []

    harness.rewrite("anna", PLAN, WORDS)
    harness.flow()
    harness.say("anna", PLAN, DOCS + " ")
    harness.flow()
    harness.say("anna", PLAN, "/ecos approve ")
    harness.flow()
    assert section(harness) is not None


@pytest.mark.parametrize("words", ["X\n\n```\nopen", "X\n\n<!-- open", "X\n\n~~~~\nopen"])
def test_an_edit_that_leaves_something_open_is_no_draft(words: str) -> None:
    harness = drafted()
    rewrite(harness, "anna", words)
    harness.flow().wait(5_000)
    assert "cannot be inserted into the issue" in harness.said(PLAN)[-1]
    assert "cannot be inserted into the issue" in approve(harness)
    assert approvals(harness) == []

    comment = proposal(harness)
    harness.edit("anna", comment.id, comment.body.replace(words, "X, and nothing more"))
    harness.flow().wait(5_000)
    assert "Approved" in approve(harness)
    assert "X, and nothing more" in (section(harness) or "")


def test_who_may_not_make_a_draft_of_it_is_told_nothing() -> None:
    harness = drafted()
    before = len(harness.said(PLAN))
    rewrite(harness, "renobot", "X\n\n```\nopen")
    harness.flow()
    assert len(harness.said(PLAN)) == before


def test_what_turns_out_not_to_fit_is_told_once() -> None:
    harness = long_unseen(drafted())
    thumb(harness)
    assert len(approvals(harness)) == 1, "nobody knew better"
    assert section(harness) is None
    assert harness.text(PLAN) == FULL
    assert complaints(harness) == 1
    done = (one for one in harness.payloads() if isinstance(one, Done))
    ends = [ended.end for one in done for ended in one.details.get_all(SectionEnded)]
    assert ends == [SectionEnd.UNPLACED]

    sweep(harness)
    sweep(harness)
    assert complaints(harness) == 1


def test_a_text_that_is_shortened_gets_what_was_approved() -> None:
    harness = long_unseen(drafted())
    thumb(harness)
    short = f"{WORDS}\nIn short."
    harness.rewrite("anna", PLAN, short)
    harness.flow()
    assert section(harness) is not None
    assert strip_sections(harness.text(PLAN)) == short
    assert complaints(harness) == 1


def test_a_muted_thread_is_told_when_it_is_not_muted_any_more() -> None:
    harness = drafted()
    harness.say("anna", PLAN, "/ecos mute for 1h")
    harness.flow()
    long_unseen(harness).react("anna", proposal(harness).id, "+1")
    harness.wait(600_000)
    assert len(approvals(harness)) == 1
    assert complaints(harness) == 0
    harness.wait(2 * HOUR)
    harness.flow()
    assert complaints(harness) == 1


@pytest.mark.parametrize("crash", range(0, 10, 1 if LONG else 4))
def test_whoever_dies_it_is_told_once(crash: int) -> None:
    calm = long_unseen(drafted())
    before = len(calm.effects)
    thumb(calm)
    total = len(calm.effects) - before

    at = before + crash * total // 10
    harness = long_unseen(drafted())
    harness.course = replace(harness.course, seed=crash, crashes=frozenset({at, at + 7}))
    thumb(harness)
    assert harness.crashes >= 1
    assert complaints(harness) == len(approvals(harness)), (
        "by now it may be known that it does not fit"
    )
