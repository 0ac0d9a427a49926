"""Defines what an attempt and its commit keep of the causes of a repair, which the repair state soon forgets."""

from bot.basics.record import Record
from bot.basics.vocabulary import CommentId, Instant, TextId
from bot.record.text import Span


class RepairTrigger(Record):
    """One request, failed check or conflict that calls for a repair."""

    reason: str
    """A value of ``RepairReason``."""
    at: Instant
    login: str = ""
    """Who asked."""
    text: TextId | None = None
    """The comment or review on the pull request, or the name of the check."""
    wish: Span | None = None
    """The words that were written elsewhere."""
    path: Span | None = None
    line: int | None = None
    review: CommentId | None = None
