"""Says under which keys the log has the report of a draft, and its copy of a session's notes."""

from bot.basics.vocabulary import CommentId, DraftId, IssueId
from bot.record.text import CREW_COMMENT_ID, Place

_FIRST_NOTES_ID = CREW_COMMENT_ID - 1


def make_report_cause(draft: DraftId) -> str:
    """Return the cause under which the final report of ``draft`` is logged."""
    return f"crew:{draft}:report"


def make_notes_place(draft_id: DraftId, item: IssueId) -> Place:
    """Return the place in the side table for the texts of a draft with notes, so that they can be erased on their own.

    The place has a made-up comment id. Like that of a review or a review comment, it is negative.
    """
    return Place(item.repo, item.number, CommentId(_FIRST_NOTES_ID - int(draft_id, 16)))


def read_draft_id(comment: CommentId) -> DraftId:
    """Return the draft whose notes would have the id ``comment``. Only the log tells whether there is such a draft."""
    return DraftId(f"{_FIRST_NOTES_ID - comment:08x}")
