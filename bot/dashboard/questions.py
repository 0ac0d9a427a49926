"""Describes an agent's open question for the pages that offer to answer it."""

from bot.dashboard.page import PageData, Viewer, format_iso_time
from bot.dashboard.submitting import format_item_path
from bot.features.claims.tools.answering import MAX_ANSWER_LENGTH
from bot.state.feature_tables.holds import find_open_question
from bot.vocabulary import IssueId, Permission


async def describe_open_question(viewer: Viewer, item: IssueId) -> PageData | None:
    """Return the data about the open question of ``item`` for the template macro ``answer``, or None if it has none."""
    if (pending := find_open_question(item, viewer.audience.state)) is None:
        return None
    may_answer = await viewer.has_permission(Permission.TRIAGE, item.repo)
    return {
        "item": viewer.describe_item(item),
        "target": format_item_path(viewer, item),
        "by": str(pending.by),
        "text": viewer.audience.words(pending.text) or "",
        "at": format_iso_time(pending.at),
        "not_planned": pending.not_planned,
        "needs_no_change": pending.unchanged_in is not None,
        "version": pending.text if may_answer else None,
        "longest": MAX_ANSWER_LENGTH,
    }
