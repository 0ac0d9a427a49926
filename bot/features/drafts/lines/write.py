"""Writes edited lines into a description, if people's words there are still the ones that were edited."""

from dataclasses import replace

from bot.features.drafts.facts import ASPECTS
from bot.features.drafts.lines import diff
from bot.features.drafts.lines.facts import EditLines
from bot.features.drafts.lines.texts import TEXTS
from bot.github.writes.classify import Success, failure
from bot.github.writes.issue_body import BODY_LIMIT, read_body, write_body
from bot.github.writes.repetition import slow_retry, too_soon
from bot.github.writes.reply import reply, settle_reply
from bot.github.writes.task import GivenUp, Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.audience import Audience
from bot.record.action import Action, Refresh
from bot.state.pending import is_beyond_clock_skew
from bot.text.section import digest
from bot.vocabulary import Instant


async def edit_lines(task: Task) -> Result:
    """Replace ``task.over`` with ``task.restored``, or else post the notice ``task.text``, if there is one.

    The receipt has a ``text`` only if the description has the edit.
    """
    if task.restored is None or task.over is None:
        return GivenUp("the description is erased", task.tries.uncertain)
    seen = await read_body(task)
    if not isinstance(seen, Success):
        return failure(task, seen)
    done = Performed(200, text=digest(task.restored), as_of=task.as_of, already=True)
    if diff.in_body(seen.body, task.restored, task.restored) is not None:
        return done
    body = diff.in_body(seen.body, task.over, task.restored)
    if body is None or len(body) > BODY_LIMIT:
        told = done if task.text is None else await reply(task)
        why = "the description has changed, or would be too long"
        return replace(told, text=None, refusal=why) if isinstance(told, Performed) else told
    if (wait := too_soon(task, seen.at)) is not None:
        return wait
    written = await write_body(task, body)
    if not isinstance(written, Success):
        return slow_retry(task, written)
    return replace(done, status=written.status, already=False, request_id=written.request_id)


def rested(action: Refresh | EditLines, context: Context) -> Instant:
    """Wait while another write of the description may still take effect, since each sends the whole body."""
    ends = (
        one.last_attempt + 2 * context.limits.timeouts.quiet
        for one in context.state.outbox.values()
        if one.last_attempt
        and _crosses(one.action, action)
        and not is_beyond_clock_skew(one.last_attempt, context.now)
    )
    return Instant(max(ends, default=0))


def _crosses(other: Action, action: Action) -> bool:
    section = isinstance(other, Refresh) and other.aspect in ASPECTS.values()
    return (
        (section or isinstance(other, EditLines)) and other != action and other.item == action.item
    )


def _worded(task: Task, action: EditLines, audience: Audience) -> Task:
    told = action.asked and audience.get_mute_end(action.item) is None
    return replace(
        task,
        text=str(TEXTS[audience.language].not_written(undoes=action.undoes)) if told else None,
        restored=audience.words(action.text),
        over=audience.words(action.over),
    )


WRITE = WriteKind(
    action=EditLines,
    target=make_item_target("body"),
    urgency=Urgency.ONCE,
    late_duplicate=LateWriteHarm.TWIN,
    perform=edit_lines,
    settle=settle_reply,
    describe=lambda action, log: f"edit lines in the description of {log.format_item(action.item)}",
    worded=_worded,
    rested=rested,
)
