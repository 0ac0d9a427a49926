"""When a write may be repeated, and when its result must be checked again.

A write of unknown result may appear on GitHub until ``WriteTimeouts.quiet`` has passed.
Before that nothing is repeated.
After a repetition both may appear, so the result is checked again when the older one cannot appear any more.
"""

from bot.github.writes.classify import Denied, Later, failure
from bot.github.writes.task import GivenUp, Postponed, Task
from bot.vocabulary import Instant


def repeatable_at(task: Task) -> Instant:
    """When an earlier write that is not visible counts as failed; 0 if there is none to wait for."""
    last = task.tries.last
    if not task.tries.uncertain or last is None:
        return Instant(0)
    return Instant(last + task.timeouts.quiet)


def too_soon(task: Task, at: Instant) -> Postponed | None:
    """The reason why nothing may be written at ``at``, if there is one."""
    believed = repeatable_at(task)
    if at >= believed:
        return None
    return Postponed("an earlier attempt may still show", believed, uncertain=True)


def settle_at(task: Task, at: Instant) -> Instant | None:
    """When to check again after success at ``at``; ``None`` if no earlier write can appear late.

    Twice the quiet time: the first check may turn out to have been too early, this one must not.
    """
    return Instant(at + 2 * task.timeouts.quiet) if task.tries.uncertain else None


def slow_retry(task: Task, meaning: Denied | Later) -> Postponed | GivenUp:
    """Like ``failure``, but a write of unknown result is not retried before it would be visible."""
    result = failure(task, meaning)
    if isinstance(result, Postponed) and isinstance(meaning, Later) and meaning.uncertain:
        seen = Instant(meaning.at + task.timeouts.quiet)
        return Postponed(result.reason, max(result.retry_at, seen), uncertain=True)
    return result
