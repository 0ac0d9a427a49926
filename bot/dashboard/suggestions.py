"""The suggestions on a plan's page, and the buttons that confirm and reject them."""

from typing import TypedDict

from bot.basics.vocabulary import IssueId
from bot.commands.item_lists import MAX_ITEMS_PER_LINE
from bot.dashboard.page import Forbidden, Request, Viewer
from bot.dashboard.paging import FirstRows
from bot.dashboard.submitting import (
    PageOutdated,
    authorize_form_item,
    format_item_path,
    raise_if_refused,
    submit_for_decision,
)
from bot.dashboard.translation import message
from bot.features.oversight.review.data import NamedItem
from bot.features.plans.links.texts import SuggestionsLinked
from bot.orchestrator.say.suggestions import read_matched_passage
from bot.record.inbound import DashboardCommandSubmitted
from bot.state.feature_tables.suggestions import ModelVerdict, Suggestion
from bot.state.views import get_issue_ref
from bot.work.suggestions import list_newest_suggestions

MAX_LISTED_SUGGESTIONS = MAX_ITEMS_PER_LINE
"""One command confirms all that the page lists."""
_NO_RIGHT_FOR_PULL_MESSAGE = message(
    "A pull request was not linked to its issue. That needs triage access to the repository of one of the two."
)


class SuggestionRow(TypedDict):
    """An item that may be a plan's work, with what it matches."""

    item: NamedItem
    has_passage: bool
    passage: str | None
    """The words that the item matches. They are missing once they are erased."""
    part: NamedItem | None
    implements_part: bool
    model_verdict: ModelVerdict | None
    version: str
    """Names the suggestion in a form. It changes if the item is suggested for something else."""


def list_suggestion_rows(plan: IssueId, viewer: Viewer) -> FirstRows[SuggestionRow]:
    suggestions = list_newest_suggestions(plan, viewer.audience.work)
    rows = [describe_suggestion(suggestion, plan, viewer) for suggestion in suggestions[:MAX_LISTED_SUGGESTIONS]]
    return {"rows": rows, "more": len(suggestions) - len(rows)}


def describe_suggestion(suggestion: Suggestion, plan: IssueId, viewer: Viewer) -> SuggestionRow:
    return {
        "item": viewer.describe_item(suggestion.item),
        "has_passage": suggestion.passage is not None,
        "passage": read_matched_passage(suggestion, plan, viewer.audience),
        "part": viewer.describe_item(suggestion.part) if suggestion.part else None,
        "implements_part": suggestion.implements_part,
        "model_verdict": suggestion.verdict,
        "version": _format_version(suggestion, viewer),
    }


def _format_version(suggestion: Suggestion, viewer: Viewer) -> str:
    return f"{format_item_path(viewer, suggestion.item)}@{suggestion.listed_at}"


async def handle_suggestions(viewer: Viewer, request: Request, *, command: str) -> None:
    """Give ``command`` in the plan's thread for those suggestions that the form names and that still stand.

    For an item that somebody has confirmed meanwhile, ``unlink`` would remove the link.
    """
    assert viewer.user is not None
    plan = await authorize_form_item(viewer, request)
    versions = request.form.get("version", "").split()
    names = [
        str(get_issue_ref(viewer.audience.state, suggestion.item))
        for suggestion in list_newest_suggestions(plan, viewer.audience.work)
        if _format_version(suggestion, viewer) in versions
    ]
    if not names:
        raise PageOutdated
    answers = await submit_for_decision(request.parts, DashboardCommandSubmitted(plan, viewer.user, (command, *names)))
    raise_if_refused(answers, plan, viewer)
    if any(isinstance(answer, SuggestionsLinked) and answer.refused for answer in answers):
        raise Forbidden(_NO_RIGHT_FOR_PULL_MESSAGE)
