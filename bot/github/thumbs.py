"""Reads the thumbs-up and thumbs-down reactions to a comment. GitHub sends no webhook for reactions, so ecos
has to ask for them.

https://docs.github.com/rest/reactions/reactions#list-reactions-for-an-issue-comment
"""

from datetime import datetime

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, InstallationId, Instant, RepoName
from bot.github.objects import GitHubAccount, ObjectWithId, to_actor, to_instant
from bot.github.port import Call, Outcome
from bot.github.reader import build_repository_path, parse_answer
from bot.record.comment import CommentKind, split_comment_id
from bot.record.inbound import Actor
from bot.record.link import Origin
from bot.record.snapshots import GHOST

_IS_THUMBS_UP = {"+1": True, "-1": False}


class GitHubReaction(ObjectWithId):
    content: str
    created_at: datetime
    user: GitHubAccount | None = None


class ThumbReaction(Record):
    """A thumbs-up or thumbs-down reaction."""

    id: int
    """GitHub's id of the reaction. A thumb that is removed and given again has another id."""
    by: Actor
    up: bool
    at: Instant


def build_thumbs_call(installation: InstallationId, repo: RepoName, comment: CommentId) -> Call:
    """Build the request for the first page of reactions to a comment, oldest first.
    ``reader.build_next_page_call`` leads to the next page.
    """
    path = f"{build_repository_path(repo)}/issues/comments/{comment}/reactions"
    return Call(installation, "GET", path, (("per_page", "100"),))


def build_reactions_call(installation: InstallationId, repo: RepoName, text: Origin) -> Call | None:
    """Build the request for the first page of all reactions to a description or a comment. Return None for a
    review, which has none.
    """
    place = f"issues/{text.item.number}"
    if text.comment:
        kind, number = split_comment_id(text.comment)
        if kind is CommentKind.REVIEW:
            return None
        place = f"{'issues' if kind is CommentKind.COMMENT else 'pulls'}/comments/{number}"
    path = f"{build_repository_path(repo)}/{place}/reactions"
    return Call(installation, "GET", path, (("per_page", "100"),))


def read_thumbs(outcome: Outcome) -> tuple[ThumbReaction, ...]:
    """Return the thumbs that people, not bots, have given, oldest first. Raises Outage if GitHub gives no
    usable answer.
    """
    thumbs = (
        ThumbReaction(
            reaction.id,
            to_actor(reaction.user, GHOST),
            _IS_THUMBS_UP[reaction.content],
            to_instant(reaction.created_at),
        )
        for reaction in parse_answer(outcome, list[GitHubReaction], "reactions")
        if reaction.content in _IS_THUMBS_UP
    )
    return tuple(thumb for thumb in thumbs if thumb.by.login and not thumb.by.bot)
