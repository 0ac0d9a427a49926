"""One comment, review or review comment: its path, and its text. Like :mod:`bot.github.reader`."""

from dataclasses import dataclass

from bot.github.fields import Fields
from bot.github.port import Call, Outcome
from bot.github.reader import ABSENT, good, repository_path, spoken
from bot.record.comment import CommentKind, comment_of
from bot.record.link import Origin
from bot.vocabulary import InstallationId, Instant, RepoName


def comment_path(repo: RepoName, at: Origin) -> str:
    """https://docs.github.com/rest/issues/comments and https://docs.github.com/rest/pulls."""
    kind, number = comment_of(at.comment)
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
    answer = spoken(outcome, "a comment")
    if answer.status in ABSENT:
        return None
    return Fields.of(good(answer, "a comment").body, "a comment").text("body")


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
    answer = spoken(outcome, "a comment")
    if answer.status in ABSENT:
        return None
    found = Fields.of(good(answer, "a comment").body, "a comment")
    since = found.instant("updated_at")
    return Shown(found.text("body"), since, since != found.instant("created_at"))
