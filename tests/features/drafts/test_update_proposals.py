"""When the proposal of an update stays, waits and ends."""

import pytest

from bot.features.drafts.table import OPEN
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
    village = close(linked())
    rest(village)
    plan = PLAN.replace("ask @anna", "for routing")
    village.rewrite("anna", HERE, plan)
    (second,) = proposals(village)
    assert "for routing" in second
    village.rewrite("anna", HERE, f"{plan.replace('[ ]', '[x]')}\nMore words.")
    assert proposals(village) == [second]
    assert approved(village)
    assert "(section of updates) is being inserted" in village.said(HERE)[-1]


@pytest.mark.parametrize(("language", "words"), [("en", "one follows"), ("fr", "autre suivra")])
def test_a_late_approval_fails_and_leaves_one_proposal(language: str, words: str) -> None:
    village = close(linked(language=language))
    rest(village)
    village.rewrite("anna", HERE, PLAN.replace("ask @anna", "for routing"))
    late = village.say("anna", HERE, "/ecos approve")
    assert len(proposals(village)) == 1
    assert "confused" in village.reactions(late)
    assert words in village.said(HERE)[0]


def test_news_waits_through_an_import() -> None:
    village = linked()
    village.act(acts.Uninstall("anna", "partner"))
    say(village, "/ecos mute for 2h")
    rest(close(village))
    village.act(acts.Install("anna", "partner"))
    rest(village)
    say(village, "/ecos unmute")
    assert len(proposals(village)) == 1


def test_it_ends_when_its_issue_is_closed() -> None:
    village = close(linked())
    assert proposals(village)
    assert not proposals(close(village, HERE))
    assert not OPEN.of(village.state)


def test_a_stale_draft_does_not_hold_it_back() -> None:
    village = linked()
    say(village, "/ecos docs --summary")
    assert "A linked master issue has changed" in proposals(close(village))[-1]
    assert "(summary) is out of date" in village.said(HERE)[-2]


@pytest.mark.parametrize("blocker", ["WAZAA#31", "Extension#1"])
def test_a_finished_blocker_that_the_section_names_is_news(blocker: str) -> None:
    village = linked()
    say(village, "Depends on WAZAA#31\nDepends on Extension#1", THERE)
    assert blocker in approved(village)
    assert blocker not in approved(close(village, blocker))
