"""One comment, review or review comment: its path, and its text. Like :mod:`bot.github.reader`."""

from bot.frozen import dataclass
from bot.github.objects import Comment, Shape, instant
from bot.github.port import Call, Outcome
from bot.github.reader import if_present, repository_path
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Origin
from bot.vocabulary import InstallationId, Instant, RepoName


class _Text(Shape):
    """What a review has in common with a comment."""

    body: str


def comment_path(repo: RepoName, at: Origin) -> str:
    """https://docs.github.com/rest/issues/comments and https://docs.github.com/rest/pulls."""
    kind, number = split_comment_id(at.comment)
    below = {
        CommentKind.COMMENT: f"issues/comments/{number}",
        CommentKind.REVIEW: f"pulls/{at.item.number}/reviews/{number}",
        CommentKind.REVIEW_COMMENT: f"pulls/comments/{number}",
    }
    return f"{repository_path(repo)}/{below[kind]}"


def comment_call(installation: InstallationId, repo: RepoName, at: Origin) -> Call:
    return Call(installation, "GET", comment_path(repo, at))


def read_comment(outcome: Outcome) -> str | None:
    """Its current text; ``None`` if it is gone."""
    text = if_present(outcome, _Text, "a comment")
    return None if text is None else text.body


# A comment as GitHub shows it now, and when it was last changed.
#
# https://docs.github.com/rest/issues/comments#get-an-issue-comment


@dataclass(frozen=True, slots=True)
class Shown:
    """``since``: when it was written, or last edited if ``edited``."""

    body: str
    since: Instant
    edited: bool


def read_shown(outcome: Outcome) -> Shown | None:
    """``None`` if it is gone. Raises Outage if GitHub gives no usable answer."""
    comment = if_present(outcome, Comment, "a comment")
    if comment is None:
        return None
    edited = comment.updated_at != comment.created_at
    return Shown(comment.body or "", instant(comment.updated_at), edited)
