"""Reviews and comments at lines of a diff count like comments, and are never taken for one of the same number."""

from dataclasses import replace

import pytest
from immutables import Map

from bot.lab.sandbox import acts
from bot.orchestrator.decide.github_lookups import GitHubLookups
from bot.record.comment import split_comment_id
from bot.vocabulary import CommentId, Instant
from tests.lab.sandbox.client import START
from tests.orchestrator.decide.test_stale_webhooks import Order, asked, carry, in_order, settled
from tests.replica.harness import ReplicaHarness, place
from tests.replica.test_erasing import kept

CHANGE = place("WAZAA#30")
at_line = pytest.mark.parametrize("at_line", [False, True], ids=["a review", "at a line"])


def review(harness: ReplicaHarness, by: str, text: str, *, at_line: bool) -> CommentId:
    act = acts.Review(by, CHANGE.repo, CHANGE.number, text, at_line)
    return CommentId(harness.act(act).id)


@at_line
def test_one_of_the_same_number_is_another(at_line: bool) -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#30", "Uses FLUENCE#20\n\n/ecos link #31 as uses")
    said = review(harness, "tom", "Uses ECOYSTEM#236\n\n/ecos link #31 as uses", at_line=at_line)
    harness.flow()
    assert split_comment_id(said)[1] == comment
    assert len(harness.said("WAZAA#30")) == 2, "each is answered"

    harness.edit("tom", said, "Nothing")
    harness.flow()
    assert ("WAZAA#30", "uses", "FLUENCE#20") in harness.links()
    assert ("WAZAA#30", "uses", "ECOYSTEM#236") not in harness.links()


def test_a_comment_at_a_line_is_reacted_to_and_its_words_go_with_it() -> None:
    harness = settled()
    comment = harness.say("tom", "WAZAA#30", "Uses FLUENCE#20")
    harness.flow()
    said = review(harness, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    harness.flow()
    assert (harness.reactions(said), harness.reactions(comment)) == (["eyes", "rocket"], [])
    assert "Uses ECOYSTEM#236\n\n/ecos help" in kept(harness)

    harness.act(acts.DeleteComment("tom", said))
    harness.flow()
    assert "Uses ECOYSTEM#236\n\n/ecos help" not in kept(harness)
    assert "Uses FLUENCE#20" in kept(harness)
    assert harness.links() == {("WAZAA#30", "uses", "FLUENCE#20")}


def twice(at_line: bool, order: Order) -> ReplicaHarness:
    harness = settled()
    said = review(harness, "tom", "Depends on #31", at_line=at_line)
    harness.edit("tom", said, "Depends on #29")
    carry(harness, order)
    return harness


@in_order
@at_line
def test_the_last_words_within_a_second_count(at_line: bool, order: Order) -> None:
    harness = twice(at_line, order)

    assert harness.links() == {("WAZAA#30", "depends-on", "WAZAA#29")}
    assert asked(harness, "/pulls/comments/" if at_line else "/pulls/30/reviews/")


@at_line
def test_without_asking_the_first_words_would_stay(
    at_line: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(GitHubLookups, "build_comment_calls", lambda _: ())

    assert twice(at_line, lambda hooks: hooks[::-1]).links() == {
        ("WAZAA#30", "depends-on", "WAZAA#31")
    }


def test_comments_at_lines_are_imported_and_reviews_are_not() -> None:
    before = ReplicaHarness()
    before.say("tom", "WAZAA#30", "Uses FLUENCE#20")
    review(before, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    review(before, "tom", "Uses DevTools#162", at_line=False)
    for hook in before.world.due_webhooks(Instant(START)):
        before.world.delivered(hook, 202, Instant(START))
    harness = ReplicaHarness(store=replace(before.world.store, deliveries=Map()))
    harness.flow()

    assert harness.links() == {
        ("WAZAA#30", "uses", "FLUENCE#20"),
        ("WAZAA#30", "uses", "ECOYSTEM#236"),
    }
    assert harness.said("WAZAA#30") == []
