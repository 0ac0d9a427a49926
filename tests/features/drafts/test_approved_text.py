"""What is approved is what the proposal shows at that moment, whoever edited it, and whatever GitHub told."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.table import OPEN
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import WebhookRates
from bot.lab.sandbox.model.records import Comment, Reaction
from bot.orchestrator.decide.replay import Outcome, replay
from bot.orchestrator.runtime.limits import Limits
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Decided, Received
from bot.text.section import with_section
from bot.vocabulary import Permission, RepoName
from tests.features.drafts.test_drafts import DOCS, drafted, planned, section
from tests.replica.harness import Village
from tests.replica.virtual import Course

PLAN = "WAZAA#29"
WAZAA = RepoName("gerivdb", "WAZAA")
WORDS = "A theory of everything"
REFUSED = "Nothing was approved: no comment shows draft"


def proposal(village: Village) -> Comment:
    (found,) = [one for one in village.own_comments(PLAN) if "👍 on this comment" in one.body]
    return found


def rewrite(village: Village, by: str, words: str) -> None:
    """Somebody puts other words where the draft speaks of everything."""
    comment = proposal(village)
    village.edit(by, comment.id, comment.body.replace(WORDS, words))


def approve(village: Village, by: str = "anna") -> str:
    """What is said to that."""
    before = village.said(PLAN)
    village.say(by, PLAN, "/ecos approve")
    village.flow()
    return "\n\n".join(village.said(PLAN)[len(before) :])


def thumb(village: Village, by: str = "anna") -> None:
    village.react(by, proposal(village).id, "+1")
    village.wait(4 * Limits().thumbs)
    village.flow()


def approvals(village: Village) -> list[DraftApproved]:
    decided = [one for one in village.payloads() if isinstance(one, Decided)]
    return [fact for one in decided for fact in one.facts if isinstance(fact, DraftApproved)]


def with_writers() -> Village:
    """tom may write as anna may."""
    village = drafted()
    village.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    village.flow()
    return village


LOST = {"dropped": WebhookRates(dropped=1.0), "delayed": WebhookRates(delayed=1.0)}


def lose(village: Village, how: str | None = None) -> None:
    """From here on webhooks go the way that ``how`` tells; without one they come."""
    rates = WebhookRates() if how is None else LOST[how]
    village.world.faults = replace(village.world.faults, webhooks=rates)


def test_an_edit_back_makes_the_first_words_the_draft_again() -> None:
    village = drafted()
    first = proposal(village).body
    rewrite(village, "anna", "Evil")
    village.flow().wait(5_000)
    village.edit("anna", proposal(village).id, first)
    village.flow().wait(5_000)

    assert "Approved" in approve(village)
    assert WORDS in (section(village) or "")
    assert "Evil" not in village.text(PLAN)


def unmarked(body: str) -> str:
    kept = [line for line in body.split("\n") if not line.startswith("<!-- ecos:")]
    return "\n".join(kept).replace(WORDS, "Harmless")


def foreign(body: str) -> str:
    alien = with_section("", "link-theory", "x").split("\n")[-1]
    return body.replace(WORDS, f"Harmless\n\n{alien}\n")


def emptied(body: str) -> str:
    start, end = body.index("-->") + 4, body.index("<!-- ecos:end")
    return f"{body[:start]}\n{body[end:]}"


@pytest.mark.parametrize("spoil", [unmarked, foreign, emptied])
@pytest.mark.parametrize("judge", [thumb, approve])
def test_what_the_proposal_does_not_show_is_not_approved(
    spoil: Callable[[str], str], judge: Callable[[Village], object]
) -> None:
    village = drafted()
    comment = proposal(village)
    village.edit("anna", comment.id, spoil(comment.body))
    village.flow().wait(5_000)

    judge(village)
    assert REFUSED in village.said(PLAN)[-1]
    assert section(village) is None
    assert approvals(village) == []
    assert len(OPEN.of(village.state)) == 1

    village.edit("anna", comment.id, comment.body.replace(WORDS, "Whole again"))
    village.flow().wait(5_000)
    assert "Approved" in approve(village)
    assert "Whole again" in (section(village) or "")


def test_what_a_bot_made_of_it_is_not_approved() -> None:
    village = drafted()
    rewrite(village, "renobot", "Bot's words")
    village.flow().wait(5_000)

    assert REFUSED in approve(village)
    thumb(village)
    assert REFUSED in village.said(PLAN)[-1]
    assert section(village) is None


@pytest.mark.parametrize("how", ["dropped", "delayed"])
@pytest.mark.parametrize("judge", ["thumb", "command"])
def test_an_edit_that_nobody_told_of_is_not_approved_before_it_is_known(
    how: str, judge: str
) -> None:
    village = with_writers()
    lose(village, how)
    rewrite(village, "tom", "Shown")
    lose(village)
    village.wait(1_500)
    assert "Shown" in proposal(village).body

    if judge == "command":
        village.say("anna", PLAN, "/ecos approve")
    else:
        village.react("anna", proposal(village).id, "+1")
    village.wait(2 * Limits().thumbs)
    in_time = (how, judge) == ("delayed", "thumb")  # the news of it came before a look at thumbs
    assert (section(village) is not None) is in_time

    village.wait(20 * 60_000)
    village.flow()
    if not in_time:
        assert section(village) is None
        assert REFUSED in village.said(PLAN)[-1]
        assert "Approved" in approve(village), "GitHub has told by now who wrote it"
    assert "Shown" in (section(village) or "")


def test_a_word_from_before_the_edit_is_for_other_words() -> None:
    village = with_writers()
    lose(village, "delayed")
    village.say("anna", PLAN, "/ecos approve")
    lose(village)
    village.wait(2_000)
    rewrite(village, "tom", "Never seen by anna")
    village.wait(10 * 60_000)
    village.flow()

    assert "edited after you approved it" in village.said(PLAN)[-1]
    assert approvals(village) == []
    assert "Approved" in approve(village)


def proposed(village: Village) -> bool:
    return any("👍 on this comment" in one.body for one in village.own_comments(PLAN))


def test_who_is_faster_than_our_own_receipt_holds_nobody_up_and_is_asked_to_say_it_again() -> None:
    village = planned(Course(commit=2_000))
    village.say("anna", PLAN, DOCS)
    while not proposed(village):
        assert village.step()
    village.die()
    village.say("anna", PLAN, "/ecos approve")
    village.wait(14_000)
    (draft,) = OPEN.of(village.state).values()
    assert draft.comment is None, "it shows, and whoever leads now does not know yet"
    assert not any(one.parked is None for one in village.state.waiting.values()), "nobody waits"
    village.flow()

    assert "after you approved it" in village.said(PLAN)[-1]
    assert "Approved" in approve(village)
    assert section(village) is not None


def test_a_thumb_that_came_before_an_edit_is_told_to_be_for_other_words() -> None:
    village = with_writers()
    village.react("anna", proposal(village).id, "+1")
    village.wait(1_500)
    rewrite(village, "tom", "Never seen by anna")
    village.wait(3 * Limits().thumbs)
    village.flow()

    assert approvals(village) == []


def test_a_thumb_that_is_read_after_an_edit_below_the_marks_is_answered() -> None:
    village = with_writers()
    village.react("anna", proposal(village).id, "+1")
    village.wait(1_500)
    shown = proposal(village)
    village.edit("tom", shown.id, f"{shown.body}\n\ncc @rita")
    village.wait(3 * Limits().thumbs)
    village.flow()

    assert approvals(village) == []
    assert "after you approved it" in village.said(PLAN)[-1]
    assert "Approved" in approve(village)


def test_a_draft_that_was_never_shown_says_so() -> None:
    village = planned()
    village.say("anna", PLAN, "/ecos mute for 1d")
    village.flow()
    village.say("anna", PLAN, DOCS)
    village.flow()
    village.say("anna", PLAN, "/ecos unmute")
    village.flow()

    assert "It was never posted" in approve(village)


def test_who_says_so_before_it_shows_has_seen_nothing() -> None:
    village = planned(Course(commit=2_000))
    village.say("anna", PLAN, DOCS)
    while not any(one.body for one in OPEN.of(village.state).values()):
        assert village.step()
    assert not proposed(village)
    village.say("anna", PLAN, "/ecos approve")
    village.flow()

    assert approvals(village) == []
    assert "after you approved it" in village.said(PLAN)[-1]
    assert "Approved" in approve(village)


def test_the_terminal_approves_what_shows_and_nothing_else() -> None:
    village = drafted()
    rewrite(village, "renobot", "Bot's words")
    village.flow()
    village.propose(Received(OperatorSpoke("root", ("approve",))), "t:1")
    village.flow()

    assert approvals(village) == []
    assert "draft-not-shown" in repr(village.told["t:1"])


def test_of_two_edits_the_one_that_stands_is_the_draft() -> None:
    village = with_writers()
    comment = proposal(village)
    lose(village, "delayed")
    rewrite(village, "tom", "The first")
    lose(village)
    village.edit("anna", comment.id, comment.body.replace(WORDS, "The last"))
    village.wait(20 * 60_000)
    village.flow()

    assert "Approved" in approve(village)
    assert "The last" in (section(village) or "")


def test_a_thumb_of_the_second_of_an_edit_does_not_count() -> None:
    village = with_writers()
    village.wait(1_000 - village.now % 1_000 + 100)
    village.react("anna", proposal(village).id, "+1")
    village.wait(300)
    rewrite(village, "tom", "Tom's words")
    village.wait(5 * Limits().thumbs)
    village.flow()

    assert approvals(village) == []
    assert "👍" in village.said(PLAN)[-1], "nor is it worth a word"


def test_a_thumb_of_the_second_of_an_untouched_proposal_counts() -> None:
    village = drafted()
    store, comment = village.world.store, proposal(village)
    anna = next(one.id for one in store.users.values() if one.login == "anna")
    given = Reaction(10_000_000, comment.id, anna, "+1", comment.created_at)
    village.world.store = store.with_reaction(given)
    village.wait(4 * Limits().thumbs)
    village.flow()

    assert len(approvals(village)) == 1


def test_a_thumb_for_words_that_stood_there_in_between_does_not_count() -> None:
    village = drafted()
    first = proposal(village).body
    rewrite(village, "renobot", "Bot's words")
    village.wait(2_000)
    village.react("anna", proposal(village).id, "+1")
    village.wait(2_000)
    village.edit("renobot", proposal(village).id, first)
    village.wait(4 * Limits().thumbs)
    village.flow()

    assert approvals(village) == []


def test_what_was_seen_stands_in_the_log() -> None:
    village = drafted()
    rewrite(village, "anna", "Other words")
    village.flow().wait(5_000)
    approve(village)

    outcomes = {one.outcome for one in replay(village.history.read(), village.history.text)}
    assert outcomes == {Outcome.SAME}
