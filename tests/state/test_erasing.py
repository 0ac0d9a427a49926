"""Tests that the text of a deleted comment is queued for erasure from the log's side table."""

from bot.basics.vocabulary import CommentId
from bot.record.payload import TextsErased
from bot.record.text import Place
from tests.orchestrator.decider import PLAN, Decider

COMMENT = Place(PLAN.repo, PLAN.number, CommentId(5))


def deleted() -> Decider:
    decider = Decider()
    decider.install_app_and_open_items()
    decider.comment(PLAN, 5, "words")
    decider.remove(PLAN, 5)
    return decider


def test_deleted_comment_stays_queued_for_erasure_until_its_erasure_completes() -> None:
    decider = deleted()
    erasure = decider.state.due_erasures[COMMENT]

    decider.write(TextsErased((), erasure.why, COMMENT, rest=True), erasure.cause)
    assert COMMENT in decider.state.due_erasures
    decider.write(TextsErased((), erasure.why, COMMENT), "of another cause")
    assert COMMENT in decider.state.due_erasures
    decider.write(TextsErased((), erasure.why, COMMENT), erasure.cause)
    assert COMMENT not in decider.state.due_erasures


def test_late_webhook_for_deleted_comment_queues_another_erasure() -> None:
    decider = deleted()
    erasure = decider.state.due_erasures[COMMENT]
    decider.write(TextsErased((), erasure.why, COMMENT), erasure.cause)

    decider.comment(PLAN, 5, "words")

    late = decider.state.due_erasures[COMMENT]
    assert late.cause == decider.entries[-1].entry.key
    assert late.upto == decider.entries[-2].entry.index
