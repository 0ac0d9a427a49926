"""Finds a lost draft when its `/ecos split` is read again, or when somebody ticks or revises it, and replies.

A 👍 has no webhook, so ecos does not wait for one. `/ecos approve` has a reply of its own.
"""

import re
from collections.abc import Sequence

from bot.basics.vocabulary import CommentId, DraftId, IssueRef, ItemState
from bot.features.agents.split_drafts.comment import parse_split_draft
from bot.features.plans.drafts.commands import Split
from bot.features.plans.drafts.comment_check import extract_draft_text
from bot.features.plans.drafts.comment_closing import CloseDraftComment, is_asking_for_approval
from bot.features.plans.drafts.table import OPEN_DRAFTS, find_draft_in_comment, list_open_drafts
from bot.github import changes, listing, reader
from bot.github.listing import FetchedComment
from bot.github.port import Call, Outcome
from bot.github.writes.marker import find_marker, is_kept_comment_marker
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
    ask_github,
)
from bot.orchestrator.inputs.reply_limit import decide_reply
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.draft import DraftPurpose
from bot.record.inbound import CommentWritten, Inbound
from bot.record.kind import kind
from bot.record.message import Message
from bot.record.observed import OTHER_PLACEHOLDER_USER_ID, CommandsReadLate, EarlierCommandOutcome
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)
_APPROVAL_COMMAND = re.compile(r"`/ecos approve ([0-9a-f]{8})`")


@kind("lost-proposal-seen")
class LostDraftSeen(FeatureDetail):
    """Records that ``comment`` asks to approve a draft which is not open. Without one, a request got no reply."""

    draft: DraftId | None = None
    comment: CommentId | None = None


@kind("proposal-lost")
class DraftLost(Message):
    """Says that a draft, or the request for one, is lost, and how to go on."""

    draft: DraftId | None
    is_planned_anew: bool

    def render(self, audience: Audience) -> str:
        return TEXTS[audience.language].draft_lost(draft=self.draft or "", is_planned_anew=self.is_planned_anew)


def decide_lost_draft(inbound: Inbound, situation: Situation) -> Decision:
    """Reply that a draft is lost, and mark it as closed, so that this is said once."""
    seen = situation.observed.details.get(LostDraftSeen)
    if seen is None or not isinstance(inbound, CommentWritten):
        return EMPTY_DECISION
    plan = inbound.item.id
    drafts = OPEN_DRAFTS.of(situation.known)
    is_planned_anew = any(
        drafts[draft_id].body is None for draft_id in list_open_drafts(plan, situation.known, DraftPurpose.SPLIT)
    )
    late = situation.observed.details.get(CommandsReadLate)
    has_run_before = late is not None and late.earlier is EarlierCommandOutcome.RAN
    is_revision = seen.draft is not None and is_planned_anew
    if not (seen.comment == inbound.comment.id or is_revision or (has_run_before and not is_planned_anew)):
        return EMPTY_DECISION
    closings = (CloseDraftComment(plan, seen.draft, DraftPurpose.SPLIT, False, seen.comment),) if seen.draft else ()
    return decide_reply(plan, DraftLost(seen.draft, is_planned_anew), situation) + Decision((), closings)


async def _search_for_lost_draft(request: GatherRequest, sources: GatherSources) -> GatheredDetails:
    """Read the thread, if the comment to decide may concern a draft that the log lacks."""
    written = request.inbound
    if not isinstance(written, CommentWritten) or written.imported or written.item.state is not ItemState.OPEN:
        return (), ()
    plan = written.item.id
    comment = written.comment
    splits = [command for command, _ in request.commands if isinstance(command, Split) and command.issue is None]
    is_before_start = comment.created_at < request.began
    is_edited_reply = written.edited and comment.author.id == request.app.user and not written.source.sender.bot
    if is_edited_reply and is_before_start and not find_draft_in_comment(plan, comment.id, request.state):
        replies = [reply for reply in await _fetch_replies(written, request, sources) if reply.id == comment.id]
    elif splits and is_before_start:
        replies = [reply for reply in await _fetch_replies(written, request, sources) if reply.id > comment.id]
        if not replies:
            return (LostDraftSeen(),), ()
    elif any(split.wish for split in splits) and not any(list_open_drafts(plan, request.state, DraftPurpose.SPLIT)):
        replies = await _fetch_replies(written, request, sources)
    else:
        return (), ()
    seen = _find_lost_draft(replies, request)
    return ((seen,) if seen else ()), ()


def _find_lost_draft(replies: Sequence[FetchedComment], request: GatherRequest) -> LostDraftSeen | None:
    """Return the newest draft of a split among ``replies``, if it awaits an approval that cannot count."""
    drafts = [reply for reply in replies if _proposes_issues(reply)]
    if not drafts:
        return None
    newest = drafts[-1]
    if newest.author.id != request.app.user or newest.created_at >= request.began:
        return None
    actions = (pending.action for pending in request.state.outbox.values())
    known = {
        *OPEN_DRAFTS.of(request.state),
        *(action.draft for action in actions if isinstance(action, CloseDraftComment)),
    }
    body = newest.body or ""
    for draft_id in map(DraftId, _APPROVAL_COMMAND.findall(body)):
        if draft_id not in known and is_asking_for_approval(draft_id, body):
            return LostDraftSeen(draft_id, newest.id)
    return None


def _proposes_issues(reply: FetchedComment) -> bool:
    split_draft = parse_split_draft(extract_draft_text(reply.body) or "")
    return bool(split_draft.issues or split_draft.unticked)


async def _fetch_replies(
    written: CommentWritten, request: GatherRequest, sources: GatherSources
) -> list[FetchedComment]:
    """Return the replies of this and any other installation of ecos in the thread, oldest first. Raises Outage."""
    repository = written.source.repository
    if repository is None or request.own is None:
        return []

    async def send(call: Call) -> Outcome:
        (outcome,) = await ask_github(sources, (call,), request.own)
        return outcome

    first_page_call = changes.build_issue_comments_call(request.own, IssueRef(repository.name, written.item.id.number))
    try:
        comments = await listing.fetch_all_pages(send, first_page_call, listing.read_comments)
    except reader.NotOffered:
        return []
    by_ecos = (comment for comment in comments if comment.author.id in (request.app.user, OTHER_PLACEHOLDER_USER_ID))
    return [comment for comment in by_ecos if not is_kept_comment_marker(find_marker(comment.body or ""))]


NEEDS = DecisionNeeds(lambda *_: (), ask=_search_for_lost_draft)
