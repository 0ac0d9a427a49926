"""Marks the proposal comment of a draft that has ended as closed.

Only the line that asks for approval is replaced, and the rest of the comment stays. The comment is searched
for in the thread, since a draft can end before the receipt of its proposal is in the log.
"""

import re
from copy import replace

from bot.basics.vocabulary import CommentId, DraftId, Instant, IssueId
from bot.features.plans.drafts.texts import TEXTS
from bot.github.port import Call
from bot.github.writes.classify import CallSuccess, PermanentRefusal, postpone_or_give_up, send_and_classify
from bot.github.writes.marker import hash_text, is_kept_comment_marker, strip_marker
from bot.github.writes.own_comments import Found, build_comment_path, find_own_comments, parse_comment
from bot.github.writes.task import FinalCheckResult, SettleResult, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action
from bot.record.detail import Details, WriteOutcomeDetail
from bot.record.draft import DraftPurpose
from bot.record.kind import kind
from bot.record.log_text import LogFormatter


@kind("close-proposal")
class CloseDraftComment(Action, omit_defaults=True):  # so that the state of an older ledger keeps its hash
    """The action that marks the draft comment of ``draft`` in the thread of ``item`` as closed."""

    item: IssueId
    draft: DraftId
    purpose: DraftPurpose
    approved: bool
    proposal: CommentId | None = None
    """The draft's comment, if its receipt is in the log and the issue has not moved since."""
    successor: DraftId | None = None
    """The draft that has replaced this one."""

    @classmethod
    def define_write(cls) -> WriteKind[CloseDraftComment]:
        return WriteKind(
            action=cls,
            target=make_item_target("replies"),  # after the draft itself
            priority=WritePriority.ANSWER,
            late_write_harm=LateWriteHarm.NONE,
            perform=close_draft_comment,
            settle=settle_draft_comment,
            describe=lambda action, log: (
                f"mark the comment of draft {action.draft} in {log.format_item(action.item)} as closed"
            ),
            render=lambda task, action, audience: replace(task, text=_render_closing_text(action, audience)),
            render_preview=_render_closing_text,
        )


@kind("proposal-closed")
class DraftCommentClosed(WriteOutcomeDetail):
    """The detail of a receipt which records that a draft comment was marked as closed."""

    was: str
    """The digest of the comment's text before the change, which shows whether a person had edited it."""

    def describe(self, log: LogFormatter) -> str:
        return "it no longer asks for approval"


async def close_draft_comment(task: WriteTask) -> WriteResult:
    """Mark each of the draft's proposal comments that still asks for approval as closed.

    GitHub's list of comments may not show a new draft yet. So if none is found or known, the thread is checked
    again later. The thread's replies wait for that.
    """
    assert isinstance(task.action, CloseDraftComment), "no other action is written here"
    search_result = await find_own_comments(
        task, lambda marker: marker is not None and not is_kept_comment_marker(marker), None
    )
    if not isinstance(search_result, Found):
        return postpone_or_give_up(task, search_result)
    open_draft_comment_ids = [
        comment.id for comment in search_result.comments if _replace_approval_line(task, comment.body) != comment.body
    ]
    if task.action.proposal and not open_draft_comment_ids:
        return await _close_comment(task, task.action.proposal)
    result: WriteResult = WritePerformed(
        200, already=True, settle_at=Instant(search_result.at + 2 * task.timeouts.quiet_period)
    )
    for comment in reversed(open_draft_comment_ids):
        if not isinstance(result := await _close_comment(task, comment), WritePerformed):
            break
    return result


async def settle_draft_comment(task: WriteTask) -> SettleResult:
    """Check the thread again, and close a draft that has appeared since the first search."""
    result = await close_draft_comment(task)
    return FinalCheckResult() if isinstance(result, WritePerformed) else result


async def _close_comment(task: WriteTask, comment: CommentId) -> WriteResult:
    """Replace the line that asks for approval in one comment.

    The comment itself is read first, since the list of comments may lack a person's latest edit.
    """
    path = build_comment_path(task, comment)
    response = await send_and_classify(task, Call(task.installation, "GET", path), parse_comment)
    if isinstance(response, CallSuccess):
        old_body = response.body.body
        new_body = _replace_approval_line(task, response.body.body)
        if new_body == old_body:
            return WritePerformed(response.status, already=True)
        response = await send_and_classify(task, Call(task.installation, "PATCH", path, body={"body": new_body}))
        if isinstance(response, CallSuccess):
            details = Details(DraftCommentClosed(hash_text(strip_marker(old_body))))
            return WritePerformed(response.status, comment, hash_text(strip_marker(new_body)), details=details)
    if isinstance(response, PermanentRefusal) and response.status in (404, 410):
        return WritePerformed(response.status, already=True)
    return postpone_or_give_up(task, response)


def _replace_approval_line(task: WriteTask, body: str) -> str:
    """Return ``body`` with the line that asks for approval replaced by the task's closing text."""
    assert isinstance(task.action, CloseDraftComment), "no other action is written here"
    return _compile_approval_line_pattern(task.action.draft).sub(lambda _: f"<sub>{task.text}</sub>", body)


def is_asking_for_approval(draft: DraftId, body: str) -> bool:
    """Return whether a comment's ``body`` still has the line that asks to approve ``draft``."""
    return _compile_approval_line_pattern(draft).search(body) is not None


def is_marked_closed(draft: DraftId, body: str) -> bool:
    """Return whether, in a comment's ``body``, the line that asked to approve ``draft`` has been replaced."""
    names_draft = re.search(rf"(?m)^<sub>[^`\n]*`{draft}`.*</sub>", body) is not None
    return names_draft and not is_asking_for_approval(draft, body)


def _compile_approval_line_pattern(draft: DraftId) -> re.Pattern[str]:
    return re.compile(rf"(?m)^<sub>(?=.*`/ecos approve {draft}`).*?</sub>")


def _render_closing_text(action: CloseDraftComment, audience: Audience) -> str:
    if action.successor:
        return TEXTS[audience.language].replaced(draft=action.draft, successor=action.successor)
    return TEXTS[audience.language].closed(draft=action.draft, purpose=action.purpose.value, approved=action.approved)
