"""Defines the feedback and comments that the pages of a review show."""

from dataclasses import dataclass, field
from typing import Literal

from bot.dashboard.review.feedback.unsent import Feedback


@dataclass(frozen=True, slots=True, kw_only=True)
class FeedbackRow:
    kind: Literal["unsent", "sent", "comment"]
    """Sent feedback waits for its repair, and a comment was written on GitHub."""
    remark: Feedback
    by: str = ""
    refusal: str = ""
    """Why the last try did not send it."""
    comment: int = 0
    """GitHub's id of a comment."""
    url: str = ""
    path: str = ""
    """The file of a comment, which may be on no line."""
    current_number: int | None = None
    """The number that a comment's line now has in the whole diff."""
    is_outdated: bool = False
    may_pass_on: bool = False


@dataclass(kw_only=True)
class PageFeedback:
    """The feedback of one page, and where its viewer may act. Items are named as ``OWNER/REPO/NUMBER``."""

    review: str
    rows: list[FeedbackRow]
    open_pulls: list[str] = field(default_factory=list)
    """The pull requests on which the viewer may give feedback."""
    unread_pulls: list[str] = field(default_factory=list)
    """The pull requests that may have more comments on GitHub."""
    takes_wish: bool = False
    """Whether the viewer may give feedback on the whole plan."""
    picked_file: str = ""
    """The key of the file in which the viewer chooses a line without JavaScript."""
