"""Writes edited lines into a description on GitHub, if people's text there is still the one that was edited."""

from copy import replace

from bot.basics.vocabulary import Duration, Instant
from bot.features.plans.drafts.body_edits import find_earliest_body_write_time
from bot.features.plans.plan_lines import diff
from bot.features.plans.plan_lines.draft import compute_due_ticks
from bot.features.plans.plan_lines.facts import EditLines, get_line_edit_state
from bot.features.plans.plan_lines.texts import TEXTS
from bot.github.writes.classify import CallSuccess, postpone_or_give_up
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS, fetch_issue_body, fetch_last_body_edit, write_issue_body
from bot.github.writes.reply import post_reply, settle_reply
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, postpone_if_too_soon
from bot.github.writes.task import GivenUp, WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.text.section import hash_section_content

_POLLING_CHECK_INTERVAL = Duration(1_000)


async def write_edited_lines(task: WriteTask) -> WriteResult:
    """Replace the description ``task.over`` with ``task.restored`` on GitHub.

    If the description has changed or would be too long, post the notice ``task.text`` instead, if there is
    one. The receipt has a ``text`` only if the description has the edit.
    """
    if task.restored is None or task.over is None:
        return GivenUp("the description is erased", task.tries.uncertain)
    current = await fetch_issue_body(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    done = WritePerformed(200, text=hash_section_content(task.restored), as_of=task.as_of, already=True)
    if diff.replace_text_in_body(current.body, task.restored, task.restored) is not None:
        return done
    if not task.present:
        return replace(done, text=None)
    body = diff.replace_text_in_body(current.body, task.over, task.restored)
    is_tick = isinstance(task.action, EditLines) and bool(task.action.boxes)
    if is_tick and body is not None and task.tries.uncertain and task.tries.first is not None:
        last_edit = await fetch_last_body_edit(task)
        if not isinstance(last_edit, CallSuccess):
            return postpone_or_give_up(task, last_edit)
        # An earlier attempt may have ticked a box that a person has unticked since. GitHub's times are whole seconds.
        if last_edit.body is not None and last_edit.body.at > task.tries.first - 1000:
            body = None
    if body is None or len(body) > MAX_BODY_CODE_POINTS:
        result = done if task.text is None else await post_reply(task)
        reason = "the description has changed, or would be too long"
        return replace(result, text=None, refusal=reason) if isinstance(result, WritePerformed) else result
    if (postponement := postpone_if_too_soon(task, current.at)) is not None:
        return postponement
    written = await write_issue_body(task, body)
    if not isinstance(written, CallSuccess):
        return classify_failure_with_quiet_period(task, written)
    return replace(done, status=written.status, already=False, request_id=written.request_id)


def _attach_texts(task: WriteTask, action: EditLines, audience: Audience) -> WriteTask:
    """Return ``task`` with the old and the new description, and with the notice to post if the edit cannot be
    written.
    """
    should_notify = action.asked and audience.get_mute_end(action.item) is None
    return replace(
        task,
        text=str(TEXTS[audience.language].not_written(undoes=action.undoes)) if should_notify else None,
        present=not action.boxes or _are_ticks_still_due(action, audience),
        restored=audience.words(action.text),
        over=audience.words(action.over),
    )


def _are_ticks_still_due(action: EditLines, audience: Audience) -> bool:
    """Return whether ``--tick`` would tick the boxes of ``action`` now.

    While a write waits, work may be reverted or reopened, and ecos never unticks a box.
    """
    if get_line_edit_state(action.item, audience.state).ticking is None:
        return False
    _, due_boxes = compute_due_ticks(action.item, audience) or ("", ())
    return {*action.boxes} <= {*due_boxes}


def _find_earliest_time(action: EditLines, context: WorkerContext) -> Instant:
    """Return when ``action`` may be written. After a start or a sleep, ticks wait until polling has caught up."""
    earliest_time = find_earliest_body_write_time(action, context)
    if action.boxes and context.freshness.find_end_of_polling_wait():
        return Instant(max(earliest_time, context.now + _POLLING_CHECK_INTERVAL))
    return earliest_time


WRITE = WriteKind(
    action=EditLines,
    target=make_item_target("body"),
    priority=WritePriority.ONCE,
    late_write_harm=LateWriteHarm.TWIN,
    perform=write_edited_lines,
    settle=settle_reply,
    describe=lambda action, log: f"edit lines in the description of {log.format_item(action.item)}",
    render=_attach_texts,
    earliest_time=_find_earliest_time,
)
