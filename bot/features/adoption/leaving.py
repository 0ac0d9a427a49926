"""Deletes ecos's replies and reactions in a thread that it leaves."""

from bot.github.writes.classify import failure
from bot.github.writes.marker import digest, marker_of, reply_marker, text_of
from bot.github.writes.own_comments import Found, Removed, SeenComment, find, remove
from bot.github.writes.task import Performed, Result, Settled, Settlement, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action, Unreact
from bot.record.detail import Details
from bot.record.inbound import Inbound
from bot.record.leaving import DeleteReplies, RepliesKept, ThreadLeft
from bot.vocabulary import Instant


def left(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, ThreadLeft):
        return EMPTY_DECISION
    item = inbound.item
    actions: list[Action] = [DeleteReplies(item, inbound.replies)] if inbound.replies else []
    actions += (Unreact(item, *one) for one in inbound.reactions)
    return Decision((), tuple(actions))


async def delete_replies(task: Task) -> Result:
    """Replies are found by their markers, which also works after a transfer. If one is missing, the list may be out of
    date, so the thread is checked again.
    """
    assert isinstance(task.action, DeleteReplies), "no other action is written here"
    wrote: dict[str | None, str] = {reply_marker(name): text for name, text in task.action.replies}
    found = await find(task, wrote.__contains__, None)
    if not isinstance(found, Found):
        return failure(task, found)
    edited = [one for one in found.comments if _is_edited(one, wrote[marker_of(one.body)])]
    removed = await remove(task, [one for one in found.comments if one not in edited])
    if not isinstance(removed, Removed):
        return failure(task, removed)
    markers = {marker_of(one.body) for one in edited}
    kept = tuple(name for name, _ in task.action.replies if reply_marker(name) in markers)
    missing = len(found.comments) < len(wrote)
    return Performed(
        200,
        already=not removed.count,
        settle_at=Instant(found.at + 2 * task.timeouts.quiet) if missing else None,
        details=Details(RepliesKept(kept)) if kept else Details(),
    )


def _is_edited(comment: SeenComment, wrote: str) -> bool:
    """Whether a person edited the reply. The receipts of a few notices have no digest; then GitHub's flag counts."""
    return digest(text_of(comment.body)) != wrote if wrote else comment.edited


async def settle_replies(task: Task) -> Settlement:
    done = await delete_replies(task)
    return Settled() if isinstance(done, Performed) else done


WRITE = WriteKind(
    action=DeleteReplies,
    target=make_item_target("replies"),
    urgency=Urgency.ONCE,
    late_duplicate=LateWriteHarm.NONE,
    perform=delete_replies,
    settle=settle_replies,
    describe=lambda action, log: f"delete our replies in {log.format_item(action.item)}",
)
