"""When the proposal of an update stays, waits and ends."""

import pytest

from bot.features.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from tests.features.drafts.test_updates import (
    HERE,
    PLAN,
    THERE,
    approved,
    close,
    linked,
    proposals,
    rest,
    say,
)


def test_only_an_edit_of_a_quoted_statement_replaces_it() -> None:
    harness = close(linked())
    rest(harness)
    plan = PLAN.replace("ask @anna", "for routing")
    harness.rewrite("anna", HERE, plan)
    (second,) = proposals(harness)
    assert "for routing" in second
    harness.rewrite("anna", HERE, f"{plan.replace('[ ]', '[x]')}\nMore words.")
    assert proposals(harness) == [second]
    assert approved(harness)
    assert "(section of updates) is being inserted" in harness.said(HERE)[-1]


@pytest.mark.parametrize(("language", "words"), [("en", "one follows"), ("fr", "autre suivra")])
def test_a_late_approval_fails_and_leaves_one_proposal(language: str, words: str) -> None:
    harness = close(linked(language=language))
    rest(harness)
    harness.rewrite("anna", HERE, PLAN.replace("ask @anna", "for routing"))
    late = harness.say("anna", HERE, "/ecos approve")
    assert len(proposals(harness)) == 1
    assert "confused" in harness.reactions(late)
    assert words in harness.said(HERE)[0]


def test_news_waits_through_an_import() -> None:
    harness = linked()
    harness.act(acts.Uninstall("anna", "partner"))
    say(harness, "/ecos mute for 2h")
    rest(close(harness))
    harness.act(acts.Install("anna", "partner"))
    rest(harness)
    say(harness, "/ecos unmute")
    assert len(proposals(harness)) == 1


def test_it_ends_when_its_issue_is_closed() -> None:
    harness = close(linked())
    assert proposals(harness)
    assert not proposals(close(harness, HERE))
    assert not OPEN_DRAFTS.of(harness.state)


def test_a_stale_draft_does_not_hold_it_back() -> None:
    harness = linked()
    say(harness, "/ecos docs --summary")
    assert "A linked master issue has changed" in proposals(close(harness))[-1]
    assert "(summary) is out of date" in harness.said(HERE)[-2]


@pytest.mark.parametrize("blocker", ["WAZAA#31", "Extension#1"])
def test_a_finished_blocker_that_the_section_names_is_news(blocker: str) -> None:
    harness = linked()
    say(harness, "Depends on WAZAA#31\nDepends on Extension#1", THERE)
    assert blocker in approved(harness)
    assert blocker not in approved(close(harness, blocker))
