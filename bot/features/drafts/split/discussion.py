"""What people with rights have written under a plan, as its planner gets it."""

from bot.api.comments import Send, fetch_thread
from bot.api.passage import Passages
from bot.frozen import dataclass
from bot.messaging.events.formats import timestamp
from bot.text.credential_files import mask_credentials
from bot.text.plain import shortened
from bot.vocabulary import IssueId

COMMENT_LIMIT = 6_000
DISCUSSION_LIMIT = 40_000
"""Code points of one comment, and of all."""
_SHORTEST_CUT = 200
"""Less of a comment says nothing."""
_FRAME = 60
"""Code points of the author and the date."""


@dataclass(frozen=True, slots=True)
class PlanComment:
    by: str
    at: str
    text: str


@dataclass(frozen=True, slots=True)
class Discussion:
    """``comments``: the oldest first. ``is_whole`` is false if some are missing or cut."""

    comments: tuple[PlanComment, ...] = ()
    is_whole: bool = True


async def fetch_discussion(plan: IssueId, room: int, passages: Passages, send: Send) -> Discussion:
    """Fetch the newest comments that fit into ``room`` code points. They stay out of the log."""
    thread = await fetch_thread(plan, passages.state, send)
    room = min(room, DISCUSSION_LIMIT)
    kept: list[PlanComment] = []
    is_whole = thread.missing is None
    for comment in thread.comments:
        text = await comment.read_decision(passages)
        if text is None:
            continue
        text = mask_credentials(text)
        limit = min(COMMENT_LIMIT, room)
        is_whole = is_whole and len(text) <= limit
        if limit < min(len(text), _SHORTEST_CUT):
            break
        kept.append(
            PlanComment(comment.author.login, timestamp(comment.at), shortened(text, limit))
        )
        room -= len(kept[-1].text) + _FRAME
    return Discussion(tuple(reversed(kept)), is_whole)
