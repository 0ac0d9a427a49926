"""What is approved is what the proposal shows at that moment, whoever edited it, and whatever GitHub told."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from bot.features.drafts.facts import DraftApproved
from bot.features.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import WebhookRates
from bot.lab.sandbox.model.records import Comment, Reaction
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.limits import Limits
from bot.record.inbound import OperatorSpoke
from bot.record.payload import Decided, Received
from bot.text.section import set_section
from bot.vocabulary import Permission, RepoName
from tests.features.drafts.test_drafts import DOCS, drafted, planned, section
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course

PLAN = "WAZAA#29"
WAZAA = RepoName("gerivdb", "WAZAA")
WORDS = "A theory of everything"
REFUSED = "Nothing was approved: no comment shows draft"


def proposal(harness: ReplicaHarness) -> Comment:
    (found,) = [one for one in harness.own_comments(PLAN) if "👍 on this comment" in one.body]
    return found


def rewrite(harness: ReplicaHarness, by: str, words: str) -> None:
    """Somebody puts other words where the draft speaks of everything."""
    comment = proposal(harness)
    harness.edit(by, comment.id, comment.body.replace(WORDS, words))


def approve(harness: ReplicaHarness, by: str = "anna") -> str:
    """What is said to that."""
    before = harness.said(PLAN)
    harness.say(by, PLAN, "/ecos approve")
    harness.flow()
    return "\n\n".join(harness.said(PLAN)[len(before) :])


def thumb(harness: ReplicaHarness, by: str = "anna") -> None:
    harness.react(by, proposal(harness).id, "+1")
    harness.wait(4 * Limits().thumbs)
    harness.flow()


def approvals(harness: ReplicaHarness) -> list[DraftApproved]:
    decided = [one for one in harness.payloads() if isinstance(one, Decided)]
    return [fact for one in decided for fact in one.facts if isinstance(fact, DraftApproved)]


def with_writers() -> ReplicaHarness:
    """tom may write as anna may."""
    harness = drafted()
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    harness.flow()
    return harness


LOST = {"dropped": WebhookRates(dropped=1.0), "delayed": WebhookRates(delayed=1.0)}


def lose(harness: ReplicaHarness, how: str | None = None) -> None:
    """From here on webhooks go the way that ``how`` tells; without one they come."""
    rates = WebhookRates() if how is None else LOST[how]
    harness.world.faults = replace(harness.world.faults, webhooks=rates)


def test_an_edit_back_makes_the_first_words_the_draft_again() -> None:
    harness = drafted()
    first = proposal(harness).body
    rewrite(harness, "anna", "Evil")
    harness.flow().wait(5_000)
    harness.edit("anna", proposal(harness).id, first)
    harness.flow().wait(5_000)

    assert "Approved" in approve(harness)
    assert WORDS in (section(harness) or "")
    assert "Evil" not in harness.text(PLAN)


def unmarked(body: str) -> str:
    kept = [line for line in body.split("\n") if not line.startswith("<!-- ecos:")]
    return "\n".join(kept).replace(WORDS, "Harmless")


def foreign(body: str) -> str:
    alien = set_section("", "link-theory", "x").split("\n")[-1]
    return body.replace(WORDS, f"Harmless\n\n{alien}\n")


def emptied(body: str) -> str:
    start, end = body.index("-->") + 4, body.index("<!-- ecos:end")
    return f"{body[:start]}\n{body[end:]}"


@pytest.mark.parametrize("spoil", [unmarked, foreign, emptied])
@pytest.mark.parametrize("judge", [thumb, approve])
def test_what_the_proposal_does_not_show_is_not_approved(
    spoil: Callable[[str], str], judge: Callable[[ReplicaHarness], object]
) -> None:
    harness = drafted()
    comment = proposal(harness)
    harness.edit("anna", comment.id, spoil(comment.body))
    harness.flow().wait(5_000)

    judge(harness)
    assert REFUSED in harness.said(PLAN)[-1]
    assert section(harness) is None
    assert approvals(harness) == []
    assert len(OPEN_DRAFTS.of(harness.state)) == 1

    harness.edit("anna", comment.id, comment.body.replace(WORDS, "Whole again"))
    harness.flow().wait(5_000)
    assert "Approved" in approve(harness)
    assert "Whole again" in (section(harness) or "")


def test_what_a_bot_made_of_it_is_not_approved() -> None:
    harness = drafted()
    rewrite(harness, "renobot", "Bot's words")
    harness.flow().wait(5_000)

    assert REFUSED in approve(harness)
    thumb(harness)
    assert REFUSED in harness.said(PLAN)[-1]
    assert section(harness) is None


@pytest.mark.parametrize("how", ["dropped", "delayed"])
@pytest.mark.parametrize("judge", ["thumb", "command"])
def test_an_edit_that_nobody_told_of_is_not_approved_before_it_is_known(
    how: str, judge: str
) -> None:
    harness = with_writers()
    lose(harness, how)
    rewrite(harness, "tom", "Shown")
    lose(harness)
    harness.wait(1_500)
    assert "Shown" in proposal(harness).body

    if judge == "command":
        harness.say("anna", PLAN, "/ecos approve")
    else:
        harness.react("anna", proposal(harness).id, "+1")
    harness.wait(2 * Limits().thumbs)
    in_time = (how, judge) == ("delayed", "thumb")  # the news of it came before a look at thumbs
    assert (section(harness) is not None) is in_time

    harness.wait(20 * 60_000)
    harness.flow()
    if not in_time:
        assert section(harness) is None
        assert REFUSED in harness.said(PLAN)[-1]
        assert "Approved" in approve(harness), "GitHub has told by now who wrote it"
    assert "Shown" in (section(harness) or "")


def test_a_word_from_before_the_edit_is_for_other_words() -> None:
    harness = with_writers()
    lose(harness, "delayed")
    harness.say("anna", PLAN, "/ecos approve")
    lose(harness)
    harness.wait(2_000)
    rewrite(harness, "tom", "Never seen by anna")
    harness.wait(10 * 60_000)
    harness.flow()

    assert "edited after you approved it" in harness.said(PLAN)[-1]
    assert approvals(harness) == []
    assert "Approved" in approve(harness)


def proposed(harness: ReplicaHarness) -> bool:
    return any("👍 on this comment" in one.body for one in harness.own_comments(PLAN))


def test_who_is_faster_than_our_own_receipt_holds_nobody_up_and_is_asked_to_say_it_again() -> None:
    harness = planned(Course(commit=2_000))
    harness.say("anna", PLAN, DOCS)
    while not proposed(harness):
        assert harness.step()
    harness.die()
    harness.say("anna", PLAN, "/ecos approve")
    harness.wait(14_000)
    (draft,) = OPEN_DRAFTS.of(harness.state).values()
    assert draft.comment is None, "it shows, and whoever leads now does not know yet"
    assert not any(one.parked is None for one in harness.state.waiting.values()), "nobody waits"
    harness.flow()

    assert "after you approved it" in harness.said(PLAN)[-1]
    assert "Approved" in approve(harness)
    assert section(harness) is not None


def test_a_thumb_that_came_before_an_edit_is_told_to_be_for_other_words() -> None:
    harness = with_writers()
    harness.react("anna", proposal(harness).id, "+1")
    harness.wait(1_500)
    rewrite(harness, "tom", "Never seen by anna")
    harness.wait(3 * Limits().thumbs)
    harness.flow()

    assert approvals(harness) == []


def test_a_thumb_that_is_read_after_an_edit_below_the_marks_is_answered() -> None:
    harness = with_writers()
    harness.react("anna", proposal(harness).id, "+1")
    harness.wait(1_500)
    shown = proposal(harness)
    harness.edit("tom", shown.id, f"{shown.body}\n\ncc @rita")
    harness.wait(3 * Limits().thumbs)
    harness.flow()

    assert approvals(harness) == []
    assert "after you approved it" in harness.said(PLAN)[-1]
    assert "Approved" in approve(harness)


def test_a_draft_that_was_never_shown_says_so() -> None:
    harness = planned()
    harness.say("anna", PLAN, "/ecos mute for 1d")
    harness.flow()
    harness.say("anna", PLAN, DOCS)
    harness.flow()
    harness.say("anna", PLAN, "/ecos unmute")
    harness.flow()

    assert "it was never posted" in approve(harness)


def test_who_says_so_before_it_shows_has_seen_nothing() -> None:
    harness = planned(Course(commit=2_000))
    harness.say("anna", PLAN, DOCS)
    while not any(one.body for one in OPEN_DRAFTS.of(harness.state).values()):
        assert harness.step()
    assert not proposed(harness)
    harness.say("anna", PLAN, "/ecos approve")
    harness.flow()

    assert approvals(harness) == []
    assert "after you approved it" in harness.said(PLAN)[-1]
    assert "Approved" in approve(harness)


def test_the_terminal_approves_what_shows_and_nothing_else() -> None:
    harness = drafted()
    rewrite(harness, "renobot", "Bot's words")
    harness.flow()
    harness.propose(Received(OperatorSpoke("root", ("approve",))), "t:1")
    harness.flow()

    assert approvals(harness) == []
    assert "draft-not-shown" in repr(harness.told["t:1"])


def test_of_two_edits_the_one_that_stands_is_the_draft() -> None:
    harness = with_writers()
    comment = proposal(harness)
    lose(harness, "delayed")
    rewrite(harness, "tom", "The first")
    lose(harness)
    harness.edit("anna", comment.id, comment.body.replace(WORDS, "The last"))
    harness.wait(20 * 60_000)
    harness.flow()

    assert "Approved" in approve(harness)
    assert "The last" in (section(harness) or "")


def test_a_thumb_of_the_second_of_an_edit_does_not_count() -> None:
    harness = with_writers()
    harness.wait(1_000 - harness.now % 1_000 + 100)
    harness.react("anna", proposal(harness).id, "+1")
    harness.wait(300)
    rewrite(harness, "tom", "Tom's words")
    harness.wait(5 * Limits().thumbs)
    harness.flow()

    assert approvals(harness) == []
    assert "👍" in harness.said(PLAN)[-1], "nor is it worth a word"


def test_a_thumb_of_the_second_of_an_untouched_proposal_counts() -> None:
    harness = drafted()
    store, comment = harness.world.store, proposal(harness)
    anna = next(one.id for one in store.users.values() if one.login == "anna")
    given = Reaction(10_000_000, comment.id, anna, "+1", comment.created_at)
    harness.world.store = store.with_reaction(given)
    harness.wait(4 * Limits().thumbs)
    harness.flow()

    assert len(approvals(harness)) == 1


def test_a_thumb_for_words_that_stood_there_in_between_does_not_count() -> None:
    harness = drafted()
    first = proposal(harness).body
    rewrite(harness, "renobot", "Bot's words")
    harness.wait(2_000)
    harness.react("anna", proposal(harness).id, "+1")
    harness.wait(2_000)
    harness.edit("renobot", proposal(harness).id, first)
    harness.wait(4 * Limits().thumbs)
    harness.flow()

    assert approvals(harness) == []


def test_what_was_seen_stands_in_the_log() -> None:
    harness = drafted()
    rewrite(harness, "anna", "Other words")
    harness.flow().wait(5_000)
    approve(harness)

    outcomes = {
        one.outcome for one in replay_decisions(harness.history.read(), harness.history.get_text)
    }
    assert outcomes == {ReplayOutcome.SAME}
