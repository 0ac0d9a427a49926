from hypothesis import given
from hypothesis import strategies as st

from bot.record.comment import (
    MAX_COMMENT_NUMBER,
    CommentKind,
    describe_comment,
    make_comment_id,
    split_comment_id,
)
from bot.record.text import CREW_COMMENT_ID

KINDS = st.sampled_from(list(CommentKind))
NUMBERS = st.integers(1, MAX_COMMENT_NUMBER)


@given(KINDS, NUMBERS)
def test_an_id_tells_kind_and_number_and_fits_the_ledger(kind: CommentKind, number: int) -> None:
    id_ = make_comment_id(kind, number)

    assert split_comment_id(id_) == (kind, number)
    assert -(2**63) <= id_ < 2**63
    assert id_ not in (0, CREW_COMMENT_ID)


@given(NUMBERS)
def test_a_comment_has_the_id_that_it_always_had(number: int) -> None:
    assert make_comment_id(CommentKind.COMMENT, number) == number


def test_people_read_what_github_counts() -> None:
    assert [describe_comment(make_comment_id(kind, 42)) for kind in CommentKind] == [
        "comment 42",
        "review 42",
        "review comment 42",
    ]
