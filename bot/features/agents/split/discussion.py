"""Fetches the comments that people with rights have written under a plan, for the planner of a split."""

from bot.api.attributed_text import TextTrustChecker
from bot.api.comments import Send, fetch_thread
from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.messaging.events.formats import format_timestamp
from bot.text.credential_files import mask_credentials
from bot.text.plain import truncate_line

MAX_COMMENT_CHARS = 6_000
"""The maximum length of one comment, in code points."""
MAX_DISCUSSION_CHARS = 40_000
"""The maximum length of all comments together, in code points."""
_MIN_TRUNCATED_COMMENT_CHARS = 200
"""A comment is not truncated to fewer code points than this, since it would say nothing."""
_COMMENT_OVERHEAD_CHARS = 60
"""The code points that are counted for a comment's author and date."""


class PlanComment(Record):
    by: str
    at: str
    text: str


class PlanComments(Record):
    """The comments under a plan that its planner gets."""

    comments: tuple[PlanComment, ...] = ()
    """The comments, oldest first."""
    is_whole: bool = True
    """False if some comments are missing or truncated."""


async def fetch_discussion(plan: IssueId, room: int, passages: TextTrustChecker, send: Send) -> PlanComments:
    """Fetch the newest comments under ``plan`` that fit into ``room`` code points. They stay out of the log."""
    thread = await fetch_thread(plan, passages.state, send)
    room = min(room, MAX_DISCUSSION_CHARS)
    comments: list[PlanComment] = []
    is_whole = thread.missing is None
    for comment in thread.comments:
        text = await comment.read_maintainer_text(passages)
        if text is None:
            continue
        text = mask_credentials(text)
        limit = min(MAX_COMMENT_CHARS, room)
        is_whole = is_whole and len(text) <= limit
        if limit < min(len(text), _MIN_TRUNCATED_COMMENT_CHARS):
            break
        comments.append(PlanComment(comment.author.login, format_timestamp(comment.at), truncate_line(text, limit)))
        room -= len(comments[-1].text) + _COMMENT_OVERHEAD_CHARS
    return PlanComments(tuple(reversed(comments)), is_whole)
