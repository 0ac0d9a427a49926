"""Writes the roll-up comment of an item, and pins it."""

from dataclasses import replace

from bot.features.rollup.pin import PinEnded, Pinning, pin
from bot.github.writes.classify import Later
from bot.github.writes.kept_comment import keep_comment
from bot.github.writes.own_comments import Found
from bot.github.writes.repetition import slow_retry
from bot.github.writes.task import Performed, Result, Task
from bot.record.action import Aspect
from bot.record.detail import Details

ROLL_UP = Aspect("links")


async def roll_up(task: Task) -> Result:
    return await keep_comment(task, _pinned)


async def _pinned(task: Task, done: Result, found: Found) -> Result:
    """Pin the comment and add that to ``done``. If pinning must wait, the retry finds the comment before it writes."""
    if not isinstance(done, Performed) or done.comment is None:
        return done
    pinning = await pin(task, done.comment, found)
    match pinning:
        case Later(uncertain=uncertain):
            unsure = replace(pinning, uncertain=uncertain or not done.already)
            return slow_retry(task, unsure)
        case Pinning(end, refusal):
            details = Details() if end is None else Details(PinEnded(end))
            return replace(done, details=details, refusal=refusal)
