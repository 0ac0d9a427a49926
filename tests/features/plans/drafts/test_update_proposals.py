"""When an update proposal is kept, replaced, delayed or withdrawn."""

import pytest

from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from tests.features.plans.drafts.updates_harness import (
    HERE,
    PLAN,
    THERE,
    approve_and_read_section,
    close,
    say,
    start_with_linked_plans,
    wait_for_proposals,
    wait_for_updates,
)

pytestmark = pytest.mark.slow


def test_update_proposal_is_replaced_only_when_a_quoted_statement_is_edited() -> None:
    harness = close(start_with_linked_plans())
    wait_for_updates(harness)
    plan = PLAN.replace("ask @anna", "for routing")
    harness.edit_body("anna", HERE, plan)
    (second,) = wait_for_proposals(harness)
    assert "for routing" in second
    harness.edit_body("anna", HERE, f"{plan.replace('[ ]', '[x]')}\nMore words.")
    assert wait_for_proposals(harness) == [second]
    assert approve_and_read_section(harness)
    assert "(section of updates) is being inserted" in harness.list_reply_texts(HERE)[-1]


@pytest.mark.guard
@pytest.mark.parametrize(("language", "words"), [("en", "one follows"), ("fr", "autre suivra")])
def test_approving_an_outdated_update_fails_and_leaves_one_proposal(language: str, words: str) -> None:
    harness = close(start_with_linked_plans(language=language))
    wait_for_updates(harness)
    harness.edit_body("anna", HERE, PLAN.replace("ask @anna", "for routing"))
    late = harness.comment("anna", HERE, "/ecos approve")
    assert len(wait_for_proposals(harness)) == 1
    assert "confused" in harness.list_own_reactions(late)
    assert words in harness.list_reply_texts(HERE)[0]


def test_pending_update_is_still_proposed_after_an_import() -> None:
    harness = start_with_linked_plans()
    harness.act(acts.Uninstall("anna", "partner"))
    say(harness, "/ecos mute for 2h")
    wait_for_updates(close(harness))
    harness.act(acts.Install("anna", "partner"))
    wait_for_updates(harness)
    say(harness, "/ecos unmute")
    assert len(wait_for_proposals(harness)) == 1


def test_update_proposal_is_withdrawn_when_its_issue_is_closed() -> None:
    harness = close(start_with_linked_plans())
    assert wait_for_proposals(harness)
    assert not wait_for_proposals(close(harness, HERE))
    assert not OPEN_DRAFTS.of(harness.state)


def test_stale_draft_does_not_delay_an_update_proposal() -> None:
    harness = start_with_linked_plans()
    say(harness, "/ecos docs --summary")
    assert "A linked master issue has changed" in wait_for_proposals(close(harness))[-1]
    assert "(summary) is out of date" in harness.list_reply_texts(HERE)[-2]


@pytest.mark.parametrize("blocker", ["WAZAA#31", "Extension#1"])
def test_closing_a_blocker_named_in_the_section_triggers_an_update(blocker: str) -> None:
    harness = start_with_linked_plans()
    say(harness, "Depends on WAZAA#31\nDepends on Extension#1", THERE)
    assert blocker in approve_and_read_section(harness)
    assert blocker not in approve_and_read_section(close(harness, blocker))
