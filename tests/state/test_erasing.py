"""Which texts must be erased, and why."""

from bot.record.payload import Erased
from bot.record.text import Place
from bot.vocabulary import CommentId
from tests.orchestrator.decider import PLAN, Decider

COMMENT = Place(PLAN.repo, PLAN.number, CommentId(5))


def deleted() -> Decider:
    decider = Decider()
    decider.settle_in()
    decider.comment(PLAN, 5, "words")
    decider.remove(PLAN, 5)
    return decider


def test_a_deleted_comment_is_doomed_until_it_is_erased() -> None:
    decider = deleted()
    erasure = decider.state.erasing[COMMENT]

    decider.write(Erased((), erasure.why, COMMENT, rest=True), erasure.cause)
    assert COMMENT in decider.state.erasing
    decider.write(Erased((), erasure.why, COMMENT), "of another cause")
    assert COMMENT in decider.state.erasing
    decider.write(Erased((), erasure.why, COMMENT), erasure.cause)
    assert COMMENT not in decider.state.erasing


def test_what_comes_late_of_a_deleted_comment_is_doomed_as_well() -> None:
    decider = deleted()
    erasure = decider.state.erasing[COMMENT]
    decider.write(Erased((), erasure.why, COMMENT), erasure.cause)

    decider.comment(PLAN, 5, "words")

    late = decider.state.erasing[COMMENT]
    assert late.cause == decider.entries[-1].entry.key
    assert late.upto == decider.entries[-2].entry.index
