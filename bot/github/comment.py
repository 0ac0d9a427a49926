"""Builds the request for one comment, review or review comment, and parses its text.

Like :mod:`bot.github.reader`, this module sends nothing.
"""

from bot.basics.record import Record
from bot.basics.vocabulary import InstallationId, Instant, RepoName
from bot.github.objects import Comment, GitHubShape, to_instant
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, parse_if_present
from bot.record.comment import CommentKind, split_comment_id
from bot.record.link import Origin


class _CommentBody(GitHubShape):
    """The field that a review has in common with a comment."""

    body: str


def build_comment_path(repo: RepoName, origin: Origin) -> str:
    """Return the API path of the comment, review or review comment at ``origin``.

    https://docs.github.com/rest/issues/comments and https://docs.github.com/rest/pulls
    """
    kind, number = split_comment_id(origin.comment)
    subpaths = {
        CommentKind.COMMENT: f"issues/comments/{number}",
        CommentKind.REVIEW: f"pulls/{origin.item.number}/reviews/{number}",
        CommentKind.REVIEW_COMMENT: f"pulls/comments/{number}",
    }
    return f"{build_repository_path(repo)}/{subpaths[kind]}"


def build_comment_call(installation: InstallationId, repo: RepoName, origin: Origin) -> Call:
    return Call(installation, "GET", build_comment_path(repo, origin))


def read_comment_body(outcome: Outcome) -> str | None:
    """Return the current text of the comment, or None if the comment is gone."""
    text = parse_if_present(outcome, _CommentBody, "a comment")
    return None if text is None else text.body


# A comment as GitHub shows it now, and when it was last changed.
#
# https://docs.github.com/rest/issues/comments#get-an-issue-comment


class CurrentComment(Record):
    """A comment as GitHub shows it now."""

    body: str
    since: Instant
    """When the comment was written, or when it was last edited if ``edited`` is true."""
    edited: bool


def read_current_comment(outcome: Outcome) -> CurrentComment | None:
    """Return the comment's text and when it last changed, or None if it is gone. Raises Outage if GitHub
    gives no usable answer.
    """
    comment = parse_if_present(outcome, Comment, "a comment")
    if comment is None:
        return None
    edited = comment.updated_at != comment.created_at
    return CurrentComment(comment.body or "", to_instant(comment.updated_at), edited)
