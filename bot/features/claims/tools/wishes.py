"""Gives an agent the wishes for its plan that were sent to its issue before that had a pull request."""

from bot.api.caller import Caller
from bot.features.claims.repairs.wishes import describe_other_recipients
from bot.features.claims.tools.arguments import PlanComment
from bot.messaging.events.formats import format_timestamp
from bot.record.text import read_span
from bot.state.feature_tables.wishes import WISHES
from bot.text.hidden_text import strip_hidden_text
from bot.vocabulary import IssueId


def list_early_wishes(caller: Caller, issue: IssueId) -> list[PlanComment]:
    """List the wishes that belong to the task of ``issue``, the newest first."""
    return [
        {
            "on": str(caller.format_item_name(plan if plan.repo in caller.sees else issue)),
            "by": wish.by.login,
            "origin": "maintainer",
            "text": strip_hidden_text(words) + describe_other_recipients(wish, issue, caller.state),
            "at": format_timestamp(wish.at),
        }
        for plan, wishes in sorted(WISHES.of(caller.state).items())
        for wish in reversed(wishes)
        if issue in (*wish.pending, *wish.unbegun) and (words := read_span(wish.words, caller.get_stored_text))
    ]
