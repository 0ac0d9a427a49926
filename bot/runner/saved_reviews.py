"""Defines what a runner saves of the reviews of unpublished work, so that a restart pays for nothing twice."""

from dataclasses import dataclass

from bot.record.proof import ModelReview
from bot.runner.git.record import WorkspaceRecord


@dataclass(slots=True)
class SavedReviews:
    """The reviews of the first work or of one repair, for one text of its issue."""

    turn: int
    """The number of the repair, or 0 for the first work. The name is stored on the runner's disk."""
    text_digest: str
    newest: ModelReview | None = None
    tree: str = ""
    """The id of the files that ``newest`` is about."""
    answered: ModelReview | None = None
    """The review for which the author has had its chance, with its objection."""
    is_objection_unread: bool = False
    seconds: float = 0
    dollars: float | None = 0
    """The reported cost of all reviews, or None if the bot has assumed that of one."""
    start: str = ""
    """The commit from which the work in ``tree`` starts."""


@dataclass(slots=True)
class WorkBeforeFix:
    """The tested work, which is published if the author's fix fails. It is kept until that has passed its tests."""

    record: WorkspaceRecord
    summary: str
    has_author_finished: bool = False
