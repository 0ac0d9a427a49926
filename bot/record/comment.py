"""Which kind of comment a ``CommentId`` names.

GitHub numbers comments of a thread, reviews, and comments on lines of a diff separately, so their numbers may be equal.
A comment of a thread has GitHub's own number as its id. The others have negative ids: GitHub's number with one more
digit for the kind, so that 4291 is a comment, -42911 a review and -42912 a review comment.
"""

from enum import StrEnum

from bot.vocabulary import CommentId

LARGEST = 2**59
"""The largest of GitHub's numbers that can have an id: with one digit more, it still fits 64 bits."""


class CommentKind(StrEnum):
    """The kinds of comments, by GitHub's names."""

    COMMENT = "comment"
    REVIEW = "review"
    REVIEW_COMMENT = "review comment"


ANCHORS = {
    CommentKind.COMMENT: "#issuecomment-",
    CommentKind.REVIEW: "#pullrequestreview-",
    CommentKind.REVIEW_COMMENT: "#discussion_r",
}
"""The fragment of a comment's URL, up to its number."""
_DIGITS = {CommentKind.REVIEW: 1, CommentKind.REVIEW_COMMENT: 2}
_KINDS = {digit: kind for kind, digit in _DIGITS.items()}


def comment_id(kind: CommentKind, number: int) -> CommentId:
    """The id of the comment to which GitHub gives ``number`` among those of its ``kind``, from 1."""
    if kind is CommentKind.COMMENT:
        return CommentId(number)
    return CommentId(-(number * 10 + _DIGITS[kind]))


def comment_of(comment: CommentId) -> tuple[CommentKind, int]:
    """The kind, and GitHub's number."""
    if comment > 0:
        return CommentKind.COMMENT, comment
    number, digit = divmod(-comment, 10)
    return _KINDS[digit], number


def anchor(comment: CommentId) -> str:
    """The URL fragment of ``comment`` on the page of its item."""
    kind, number = comment_of(comment)
    return f"{ANCHORS[kind]}{number}"


def spelled(comment: CommentId) -> str:
    """``review comment 4291``: for people to read."""
    return " ".join(map(str, comment_of(comment)))
