"""Computes when a write may be retried, and when its result must be checked again.

A write of unknown result may still appear on GitHub until ``WriteTimeouts.quiet_period`` has passed. Nothing
is retried before that. After a retry both writes may appear, so the result is checked again once the older
one cannot appear any more.
"""

from bot.basics.vocabulary import Instant
from bot.github.writes.classify import PermanentRefusal, RetryLater, postpone_or_give_up
from bot.github.writes.task import GivenUp, WritePostponed, WriteTask


def compute_earliest_retry_time(task: WriteTask) -> Instant:
    """Return the time at which an earlier write that is not visible counts as failed, or 0 if none is awaited."""
    last_write_at = task.tries.last
    if not task.tries.uncertain or last_write_at is None:
        return Instant(0)
    return Instant(last_write_at + task.timeouts.quiet_period)


def postpone_if_too_soon(task: WriteTask, now: Instant) -> WritePostponed | None:
    """Return a postponement if an earlier attempt may still appear on GitHub after ``now``, and None otherwise."""
    earliest_retry_at = compute_earliest_retry_time(task)
    if now >= earliest_retry_at:
        return None
    return WritePostponed("an earlier attempt may still show", earliest_retry_at, uncertain=True)


def compute_settle_time(task: WriteTask, succeeded_at: Instant) -> Instant | None:
    """Return when to check a successful write again, or None if no earlier write can appear late.

    The wait is twice the quiet period: the first check may turn out to have been too early, and this one must
    not.
    """
    return Instant(succeeded_at + 2 * task.timeouts.quiet_period) if task.tries.uncertain else None


def classify_failure_with_quiet_period(
    task: WriteTask, response: PermanentRefusal | RetryLater
) -> WritePostponed | GivenUp:
    """Turn a failed write into a postponement or a final failure, with a longer wait if its result is unknown.

    A write of unknown result is not retried before it would be visible on GitHub.
    """
    result = postpone_or_give_up(task, response)
    if isinstance(result, WritePostponed) and isinstance(response, RetryLater) and response.uncertain:
        visible_at = Instant(response.at + task.timeouts.quiet_period)
        return WritePostponed(result.reason, max(result.retry_at, visible_at), uncertain=True)
    return result
