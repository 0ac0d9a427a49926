"""Gives an agent the instructions of ``/ecos repair WORDS`` commands that it would not find on the pull request."""

from bot.api.caller import Caller
from bot.features.claims.repairs.rows import ReviewRow
from bot.features.claims.repairs.wishes import describe_other_recipients, find_wish_of_request
from bot.features.claims.tools.wishes import list_preceding_exchange
from bot.github.evidence.job_log import clean_output
from bot.messaging.events.formats import format_timestamp
from bot.record.text import read_span
from bot.state.feature_tables.claims import CLAIMS, ClaimHolder
from bot.state.feature_tables.repairs import (
    LinePlace,
    find_issue_for_repair,
    list_open_repair_requests,
    list_postponed_requests,
)
from bot.state.feature_tables.replies import list_standing_replies
from bot.text.hidden_text import strip_invisible_characters
from bot.vocabulary import IssueId

MAX_EARLIER_REPLIES = 3


async def list_repair_instructions(caller: Caller, pull: IssueId) -> list[ReviewRow]:
    """Return the texts of the open repair requests for ``pull`` that were written elsewhere, the newest first.

    During a repair, the requests that wait for the repairs of other issues are left out.
    """
    state = caller.state
    issue = find_issue_for_repair(pull, state)
    postponed = []
    if issue and (claim := CLAIMS.of(state).get(issue)) and claim.is_repairing:
        postponed = list_postponed_requests(pull, issue, state)
    rows = []
    for request in reversed(list_open_repair_requests(pull, caller.state)):
        if (wish := request.wish) is None or request in postponed:
            continue
        if (text := caller.get_stored_text(wish.words.text)) is None:  # Its comment was deleted.
            continue
        passage = await caller.attribute_text(text[wish.words.start : wish.words.end], wish.by, pull.repo)
        row = ReviewRow(
            pull_request=str(caller.format_item_name(pull)),
            by=wish.by.login,
            origin=passage.origin,
            at=format_timestamp(request.at),
            text=passage.get_readable_text(),
        )
        if request.issue:
            row["issue"] = str(caller.format_item_name(request.issue))
        if wish.place:
            _add_place(row, wish.place, caller)
        rows.append(row)
        if row["text"] and (found := find_wish_of_request(request.key, state)):
            plan, plan_wish, recipient = found
            row["text"] += describe_other_recipients(plan_wish, recipient, state)
            rows += (
                ReviewRow(
                    pull_request=row["pull_request"],
                    by=said["by"],
                    origin=said["origin"],
                    at=said["at"],
                    text=said["text"],
                    is_settled=True,
                )
                for said in list_preceding_exchange(caller, plan, plan_wish, recipient)
            )
    return rows + await _list_settled_remarks(caller, pull)


async def _list_settled_remarks(caller: Caller, pull: IssueId) -> list[ReviewRow]:
    """Return the last replies and their remarks, the newest first, since a new remark may refer to them."""
    rows = []
    for _, attempt in reversed(list_standing_replies(pull, caller.state)[-MAX_EARLIER_REPLIES:]):
        reply = caller.get_stored_text(attempt.reply) if attempt.reply else None
        texts = [(reply, ClaimHolder(agent=attempt.profile), attempt.ended or attempt.began)]
        texts += [
            (read_span(trigger.wish, caller.get_stored_text), ClaimHolder(login=trigger.login), trigger.at)
            for trigger in attempt.triggers
            if trigger.wish
        ]
        for text, author, written_at in texts:
            passage = await caller.attribute_text(text, author, pull.repo)
            row = ReviewRow(
                pull_request=str(caller.format_item_name(pull)),
                by=passage.by,
                origin=passage.origin,
                at=format_timestamp(written_at),
                text=passage.get_readable_text(),
                is_settled=True,
            )
            rows.append(row)
    return rows


def _add_place(row: ReviewRow, place: LinePlace, caller: Caller) -> None:
    row["path"] = strip_invisible_characters(read_span(place.path, caller.get_stored_text))
    row["path_origin"] = "agent"  # Only an agent's pull request takes remarks.
    row["line"] = place.line
    row["commit"] = place.commit
    row["hunk"] = clean_output(read_span(place.code, caller.get_stored_text))
    if place.on_base:
        row["on_base"] = True
