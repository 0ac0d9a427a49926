"""Gives an agent the instructions of ``/ecos repair TEXT`` commands that it would not find on the pull request."""

from collections.abc import Iterable, Mapping, Sequence

from bot.api.caller import Caller
from bot.basics.vocabulary import CommentId, IssueId
from bot.features.agents.repairs.evidence import add_comment_location
from bot.features.agents.repairs.plan_feedback import describe_other_recipients, find_plan_feedback_of_request
from bot.features.agents.tools.plan_feedback import list_preceding_exchange
from bot.github.evidence.job_log import clean_output
from bot.github.feedback import LineComment
from bot.messaging.events.formats import format_timestamp
from bot.record.clients import FEEDBACK_REASONS
from bot.record.text import read_span
from bot.runner_api.pull_rows import ReviewRow
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.repair_causes import list_open_repair_requests, list_postponed_requests
from bot.state.feature_tables.repairs import LinePlace
from bot.state.feature_tables.replies import AgentReply, list_standing_replies
from bot.state.feature_tables.shared_runs import list_pull_members
from bot.state.model import State
from bot.state.own_texts import read_words_for_agent
from bot.text.hidden_text import strip_invisible_characters

MAX_EARLIER_REPLIES = 3


async def list_repair_instructions(
    caller: Caller, pull: IssueId, reader: IssueId | None, line_comments: Mapping[CommentId, LineComment]
) -> list[ReviewRow]:
    """Return the texts of the open repair requests for ``pull`` that its thread lacks, the newest first.

    For the agent of the issue ``reader``, the requests that wait for the repairs of other issues are left out.
    """
    state = caller.state
    postponed = list_postponed_requests(pull, reader, state) if reader else []
    requests = [request for request in list_open_repair_requests(pull, state) if request not in postponed]
    rows = []
    for request in reversed(requests):
        if (feedback := request.wish) is None:
            continue
        if caller.get_stored_text(feedback.words.text) is None:  # Its comment was deleted.
            continue
        words = read_words_for_agent(feedback.words, feedback.by.login, state, caller.get_stored_text)
        passage = await caller.attribute_text(words, feedback.by, pull.repo)
        row = ReviewRow(
            pull_request=str(caller.format_item_name(pull)),
            by=feedback.by.login,
            origin=passage.origin,
            at=format_timestamp(request.at),
            text=passage.get_readable_text(),
        )
        if request.issue:
            row["issue"] = str(caller.format_item_name(request.issue))
        if feedback.place:
            _add_place(row, feedback.place, caller)
        elif request.comment and request.comment in line_comments:
            add_comment_location(row, line_comments[request.comment])
            row["path_origin"] = "agent"
        rows.append(row)
        if row["text"] and (found := find_plan_feedback_of_request(request.key, state)):
            plan, feedback_on_plan, recipient = found
            row["text"] += describe_other_recipients(feedback_on_plan, recipient, state)
            rows += (
                ReviewRow(
                    pull_request=row["pull_request"],
                    by=said["by"],
                    origin=said["origin"],
                    at=said["at"],
                    text=said["text"],
                    is_settled=True,
                )
                for said in list_preceding_exchange(caller, plan, feedback_on_plan, recipient)
            )
    is_for_whole_pull = reader is None or has_feedback_for_whole_pull(pull, reader, state)
    replies = [reply for reply in list_standing_replies(pull, state) if is_for_whole_pull or reply.issue == reader]
    return rows + await _list_settled_feedback(caller, pull, replies)


def has_feedback_for_whole_pull(pull: IssueId, reader: IssueId, state: State) -> bool:
    """Return whether a repair for the issue ``reader`` answers somebody's request about all of ``pull``."""
    postponed = list_postponed_requests(pull, reader, state)
    requests = (request for request in list_open_repair_requests(pull, state) if request not in postponed)
    return any(not request.issue for request in requests if request.flaw in FEEDBACK_REASONS)


def list_comments_passed_to_others(
    caller: Caller, pull: IssueId, reader: IssueId, line_comments: Iterable[LineComment]
) -> list[LineComment]:
    """List those of ``line_comments`` that a person has sent from the review page to another issue than ``reader``."""
    state = caller.state
    plan_feedback = (request.wish for request in list_postponed_requests(pull, reader, state))
    feedback_items = [
        (feedback.place.path, feedback.words) for feedback in plan_feedback if feedback and feedback.place
    ]
    runs = (AGENT_RUNS.of(state).get(issue) for issue in list_pull_members(pull, state) if issue != reader)
    triggers = (trigger for run in runs if run for attempt in run.attempts for trigger in attempt.triggers)
    feedback_items += ((trigger.path, trigger.wish) for trigger in triggers if trigger.path and trigger.wish)
    get_text = caller.get_stored_text
    sent = {(read_span(path, get_text), *read_span(words, get_text).split()) for path, words in feedback_items}
    return [comment for comment in line_comments if (comment.path, *(comment.body or "").split()) in sent]


async def _list_settled_feedback(caller: Caller, pull: IssueId, replies: Sequence[AgentReply]) -> list[ReviewRow]:
    """Return the last ``replies`` and their remarks, the newest first, since a new feedback may refer to them."""
    rows = []
    for _, attempt in reversed(replies[-MAX_EARLIER_REPLIES:]):
        reply = caller.get_stored_text(attempt.reply) if attempt.reply else None
        texts = [(reply, ClaimHolder(agent=attempt.profile), attempt.ended or attempt.began)]
        for trigger in attempt.triggers:
            if trigger.wish:
                words = read_words_for_agent(trigger.wish, trigger.login, caller.state, caller.get_stored_text)
                texts.append((words, ClaimHolder(login=trigger.login), trigger.at))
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
    row["path_origin"] = "agent"  # An agent may have named the file, even in a person's pull request.
    row["line"] = place.line
    row["commit"] = place.commit
    row["hunk"] = clean_output(read_span(place.code, caller.get_stored_text))
    if place.on_base:
        row["on_base"] = True
