"""Advances time as if ecos were down."""

from collections.abc import Callable

from bot.basics.vocabulary import Instant
from tests.replica.harness import ReplicaHarness

TimePasser = Callable[[int], object]


def make_offline_wait(harness: ReplicaHarness) -> TimePasser:
    """Return a function that advances time as if ecos were down, so that all pending webhook deliveries fail."""

    def wait(duration: int) -> None:
        for hook in harness.world.due_webhooks(harness.now):
            harness.world.delivered(hook, 0, harness.now)
        harness.now = Instant(harness.now + duration)

    return wait
