"""What `ecos leave` writes to the log. Each feature ends what it has in the thread when it sees ``ThreadLeft``."""

from bot.record.action import Action, ActionId, Reaction
from bot.record.detail import Ended
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.vocabulary import CommentId, IssueId

Replies = tuple[tuple[ActionId, str], ...]
"""Each reply with the digest of the text that ecos wrote last; empty if the receipt has none."""


@kind("thread-left")
class ThreadLeft(FeatureInbound):
    """The operator makes ecos leave ``item``. ``replies`` and ``reactions`` are from the log; the state lacks them."""

    item: IssueId
    replies: Replies = ()
    reactions: tuple[tuple[CommentId | None, Reaction], ...] = ()


@kind("delete-replies")
class DeleteReplies(Action):
    """Delete ``replies``, except those that a person has edited."""

    item: IssueId
    replies: Replies


@kind("replies-kept")
class RepliesKept(Ended):
    """A person has edited ``replies``."""

    replies: tuple[ActionId, ...]
