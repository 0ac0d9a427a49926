"""Finds out whether a person has said something about an attempt's work that its agent has not read.

The finished work is then not published. As after an edit of the issue, the next agent goes on from it.
"""

from collections.abc import Container

from bot.api.caller import Caller
from bot.api.comments import fetch_thread, get_comment_id, has_words_of_person
from bot.api.feedback import ThreadReader
from bot.basics.vocabulary import CommentId, IssueId
from bot.features.agents.runs.repair_triggers import build_request_trigger
from bot.features.agents.tools.pull_report import list_maintainer_texts
from bot.record.clients import FEEDBACK_REASONS, PUBLISHING_FAULTS
from bot.record.text import read_span
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.bookings import AttemptBooking
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.comment_receipts import get_receipt, name_comment_version, name_plan_feedback_version
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK
from bot.state.feature_tables.repair_causes import list_open_repair_requests, list_postponed_requests
from bot.state.model import State

LATE_FEEDBACK_MESSAGE = (
    "feedback came meanwhile, so the next attempt goes on from this work. Only one of the two counts"
)


async def has_late_remark(caller: Caller, booking: AttemptBooking) -> bool:
    """Return whether a request, feedback or a maintainer's comment came too late for the prompt of ``booking``.

    A comment that GitHub does not list now is missed here, and the review shows it as unanswered.
    """
    state = caller.state
    item = booking.item
    run = AGENT_RUNS.of(state).get(item)
    claim = CLAIMS.of(state).get(item)
    if run is None or claim is None or run.is_scripted:  # A script reads no words.
        return False
    pull = claim.pull if booking.is_repair else None
    if pull and _has_late_request(pull, booking, run, state):
        return True
    if not booking.time:  # No agent has run, so no prompt was too early.
        return False
    receipt = get_receipt(item, booking.token, state)
    known = {*receipt.versions, *receipt.shortened}
    return _has_late_plan_feedback(caller, item, known) or await _has_late_comment(caller, item, pull, known)


def _has_late_request(pull: IssueId, booking: AttemptBooking, run: Run, state: State) -> bool:
    """Return whether a person's request for this repair came after its work was begun.

    That of an agent waits for the next repair, which counts, since two agents could otherwise talk for ever.
    """
    worked = run.attempts[-1]
    if not booking.time and len(run.attempts) > 1 and run.attempts[-2].ending in PUBLISHING_FAULTS:
        worked = run.attempts[-2]  # This attempt only publishes what that one has finished.
    postponed = list_postponed_requests(pull, booking.item, state)
    return any(
        build_request_trigger(request) not in worked.triggers
        for request in list_open_repair_requests(pull, state)
        if request.flaw in FEEDBACK_REASONS and not request.by_agent and request not in postponed
    )


def _has_late_plan_feedback(caller: Caller, item: IssueId, known: Container[str]) -> bool:
    return any(
        name_plan_feedback_version(feedback) not in known
        for plan_feedback in PLAN_FEEDBACK.of(caller.state).values()
        for feedback in plan_feedback
        if item in feedback.pending and read_span(feedback.words, caller.get_stored_text)
    )


async def _has_late_comment(caller: Caller, item: IssueId, pull: IssueId | None, known: Container[str]) -> bool:
    """Ask GitHub for the comments on ``item`` and on ``pull``, since a poll or a webhook may still be on its way."""
    reader = ThreadReader(item, caller.get_stored_text)

    def is_news(comment: CommentId, body: str, thread: IssueId) -> bool:
        if name_comment_version(comment, body) in known:
            return False
        return has_words_of_person(body, thread, caller.state, reader, counts_feedback=True, counts_thanks=False)

    for comment in (await fetch_thread(item, caller.state, caller.access.github.send, reader)).comments:
        if is_news(comment.id, comment.body, item) and await comment.read_maintainer_text(caller):
            return True
    if pull is None:
        return False
    texts = await list_maintainer_texts(caller, pull, item)
    return any(is_news(get_comment_id(text), text.body or "", pull) for text in texts)
