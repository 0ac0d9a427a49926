"""Finds a proposal that is on GitHub although the log has no receipt for it yet.

That happens if the machine goes to sleep, or ecos ends, just after GitHub has accepted the comment.
"""

from functools import partial

from bot.features.drafts.messages import DraftProposed
from bot.github import changes, listing
from bot.github.port import Call, Outcome
from bot.github.writes.marker import build_reply_marker, find_marker
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources, ask_github
from bot.record.action import ActionId, Reply
from bot.state.model import State
from bot.vocabulary import CommentId, DraftId, IssueRef


def find_proposal_in_outbox(draft_id: DraftId, state: State) -> ActionId | None:
    """Return the action that posts the draft's proposal, if that is not yet written or has no receipt."""
    for action_id, pending in state.outbox.items():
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
    parse_page = partial(changes.parse_entries, shape=changes.ChangedComment, subject="comments")
    marker = build_reply_marker(action_id)
    for entry in await listing.fetch_all_pages(send, first_page_call, parse_page):
        comment = entry.read
        is_by_ecos = comment.user is not None and comment.user.id == request.app.user
        if is_by_ecos and find_marker(comment.body or "") == marker:
            return CommentId(comment.id)
    return None
