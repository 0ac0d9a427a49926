"""Finds a draft that is on GitHub although the log has no receipt for it yet.

That happens if the machine goes to sleep, or ecos ends, just after GitHub has accepted the comment.
"""

from bot.basics.errors import Outage
from bot.basics.vocabulary import CommentId, DraftId, IssueRef
from bot.features.plans.drafts.messages import DraftProposed
from bot.features.plans.drafts.table import list_open_drafts
from bot.github import changes, listing, reader
from bot.github.port import Call, Outcome
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.record.action import ActionId, Reply
from bot.record.inbound import CommentWritten
from bot.state.model import State


def find_draft_comment_in_outbox(draft_id: DraftId, state: State) -> ActionId | None:
    """Return the action that posts the draft's proposal, if that is not yet written or has no receipt."""
    for action_id, pending in state.outbox.items():
        if pending.settle_at is not None:  # It has a receipt, and only waits for a last check.
            continue
        if isinstance(pending.action, Reply) and DraftProposed(draft_id) in pending.action.messages:
            return action_id
    return None


async def fetch_posted_comment_id(
    action_id: ActionId, request: GatherRequest, sources: GatherSources
) -> CommentId | None:
    """Return the comment that an attempt of the action has posted, or None if GitHub lists none. Raises Outage."""
    pending = request.state.outbox[action_id]
    item = pending.action.item
    repository = request.state.repositories.get(item.repo)
    if pending.first_attempt is None or repository is None or repository.installation is None:
        return None

    async def send(call: Call) -> Outcome:
        (outcome,) = await ask_github(sources, (call,), request.own)
        return outcome

    thread = IssueRef(repository.snapshot.name, item.number)
    first_page_call = changes.build_issue_comments_call(repository.installation, thread)
    try:
        comments = await listing.fetch_all_pages(send, first_page_call, listing.read_comments)
    except reader.NotOffered:
        return None
    for comment in comments:
        if request.is_reply_of_action(action_id, comment.author.id, comment.body or ""):
            return comment.id
    return None


async def postpone_edit_until_receipt(edit: CommentWritten, request: GatherRequest, sources: GatherSources) -> None:
    """Raise Outage if the edited comment is a draft whose receipt is not yet in the log.

    The rules recognise a draft by its receipt, so they would drop the edit. The receipt follows as soon as
    ecos has looked for the comment of its unfinished write.
    """
    for draft_id in list_open_drafts(edit.item.id, request.state):
        action_id = find_draft_comment_in_outbox(draft_id, request.state)
        if action_id is None:
            continue
        if await fetch_posted_comment_id(action_id, request, sources) == edit.comment.id:
            raise Outage("the edited draft is not yet recorded as posted")
