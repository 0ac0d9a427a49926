"""Reviews and review comments count like issue comments, and are never confused with a comment that has the same id."""

from copy import replace

import pytest

from bot.basics.persistent_map import Map
from bot.basics.vocabulary import CommentId, Instant
from bot.lab.sandbox import acts
from bot.orchestrator.decide.github_lookups import GitHubLookups
from bot.record.comment import split_comment_id
from tests.lab.sandbox.client import START
from tests.orchestrator.decide.stale_webhooks_harness import (
    Order,
    count_get_requests,
    deliver_webhooks_in_order,
    in_order,
    start_idle_harness,
)
from tests.replica.erasing_harness import list_stored_texts
from tests.replica.harness import ReplicaHarness, parse_issue_name

pytestmark = pytest.mark.slow

CHANGE = parse_issue_name("WAZAA#30")
at_line = pytest.mark.parametrize("at_line", [False, True], ids=["a review", "at a line"])


def review(harness: ReplicaHarness, by: str, text: str, *, at_line: bool) -> CommentId:
    act = acts.Review(by, CHANGE.repo, CHANGE.number, text, at_line)
    return CommentId(harness.act(act).id)


@at_line
def test_review_and_issue_comment_with_same_id_are_kept_apart(at_line: bool) -> None:
    harness = start_idle_harness()
    comment = harness.comment("tom", "WAZAA#30", "Uses FLUENCE#20\n\n/ecos link #31 as uses")
    said = review(harness, "tom", "Uses ECOYSTEM#236\n\n/ecos link #31 as uses", at_line=at_line)
    harness.run_until_idle()
    assert split_comment_id(said)[1] == comment
    assert len(harness.list_reply_texts("WAZAA#30")) == 2, "each is answered"

    harness.edit_comment("tom", said, "Nothing")
    harness.run_until_idle()
    assert ("WAZAA#30", "uses", "FLUENCE#20") in harness.list_links()
    assert ("WAZAA#30", "uses", "ECOYSTEM#236") not in harness.list_links()


def test_review_comment_gets_reactions_and_deleting_it_erases_its_text_and_links() -> None:
    harness = start_idle_harness()
    comment = harness.comment("tom", "WAZAA#30", "Uses FLUENCE#20")
    harness.run_until_idle()
    said = review(harness, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    harness.run_until_idle()
    assert (harness.list_own_reactions(said), harness.list_own_reactions(comment)) == (["eyes", "rocket"], [])
    assert "Uses ECOYSTEM#236\n\n/ecos help" in list_stored_texts(harness)

    harness.act(acts.DeleteComment("tom", said))
    harness.run_until_idle()
    assert "Uses ECOYSTEM#236\n\n/ecos help" not in list_stored_texts(harness)
    assert "Uses FLUENCE#20" in list_stored_texts(harness)
    assert harness.list_links() == {("WAZAA#30", "uses", "FLUENCE#20")}


def twice(at_line: bool, order: Order) -> ReplicaHarness:
    harness = start_idle_harness()
    said = review(harness, "tom", "Depends on #31", at_line=at_line)
    harness.edit_comment("tom", said, "Depends on #29")
    deliver_webhooks_in_order(harness, order)
    return harness


@pytest.mark.each_choice(1)
@in_order
@at_line
def test_review_edited_within_a_second_is_refetched_and_last_text_wins(at_line: bool, order: Order) -> None:
    harness = twice(at_line, order)

    assert harness.list_links() == {("WAZAA#30", "depends-on", "WAZAA#29")}
    assert count_get_requests(harness, "/pulls/comments/" if at_line else "/pulls/30/reviews/")


@at_line
def test_stale_review_text_wins_when_refetch_is_disabled(at_line: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(GitHubLookups, "build_comment_calls", lambda _: ())

    assert twice(at_line, lambda hooks: hooks[::-1]).list_links() == {("WAZAA#30", "depends-on", "WAZAA#31")}


def test_import_reads_review_comments_but_not_reviews() -> None:
    before = ReplicaHarness()
    before.comment("tom", "WAZAA#30", "Uses FLUENCE#20")
    review(before, "tom", "Uses ECOYSTEM#236\n\n/ecos help", at_line=True)
    review(before, "tom", "Uses DevTools#162", at_line=False)
    for hook in before.world.due_webhooks(Instant(START)):
        before.world.delivered(hook, 202, Instant(START))
    harness = ReplicaHarness(store=replace(before.world.store, deliveries=Map()))
    harness.run_until_idle()

    assert harness.list_links() == {("WAZAA#30", "uses", "FLUENCE#20"), ("WAZAA#30", "uses", "ECOYSTEM#236")}
    assert harness.list_reply_texts("WAZAA#30") == []
