from hypothesis import given
from hypothesis import strategies as st

from bot.record.comment import MAX_COMMENT_NUMBER, CommentKind, describe_comment, make_comment_id, split_comment_id
from bot.record.text import CREW_COMMENT_ID

KINDS = st.sampled_from(list(CommentKind))
NUMBERS = st.integers(1, MAX_COMMENT_NUMBER)


@given(KINDS, NUMBERS)
def test_comment_id_encodes_kind_and_number_in_a_signed_64_bit_integer(kind: CommentKind, number: int) -> None:
    id_ = make_comment_id(kind, number)

    assert split_comment_id(id_) == (kind, number)
    assert -(2**63) <= id_ < 2**63
    assert id_ not in (0, CREW_COMMENT_ID)


@given(NUMBERS)
def test_id_of_an_ordinary_comment_equals_its_github_number(number: int) -> None:
    assert make_comment_id(CommentKind.COMMENT, number) == number


def test_comment_id_is_displayed_as_its_kind_and_github_number() -> None:
    assert [describe_comment(make_comment_id(kind, 42)) for kind in CommentKind] == [
        "comment 42",
        "review 42",
        "review comment 42",
    ]
