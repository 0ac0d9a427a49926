"""Describes an agent's open question for the pages that offer to answer it."""

from typing import TypedDict

from bot.basics.vocabulary import IssueId, Permission, TextId
from bot.dashboard.operation import Operation
from bot.dashboard.page import Viewer, format_iso_time
from bot.dashboard.submitting import format_item_path
from bot.features.agents.tools.answering import MAX_ANSWER_LENGTH
from bot.features.oversight.review.data import NamedItem
from bot.state.feature_tables.holds import find_open_question
from bot.work.repairs import has_revert_failed


class QuestionRow(TypedDict):
    """An agent's open question, with what the form of its answer needs."""

    item: NamedItem
    target: str
    by: str
    text: str
    at: str | None
    not_planned: bool
    needs_no_change: bool
    has_revert_failed: bool
    may_drop: bool
    """Whether the viewer can give up the failed revert, and so keep the work in its repository."""
    version: TextId | None
    """Identifies the question. It is None if the viewer may not answer."""
    longest: int
    """The most characters of an answer."""


async def describe_open_question(viewer: Viewer, item: IssueId) -> QuestionRow | None:
    """Return the data about the open question of ``item`` for the template macro ``answer``, or None if it has none."""
    if (pending := find_open_question(item, viewer.audience.state)) is None:
        return None
    may_answer = await viewer.has_permission(Permission.TRIAGE, item.repo)
    has_failed = has_revert_failed(item, viewer.audience.state)
    return {
        "item": viewer.describe_item(item),
        "target": format_item_path(viewer, item),
        "by": str(pending.by),
        "text": viewer.audience.words(pending.text) or "",
        "at": format_iso_time(pending.at),
        "not_planned": pending.not_planned,
        "needs_no_change": pending.unchanged_in is not None,
        "has_revert_failed": has_failed,
        "may_drop": has_failed and await viewer.has_permission(Operation.DROP.permission, item.repo),
        "version": pending.text if may_answer else None,
        "longest": MAX_ANSWER_LENGTH,
    }
