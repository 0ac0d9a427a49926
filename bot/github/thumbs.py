"""Thumbs on a comment. GitHub sends no webhook for reactions, so ecos has to ask for them.

https://docs.github.com/rest/reactions/reactions#list-reactions-for-an-issue-comment
"""

from datetime import datetime

from bot.frozen import dataclass
from bot.github.objects import GHOST, Account, Named, actor, instant
from bot.github.port import Call, Outcome
from bot.github.reader import parsed, repository_path
from bot.record.comment import CommentKind, split_comment_id
from bot.record.inbound import Actor
from bot.record.link import Origin
from bot.vocabulary import CommentId, InstallationId, Instant, RepoName

_MEANS = {"+1": True, "-1": False}


class Reaction(Named):
    content: str
    created_at: datetime
    user: Account | None = None


@dataclass(frozen=True, slots=True)
class Thumb:
    """``id`` is GitHub's: a thumb that is removed and given again has another one."""

    id: int
    by: Actor
    up: bool
    at: Instant


def thumbs_call(installation: InstallationId, repo: RepoName, comment: CommentId) -> Call:
    """One page, oldest first; see ``reader.next_page``."""
    path = f"{repository_path(repo)}/issues/comments/{comment}/reactions"
    return Call(installation, "GET", path, (("per_page", "100"),))


def reactions_call(installation: InstallationId, repo: RepoName, text: Origin) -> Call | None:
    """The first page of all reactions to a description or a comment; ``None`` for a review, which has none."""
    place = f"issues/{text.item.number}"
    if text.comment:
        kind, number = split_comment_id(text.comment)
        if kind is CommentKind.REVIEW:
            return None
        place = f"{'issues' if kind is CommentKind.COMMENT else 'pulls'}/comments/{number}"
    path = f"{repository_path(repo)}/{place}/reactions"
    return Call(installation, "GET", path, (("per_page", "100"),))


def read_thumbs(outcome: Outcome) -> tuple[Thumb, ...]:
    """The thumbs of people, oldest first. Raises Outage if GitHub gives no usable answer."""
    thumbs = (
        Thumb(given.id, actor(given.user, GHOST), _MEANS[given.content], instant(given.created_at))
        for given in parsed(outcome, list[Reaction], "reactions")
        if given.content in _MEANS
    )
    return tuple(thumb for thumb in thumbs if thumb.by.login and not thumb.by.bot)
