"""Counts what ecos could not do, so that an operator need not look for it."""

from bot.dashboard.home.rows import Failures
from bot.dashboard.page import BotParts, Viewer, can_read_all_repositories

MIN_FAILED_ATTEMPTS = 3
"""A write with fewer attempts will probably succeed by itself."""


def count_failures(viewer: Viewer, parts: BotParts) -> Failures:
    """Count the parked events, the writes that GitHub refused at open items, and those that keep failing."""
    if not (viewer.operator and can_read_all_repositories(viewer, parts)):
        return Failures()
    state = parts.state
    refused_count = sum(
        len(refusals) for item, refusals in state.refused_actions.items() if viewer.audience.is_open(item)
    )
    failing_count = sum(write.attempts >= MIN_FAILED_ATTEMPTS for write in state.outbox.values())
    return Failures(
        parked_events=sum(cause.parked is not None for cause in state.waiting_causes.values()),
        writes=refused_count + failing_count,
    )
