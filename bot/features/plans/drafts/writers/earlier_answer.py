"""Finds a draft's proposal that is on GitHub but not in the log, so that it is not posted twice.

That happens if the draft was being written when a backup was made, or if ecos stopped before it had reacted
to the command.
"""

from functools import partial

from bot.basics.vocabulary import CommentId, IssueRef
from bot.features.plans.drafts.comment_closing import is_asking_for_approval
from bot.features.plans.drafts.inbounds import DraftReport
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.github import changes, listing, reader
from bot.github.own.attribution import OTHER_ECOS_ACCOUNT
from bot.github.port import Call, Outcome
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.record.action import make_action_id
from bot.record.detail import FeatureDetail
from bot.record.draft_keys import make_report_cause
from bot.record.kind import kind


@kind("draft-answered-before")
class AnsweredBefore(FeatureDetail):
    """Records that ``comment`` on GitHub has already answered the command that requested a draft."""

    comment: CommentId
    is_open: bool
    """Whether the comment is a draft of this ecos that nobody has approved or rejected yet."""
    edited: bool


async def _find_earlier_answer(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Search the thread for a comment that already answers a draft which was requested before this leader started."""
    report = asked.inbound
    if not isinstance(report, DraftReport):
        return (), ()
    draft = OPEN_DRAFTS.of(asked.state).get(report.draft)
    if draft is None or draft.at >= asked.began or asked.own is None:
        return (), ()
    name = asked.state.repositories[report.item.repo].snapshot.name
    call = changes.build_issue_comments_call(asked.own, IssueRef(name, report.item.number))
    try:
        comments = await listing.fetch_all_pages(partial(_send_call, asking), call, listing.read_comments)
    except reader.NotOffered:
        return (), ()
    action_id = make_action_id(make_report_cause(report.draft), 0)
    for comment in reversed(comments):
        body = comment.body or ""
        if comment.author.id == OTHER_ECOS_ACCOUNT["id"] and f"`{report.draft}`" in body:
            return (AnsweredBefore(comment.id, is_open=False, edited=False),), ()
        if asked.is_reply_of_action(action_id, comment.author.id, body):
            edited = comment.updated_at != comment.created_at
            return (AnsweredBefore(comment.id, is_asking_for_approval(report.draft, body), edited),), ()
    return (), ()


async def _send_call(asking: GatherSources, call: Call) -> Outcome:
    (outcome,) = await ask_github(asking, (call,))
    return outcome


NEEDS = DecisionNeeds(lambda *_: (), ask=_find_earlier_answer)
