"""Decides which comments are unanswered, and who should get them. Pure."""

from collections.abc import Iterable, Sequence
from enum import Enum, auto

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Instant, IssueId
from bot.record.snapshots import Actor
from bot.state.feature_tables.comment_receipts import name_comment_version


class ThreadKind(Enum):
    ISSUE = auto()
    PULL = auto()
    PLAN = auto()


class ThreadComment(Record):
    """A comment, a review or a comment on a line."""

    id: CommentId
    by: Actor
    at: Instant
    """When it was written, or last edited."""
    body: str
    has_words: bool = True
    """Whether a person says more in it than a command or plain thanks."""
    is_agent_report: bool = False
    approves: bool = False
    line_thread: int = 0
    """The first comment of its thread, if it is on a line."""
    review: int | None = None
    """The review that it is, or belongs to."""
    is_for_thread: bool = True
    """Whether some of its words are for all agents that read its thread."""
    addressees: tuple[IssueId | None, ...] = ()
    """The other items for which it has feedback without a request. None is an item of an unknown repository."""

    @property
    def version(self) -> str:
        return name_comment_version(self.id, self.body)


class Recipient(Record):
    """An issue at which a runner has worked, with the versions of the comments that its agents have got."""

    issue: IssueId
    created_at: Instant
    address: IssueId | None
    """The item to name in a request for its agent, or None unless its work waits for the person."""
    delivered: frozenset[str] = frozenset()
    delivered_on_request: frozenset[str] = frozenset()
    """Those of ``delivered`` that a repair had for which a person had asked."""
    in_hand: frozenset[str] = frozenset()
    """What its running attempt has."""
    is_repair_due: bool = False
    """Whether a repair was asked for that has yet to read the comments."""

    def will_get(self, comment: ThreadComment) -> bool:
        return self.is_repair_due or comment.version in self.in_hand


def list_standing_comments(oldest_first: Iterable[ThreadComment], author: Actor | None) -> list[ThreadComment]:
    """List the people's words that their writer has not withdrawn by a later approval.

    ``author`` is given for a pull request that no runner made. ecos does not know what its maker has read, so an
    agent's report answers all before it, and a reply of the author answers the others in its thread.
    The words of an approval count only in a runner's work.
    """
    standing: list[ThreadComment] = []
    for comment in oldest_first:
        if author and comment.is_agent_report:
            standing = []
        elif comment.approves:
            standing = [
                other
                for other in (*standing, comment)
                if other.by != comment.by or (not author and other.has_words and other.review == comment.review)
            ]
        elif comment.has_words:
            answered = [
                earlier
                for earlier in standing
                if comment.by == author and earlier.by != author and earlier.line_thread == comment.line_thread
            ]
            standing = [earlier for earlier in standing if earlier not in answered]
            if not answered:
                standing.append(comment)
    return standing


def list_missed_recipients(
    comment: ThreadComment, kind: ThreadKind, recipients: Sequence[Recipient]
) -> list[Recipient]:
    """List those of a thread's ``recipients`` of which one must still get ``comment``. It is answered if none must.

    A comment on a plan may concern work that was finished before. So it is not enough that the next issue has
    seen it, unless a person sent it there, or that issue was planned after it.
    """
    version = comment.version
    informed = [recipient for recipient in recipients if version in recipient.delivered]
    if any(
        kind is not ThreadKind.PLAN or version in recipient.delivered_on_request or recipient.created_at > comment.at
        for recipient in informed
    ):
        return []
    return [recipient for recipient in recipients if recipient.address and version not in recipient.delivered]
