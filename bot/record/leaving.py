"""Defines what `ecos leave` writes to the log. Each feature cleans up its part of a thread when it sees
``LeaveThreadRequested``.
"""

from bot.basics.vocabulary import CommentId, IssueId
from bot.record.action import Action, ActionId, Reaction
from bot.record.detail import WriteOutcomeDetail
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter

ReplyDigests = tuple[tuple[ActionId, str], ...]
"""Pairs of a reply's action id and the digest of the text that ecos wrote last, which is empty if the receipt
has none.
"""


@kind("thread-left")
class LeaveThreadRequested(FeatureInbound):
    """The event that the operator makes ecos leave the thread of ``item``.

    ``replies`` and ``reactions`` are collected from the log, since the state does not have them.
    """

    item: IssueId
    replies: ReplyDigests = ()
    reactions: tuple[tuple[CommentId | None, Reaction], ...] = ()

    def describe(self, log: LogFormatter) -> str:
        return f"`ecos leave` was run for {log.format_item(self.item)}"


@kind("delete-replies")
class DeleteReplies(Action):
    """The action that deletes ecos's ``replies``, except those that a person has edited."""

    item: IssueId
    replies: ReplyDigests


@kind("replies-kept")
class EditedRepliesKept(WriteOutcomeDetail):
    """The detail that lists the ``replies`` that were not deleted, because a person has edited them."""

    replies: tuple[ActionId, ...]

    def describe(self, log: LogFormatter) -> str:
        return f"replies that a person edited stay: {len(self.replies)}"
