"""Finds a draft's proposal that the log lacks, so that it is not repeated.

The draft was being written when a backup was made, or ecos stopped before it had reacted to the command.
"""

from functools import partial

from bot.features.drafts.closing import asks_for_approval
from bot.features.drafts.inbounds import DraftReport, report_cause
from bot.features.drafts.table import OPEN
from bot.github import listing, reader
from bot.github.own.attribution import ANOTHER
from bot.github.port import Call, Outcome
from bot.github.writes.marker import marker_of, reply_marker
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.record.action import make_action_id
from bot.record.detail import Detail
from bot.record.kind import kind
from bot.vocabulary import CommentId


@kind("draft-answered-before")
class AnsweredBefore(Detail):
    """``comment`` answered the same command. ``is_open``: it is an own proposal that nobody has judged."""

    comment: CommentId
    is_open: bool
    edited: bool


async def _find_earlier_answer(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    report = asked.inbound
    if not isinstance(report, DraftReport):
        return (), ()
    draft = OPEN.of(asked.state).get(report.draft)
    if draft is None or draft.at >= asked.began or asked.own is None:
        return (), ()
    name = asked.state.repositories[report.item.repo].snapshot.name
    path = f"{reader.repository_path(name)}/issues/{report.item.number}/comments"
    call = Call(asked.own, "GET", path, (("per_page", "100"),))
    try:
        comments = await listing.whole(partial(_send, asking), call, listing.read_comments)
    except reader.NotOffered:
        return (), ()
    marker = reply_marker(make_action_id(report_cause(report.draft), 0))
    for comment in reversed(comments):
        body = comment.body or ""
        if comment.author.id == ANOTHER["id"] and f"`{report.draft}`" in body:
            return (AnsweredBefore(comment.id, is_open=False, edited=False),), ()
        if comment.author.id == asked.app.user and marker_of(body) == marker:
            edited = comment.updated_at != comment.created_at
            return (AnsweredBefore(comment.id, asks_for_approval(report.draft, body), edited),), ()
    return (), ()


async def _send(asking: GatherSources, call: Call) -> Outcome:
    (outcome,) = await ask_github(asking, (call,))
    return outcome


NEEDS = DecisionNeeds(lambda *_: (), ask=_find_earlier_answer)
