"""Gives an agent the instructions of ``/ecos repair WORDS`` commands that it would not find on the pull request."""

from bot.api.caller import Caller
from bot.features.claims.repairs.rows import ReviewRow
from bot.messaging.events.formats import format_timestamp
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.repairs import (
    find_issue_for_repair,
    list_open_repair_requests,
    list_requests_of_other_issues,
)
from bot.vocabulary import IssueId


async def list_repair_instructions(caller: Caller, pull: IssueId) -> list[ReviewRow]:
    """Return the texts of the open repair requests for ``pull`` that were written elsewhere, the newest first.

    During a repair, the requests that wait for the repairs of other issues are left out.
    """
    state = caller.state
    issue = find_issue_for_repair(pull, state)
    postponed = []
    if issue and (claim := CLAIMS.of(state).get(issue)) and claim.is_repairing:
        postponed = list_requests_of_other_issues(pull, issue, state)
    rows = []
    for request in reversed(list_open_repair_requests(pull, caller.state)):
        if (wish := request.wish) is None or request in postponed:
            continue
        if (text := caller.get_stored_text(wish.words.text)) is None:  # Its comment was deleted.
            continue
        passage = await caller.attribute_text(
            text[wish.words.start : wish.words.end], wish.by, pull.repo
        )
        row = ReviewRow(
            pull_request=str(caller.format_item_name(pull)),
            by=wish.by.login,
            origin=passage.origin,
            at=format_timestamp(request.at),
            text=passage.get_readable_text(),
        )
        if request.issue:
            row["issue"] = str(caller.format_item_name(request.issue))
        rows.append(row)
    return rows
