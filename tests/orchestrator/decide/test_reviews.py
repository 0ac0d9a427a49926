"""Reviews and comments at lines of a diff count like comments, and are never taken for one of the same number."""

from dataclasses import replace

import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.orchestrator.decide.github_lookups import Questions
from bot.record.comment import comment_of
from bot.vocabulary import CommentId, Instant
from tests.lab.sandbox.client import START
from tests.orchestrator.decide.test_stale_webhooks import Order, asked, carry, in_order, settled
from tests.replica.harness import Village, place
from tests.replica.test_erasing import kept

CHANGE = place("WAZAA#30")
at_line = pytest.mark.parametrize("at_line", [False, True], ids=["a review", "at a line"])


def review(village: Village, by: str, text: str, *, at_line: bool) -> CommentId:
    act = acts.Review(by, CHANGE.repo, CHANGE.number, text, at_line)
    return CommentId(village.act(act).id)


@at_line
def test_one_of_the_same_number_is_another(at_line: bool) -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#30", "Uses FLUENCE#20\n\n/ecos link #31 as uses")
    said = review(village, "tom", "Uses ECOYSTEM#236\n\n/ecos link #31 as uses", at_line=at_line)
    village.flow()
    assert comment_of(said)[1] == comment
    assert len(village.said("WAZAA#30")) == 2, "each is answered"

    village.edit("tom", said, "Nothing")
    village.flow()
    assert ("WAZAA#30", "uses", "FLUENCE#20") in village.links()
    assert ("WAZAA#30", "uses", "ECOYSTEM#236") not in village.links()


def test_a_comment_at_a_line_is_reacted_to_and_its_words_go_with_it() -> None:
    village = settled()
    comment = village.say("tom", "WAZAA#30", "Uses FLUENCE#20")
    village.flow()
    said = review(village, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    village.flow()
    assert (village.reactions(said), village.reactions(comment)) == (["eyes", "rocket"], [])
    assert "Uses ECOYSTEM#236\n\n/ecos help" in kept(village)

    village.act(acts.DeleteComment("tom", said))
    village.flow()
    assert "Uses ECOYSTEM#236\n\n/ecos help" not in kept(village)
    assert "Uses FLUENCE#20" in kept(village)
    assert village.links() == {("WAZAA#30", "uses", "FLUENCE#20")}


def twice(at_line: bool, order: Order) -> Village:
    village = settled()
    said = review(village, "tom", "Depends on #31", at_line=at_line)
    village.edit("tom", said, "Depends on #29")
    carry(village, order)
    return village


@in_order
@at_line
def test_the_last_words_within_a_second_count(at_line: bool, order: Order) -> None:
    village = twice(at_line, order)

    assert village.links() == {("WAZAA#30", "depends-on", "WAZAA#29")}
    assert asked(village, "/pulls/comments/" if at_line else "/pulls/30/reviews/")


@at_line
def test_without_asking_the_first_words_would_stay(
    at_line: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(Questions, "unclear_comment", lambda _: ())

    assert twice(at_line, lambda hooks: hooks[::-1]).links() == {
        ("WAZAA#30", "depends-on", "WAZAA#31")
    }


def test_comments_at_lines_are_imported_and_reviews_are_not() -> None:
    before = Village()
    before.say("tom", "WAZAA#30", "Uses FLUENCE#20")
    review(before, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    review(before, "tom", "Uses DevTools#162", at_line=False)
    for hook in before.world.due_webhooks(Instant(START)):
        before.world.delivered(hook, 202, Instant(START))
    village = Village(store=replace(before.world.store, deliveries=Map()))
    village.flow()

    assert village.links() == {
        ("WAZAA#30", "uses", "FLUENCE#20"),
        ("WAZAA#30", "uses", "ECOYSTEM#236"),
    }
    assert village.said("WAZAA#30") == []
