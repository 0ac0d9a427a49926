"""Deletes ecos's replies and reactions in a thread that it leaves."""

from bot.basics.vocabulary import Instant
from bot.github.writes.classify import postpone_or_give_up
from bot.github.writes.marker import build_reply_marker, find_marker, hash_text, strip_marker
from bot.github.writes.own_comments import DeletedComments, FetchedComment, Found, delete_comments, find_own_comments
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, Unreact
from bot.record.detail import Details
from bot.record.inbound import Inbound
from bot.record.leaving import DeleteReplies, EditedRepliesKept, LeaveThreadRequested


def clean_up_left_thread(inbound: Inbound, situation: Situation) -> Decision:
    """Decide to delete ecos's replies and reactions in a thread that the operator had ecos leave."""
    if not isinstance(inbound, LeaveThreadRequested):
        return EMPTY_DECISION
    item = inbound.item
    actions: list[Action] = [DeleteReplies(item, inbound.replies)] if inbound.replies else []
    actions += (Unreact(item, *reaction) for reaction in inbound.reactions)
    return Decision((), tuple(actions))


async def delete_replies(task: WriteTask) -> WriteResult:
    """Delete ecos's replies in a thread, except those that a person has edited.

    The replies are found by their markers, which also works after a transfer. If a reply is missing, GitHub's
    list may be out of date, so the thread is checked again later.
    """
    assert isinstance(task.action, DeleteReplies), "no other action is written here"
    digests_by_marker: dict[str | None, str] = {
        build_reply_marker(name): text_digest for name, text_digest in task.action.replies
    }
    search = await find_own_comments(task, digests_by_marker.__contains__, None)
    if not isinstance(search, Found):
        return postpone_or_give_up(task, search)
    edited = [
        comment for comment in search.comments if _is_edited(comment, digests_by_marker[find_marker(comment.body)])
    ]
    removed = await delete_comments(task, [comment for comment in search.comments if comment not in edited])
    if not isinstance(removed, DeletedComments):
        return postpone_or_give_up(task, removed)
    edited_markers = {find_marker(comment.body) for comment in edited}
    kept_replies = tuple(name for name, _ in task.action.replies if build_reply_marker(name) in edited_markers)
    is_any_missing = len(search.comments) < len(digests_by_marker)
    return WritePerformed(
        200,
        already=not removed.count,
        settle_at=Instant(search.at + 2 * task.timeouts.quiet_period) if is_any_missing else None,
        details=Details(EditedRepliesKept(kept_replies)) if kept_replies else Details(),
    )


def _is_edited(comment: FetchedComment, written_digest: str) -> bool:
    """Return whether a person has edited the reply, by comparing its text with the digest of what ecos wrote.

    The receipts of a few notices have no digest. For them, GitHub's ``edited`` flag decides.
    """
    return hash_text(strip_marker(comment.body)) != written_digest if written_digest else comment.edited


async def settle_reply_deletion(task: WriteTask) -> SettleResult:
    """Settle a deletion of replies whose outcome is uncertain, by deleting them again."""
    result = await delete_replies(task)
    return FinalCheckResult() if isinstance(result, WritePerformed) else result


DELETE_REPLIES_WRITE = WriteKind(
    action=DeleteReplies,
    target=make_item_target("replies"),
    priority=WritePriority.ONCE,
    late_write_harm=LateWriteHarm.NONE,
    perform=delete_replies,
    settle=settle_reply_deletion,
    describe=lambda action, log: f"delete our replies in {log.format_item(action.item)}",
)
