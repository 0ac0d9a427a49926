"""Keeps the writes of one issue's body apart, since each of them sends the whole body."""

from bot.basics.vocabulary import Instant
from bot.features.plans.drafts.details import SECTION_ASPECTS, BodyEdit
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.action import Action, RefreshItemAspect
from bot.state.pending import is_beyond_clock_skew


def find_earliest_body_write_time(action: RefreshItemAspect | BodyEdit, context: WorkerContext) -> Instant:
    """Return the earliest time at which ``action`` may write the issue's body.

    It must wait while another write of the description may still take effect, since each write sends the
    whole body.
    """
    quiet_times = (
        pending.last_attempt + 2 * context.limits.timeouts.quiet_period
        for pending in context.state.outbox.values()
        if pending.last_attempt
        and _writes_same_body(pending.action, action)
        and not is_beyond_clock_skew(pending.last_attempt, context.now)
    )
    return Instant(max(quiet_times, default=0))


def _writes_same_body(other: Action, action: Action) -> bool:
    """Return whether ``other`` is a different action that writes the body of the same issue as ``action``."""
    is_section_write = isinstance(other, RefreshItemAspect) and other.aspect in SECTION_ASPECTS.values()
    return (is_section_write or isinstance(other, BodyEdit)) and other != action and other.item == action.item
