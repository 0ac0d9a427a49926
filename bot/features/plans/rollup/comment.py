"""Writes the roll-up comment of an item, and pins it."""

from copy import replace

from bot.basics.vocabulary import Instant
from bot.features.plans.rollup.comment_pin import (
    CommentPinEnded,
    CommentPinOutcome,
    CommentPinWriteInput,
    pin_comment_if_needed,
)
from bot.features.plans.rollup.suggestions import SuggestionsShown
from bot.github.writes.classify import RetryLater
from bot.github.writes.maintained_comment import update_maintained_comment
from bot.github.writes.own_comments import Found
from bot.github.writes.retry_timing import classify_failure_with_quiet_period
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.record.action import Aspect
from bot.record.detail import Details
from bot.state.feature_tables.suggestions import Suggestions

ROLL_UP_ASPECT = Aspect("links")


class RollUpWriteInput(CommentPinWriteInput):
    """What a write of the roll-up needs to know in order to pin it, and to record which suggestions it shows."""

    listed: Suggestions = ()
    shown_before: SuggestionsShown = SuggestionsShown()


async def write_roll_up(task: WriteTask) -> WriteResult:
    """Bring the roll-up comment on GitHub up to date, and then pin it if that is wanted."""
    return await update_maintained_comment(task, _pin_comment_after_write)


async def _pin_comment_after_write(task: WriteTask, result: WriteResult, own_comments: Found) -> WriteResult:
    """Pin the comment that was just written, and add the outcome of that to ``result``.

    If pinning must wait, the retry finds the comment before it writes.
    """
    if not isinstance(result, WritePerformed) or result.comment is None:
        return result
    pinning = await pin_comment_if_needed(task, result.comment, own_comments)
    match pinning:
        case RetryLater(uncertain=uncertain):
            postponement = replace(pinning, uncertain=uncertain or not result.already)
            return classify_failure_with_quiet_period(task, postponement)
        case CommentPinOutcome(end, refusal):
            details = Details() if end is None else Details(CommentPinEnded(end))
            return replace(result, details=details | _record_suggestions(task, own_comments.at), refusal=refusal)


def _record_suggestions(task: WriteTask, now: Instant) -> Details:
    write = task.write_input
    if isinstance(write, RollUpWriteInput) and (write.listed or write.shown_before.rows):
        return Details(write.shown_before.advance(write.listed, now))
    return Details()
