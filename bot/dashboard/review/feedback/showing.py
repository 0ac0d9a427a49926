"""Collects the feedback and comments for a page of a review, and the warnings for the page of a merge."""

import asyncio
from collections.abc import Iterable, Sequence
from contextlib import suppress
from copy import replace
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.basics.vocabulary import IssueId, Permission
from bot.dashboard.page import BotParts, Request, Viewer
from bot.dashboard.review.changes import MAX_FETCHED_PULLS
from bot.dashboard.review.feedback.comments import CommentFetcher
from bot.dashboard.review.feedback.rows import FeedbackRow, PageFeedback
from bot.dashboard.review.feedback.unsent import Feedback, Line, UnsentFeedback
from bot.dashboard.review.proofs import may_read_code
from bot.dashboard.submitting import format_item_path
from bot.features.agents.repairs.plan_feedback import FEEDBACK_KEY_PREFIX
from bot.features.pulls.merging.request.repair_advice import may_offer_repair
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS
from bot.record.text import read_span
from bot.state.feature_tables.claims import list_issues_closed_by
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import get_right_to_ask
from bot.state.model import State
from bot.system.tasks import wait_for
from bot.work.plan_feedback import takes_plan_feedback

COMMENTS_TIMEOUT_SECONDS = 5.0
SHORT_COMMENTS_TIMEOUT_SECONDS = 0.2
"""A page with more than ``MAX_FETCHED_PULLS`` waits only this long. The fetches go on for its next load."""


@dataclass(frozen=True, slots=True)
class UnsentCount:
    review: str
    count: int


async def describe_feedback(viewer: Viewer, request: Request, plan: IssueId, pulls: Sequence[IssueId]) -> PageFeedback:
    """Return the data of ``feedback.html`` for a page that shows ``pulls`` in the review of ``plan``."""
    state = viewer.audience.state
    shown = describe_unsent(UnsentFeedback(request.parts, viewer, plan))
    shown.picked_file = request.query.get("pick", "")
    if state.app and state.app.is_accountless_scan:  # Its pages ask GitHub nothing.
        return shown
    shown.takes_wish = takes_plan_feedback(plan, state) and await viewer.has_permission(Permission.TRIAGE, plan.repo)
    readable = [pull for pull in pulls if await may_read_code(pull.repo, viewer)]
    fetcher = request.parts.get_shared(CommentFetcher)
    is_small = len(readable) <= MAX_FETCHED_PULLS
    timeout = COMMENTS_TIMEOUT_SECONDS if is_small else SHORT_COMMENTS_TIMEOUT_SECONDS
    unread_first = sorted(readable, key=lambda pull: fetcher.get_comments(pull).is_complete)
    with suppress(TimeoutError, Outage):
        await wait_for(asyncio.gather(*map(fetcher.refresh_comments, unread_first[:MAX_UNPACED_PULLS])), timeout)
    for pull in readable:
        path = format_item_path(viewer, pull)
        may_ask = may_offer_repair(pull, state) and await viewer.has_permission(
            get_right_to_ask(pull, state), pull.repo
        )
        if may_ask:
            shown.open_pulls.append(path)
            shown.rows += map_sent_feedback(pull, viewer, state).values()
        comments = fetcher.get_comments(pull)
        if not comments.is_complete:
            shown.unread_pulls.append(path)
        taken = {(row.remark.pull, row.remark.line, row.remark.text) for row in shown.rows}
        for row in comments.rows:
            is_taken = (path, row.remark.line, row.remark.text) in taken
            shown.rows.append(replace(row, may_pass_on=row.may_pass_on and may_ask and not is_taken))
    return shown


def describe_unsent(unsent: UnsentFeedback) -> PageFeedback:
    rows = [FeedbackRow(kind="unsent", remark=feedback, refusal=refusal) for feedback, refusal in unsent.load().items()]
    return PageFeedback(review=format_item_path(unsent.viewer, unsent.plan), rows=rows)


def map_sent_feedback(pull: IssueId, viewer: Viewer, state: State) -> dict[str, FeedbackRow]:
    """Return the feedback on ``pull`` that no repair has answered yet, by the keys of its requests."""
    rows = {}
    words = viewer.audience.words
    for request in list_open_repair_requests(pull, state):
        sent = request.wish
        if sent is None or not request.key.startswith(FEEDBACK_KEY_PREFIX):
            continue
        line = None
        if place := sent.place:
            line = Line(
                commit=place.commit,
                path=read_span(place.path, words),
                number=place.line,
                on_base=place.on_base,
                code=read_span(place.code, words),
            )
        issue = format_item_path(viewer, request.issue) if request.issue else ""
        feedback = Feedback(format_item_path(viewer, pull), issue, line, read_span(sent.words, words))
        rows[request.key] = FeedbackRow(kind="sent", remark=feedback, by=sent.by.login)
    return rows


def count_unsent_feedback(viewer: Viewer, parts: BotParts, items: Iterable[IssueId]) -> list[UnsentCount]:
    """Count the viewer's unsent feedback in the reviews of ``items``, of their issues, and of the plans above."""
    state = viewer.audience.state
    own = {related for item in items for related in (item, *list_issues_closed_by(item, state))}
    reviews = own.union(*map(viewer.audience.work.find_ancestors, own))
    return [
        UnsentCount(format_item_path(viewer, review), len(feedback_items))
        for review in sorted(reviews)
        if review in state.items and (feedback_items := UnsentFeedback(parts, viewer, review).load())
    ]
