"""The table of the items that may be a plan's work although nobody has linked them.

They are no links, so no gate, merge, agent or copy to GitHub can see them. ``bot/work/suggestions.py`` reads the table.
"""

from enum import StrEnum

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Instant, IssueId
from bot.record.text import Span
from bot.state.tables import FeatureTable, prefer_new_item_row


class ModelVerdict(StrEnum):
    """What a model has said about a suggestion, under ``--link-theory --auto-update``."""

    CONFIRMED = "confirmed"
    REJECTED = "rejected"


class Suggestion(Record):
    """An item that may be work of a plan, with what it matches. That may be the whole plan."""

    item: IssueId
    listed_at: Instant
    passage: Span | None = None
    """The line or task of the plan's description that the item matches."""
    part: IssueId | None = None
    """The work of the plan that the item resembles."""
    implements_part: bool = False
    """Whether the item is a pull request that is suggested for the open issue ``part``, and not for the plan itself."""
    verdict: ModelVerdict | None = None
    has_approved_text: bool = False
    """Whether the item's text was approved when it was compared. An outsider may have written it, and may edit it."""

    @property
    def solved_issue(self) -> IssueId | None:
        """The issue that the item seems to implement, or None if it is suggested for the plan itself."""
        return self.part if self.implements_part else None


Suggestions = tuple[Suggestion, ...]


def _update_after_transfer(suggestions: Suggestions, old: IssueId, new: IssueId) -> Suggestions:
    # The new item may have been suggested before the news of its transfer came.
    has_old_row = any(suggestion.item == old for suggestion in suggestions)
    moved = tuple(
        replace(
            suggestion,
            item=new if suggestion.item == old else suggestion.item,
            part=new if suggestion.part == old else suggestion.part,
        )
        for suggestion in suggestions
        if not (has_old_row and suggestion.item == new)
    )
    return suggestions if moved == suggestions else moved


PLAN_SUGGESTIONS = FeatureTable(
    "plan-suggestions", IssueId, Suggestions, moved=_update_after_transfer, carried=prefer_new_item_row
)
"""For each plan, its suggestions, the oldest first. Some may have been linked, rejected or hidden since."""
