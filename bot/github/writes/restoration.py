"""Restores a person's edit of a body that a concurrent write by ecos overwrote.

The edit is restored only if GitHub still shows what that write left. If somebody has written since, both
texts are by people: the last one stays, and a notice in the thread reports the conflict. The same happens if
it is in doubt which text is the last.
"""

from bot.basics.errors import BrokenInvariant
from bot.basics.vocabulary import Duration, Instant
from bot.github.writes.classify import CallSuccess, postpone_or_give_up
from bot.github.writes.issue_body import MAX_BODY_CODE_POINTS, fetch_issue_body, write_issue_body
from bot.github.writes.reply import post_reply, settle_reply
from bot.github.writes.retry_timing import classify_failure_with_quiet_period, postpone_if_too_soon
from bot.github.writes.task import GivenUp, SettleResult, WritePerformed, WritePostponed, WriteResult, WriteTask
from bot.record.action import Restore
from bot.text.markdown.blocks import normalize_newlines
from bot.text.section import copy_sections_to_other_body, strip_sections

WEBHOOK_WAIT = Duration(15 * 60_000)
"""How long to wait for a webhook that tells whether an edit is lost. Ecos fetches a missing webhook within minutes."""


async def restore_overwritten_edit(task: WriteTask) -> WriteResult:
    """Replace ``task.over`` with ``task.restored`` in the body of an item.

    If the edit cannot be restored, ``task.text`` is posted in the thread as a notice.
    """
    if task.restored is None or task.over is None:
        return GivenUp("what people had written there is erased", task.tries.uncertain)
    current = await fetch_issue_body(task)
    if not isinstance(current, CallSuccess):
        return postpone_or_give_up(task, current)
    action = _get_restore_action(task)
    people_text = normalize_newlines(strip_sections(current.body))
    is_restored = people_text == normalize_newlines(task.restored)
    if action.doubted:
        since = current.at if task.tries.since is None else task.tries.since
        if current.at < since + WEBHOOK_WAIT:
            reason = (
                f"ecos may have overwritten a person's edit of the description of {task.repo}#{action.item.number}. "
                "Nothing to do yet: it waits for GitHub's webhook, and comments there if the edit is lost"
            )
            return WritePostponed(reason, Instant(since + WEBHOOK_WAIT), uncertain=False)
        return _build_already_done_result(task) if is_restored else await _post_notice(task)
    if is_restored:
        return await _post_notice(task) if action.crossed else _build_already_done_result(task)
    if people_text != normalize_newlines(task.over):
        return await _post_notice(task)
    if (postponement := postpone_if_too_soon(task, current.at)) is not None:
        return postponement
    body_with_sections = copy_sections_to_other_body(current.body, task.restored)
    # If both do not fit, keep the person's words: ecos can write its section again.
    body = body_with_sections if len(body_with_sections) <= MAX_BODY_CODE_POINTS else task.restored
    response = await write_issue_body(task, body)
    if not isinstance(response, CallSuccess):
        return classify_failure_with_quiet_period(task, response)
    if action.crossed:
        return await _post_notice(task)
    return WritePerformed(response.status, as_of=task.as_of, request_id=response.request_id)


async def settle_restoration(task: WriteTask) -> SettleResult:
    """Check a restoration again, and delete duplicates of its notice.

    Only the notice can have a duplicate. If a late write undid the body, the webhook of that write says so.
    """
    return await settle_reply(task)


async def _post_notice(task: WriteTask) -> WriteResult:
    """Post the notice about the lost edit, if the task has one."""
    return _build_already_done_result(task) if task.text is None else await post_reply(task)


def _build_already_done_result(task: WriteTask) -> WritePerformed:
    return WritePerformed(200, as_of=task.as_of, already=True)


def _get_restore_action(task: WriteTask) -> Restore:
    if not isinstance(task.action, Restore):
        raise BrokenInvariant(f"{task.id} puts nothing back")
    return task.action
