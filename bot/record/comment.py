"""Encodes the kind of a comment in its ``CommentId``, and decodes it again.

GitHub numbers comments of a thread, reviews, and comments on lines of a diff separately, so their numbers may
be equal. A comment of a thread has GitHub's own number as its id. The others have negative ids: GitHub's
number with one more digit for the kind, so that 4291 is a comment, -42911 a review and -42912 a review
comment.
"""

from enum import StrEnum

from bot.basics.vocabulary import CommentId

MAX_COMMENT_NUMBER = 2**59
"""The largest comment number of GitHub that can have an id: with one more digit, it still fits in 64 bits."""


class CommentKind(StrEnum):
    """The kinds of comments, by GitHub's names."""

    COMMENT = "comment"
    REVIEW = "review"
    REVIEW_COMMENT = "review comment"


ANCHOR_PREFIXES = {
    CommentKind.COMMENT: "#issuecomment-",
    CommentKind.REVIEW: "#pullrequestreview-",
    CommentKind.REVIEW_COMMENT: "#discussion_r",
}
"""For each kind of comment, the part of its URL fragment that precedes its number."""
_DIGIT_BY_KIND = {CommentKind.REVIEW: 1, CommentKind.REVIEW_COMMENT: 2}
_KIND_BY_DIGIT = {digit: kind for kind, digit in _DIGIT_BY_KIND.items()}


def make_comment_id(kind: CommentKind, number: int) -> CommentId:
    """Return ecos's id for the comment of ``kind`` that has ``number`` on GitHub. GitHub counts from 1."""
    if kind is CommentKind.COMMENT:
        return CommentId(number)
    return CommentId(-(number * 10 + _DIGIT_BY_KIND[kind]))


def split_comment_id(comment: CommentId) -> tuple[CommentKind, int]:
    """Return the kind of a comment and its number on GitHub."""
    if comment > 0:
        return CommentKind.COMMENT, comment
    number, digit = divmod(-comment, 10)
    return _KIND_BY_DIGIT[digit], number


def build_comment_anchor(comment: CommentId) -> str:
    """Return the URL fragment that points to ``comment`` on the page of its item."""
    kind, number = split_comment_id(comment)
    return f"{ANCHOR_PREFIXES[kind]}{number}"


def describe_comment(comment: CommentId) -> str:
    """Return the kind and the number of a comment for people to read, such as ``review comment 4291``."""
    return " ".join(map(str, split_comment_id(comment)))
