"""Delivers pending webhooks in a chosen order, and counts the reads from GitHub."""

from collections.abc import Callable

import pytest

from bot.lab.sandbox.journal import Requested
from bot.lab.sandbox.wire import Webhook
from tests.replica.harness import ReplicaHarness

Order = Callable[[list[Webhook]], list[Webhook]]
in_order = pytest.mark.parametrize("order", [list, lambda hooks: hooks[::-1]], ids=["in order", "the other way round"])


def start_idle_harness() -> ReplicaHarness:
    """Return a new harness that has finished its start-up work."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def deliver_webhooks_in_order(harness: ReplicaHarness, order: Order) -> None:
    """Deliver all pending webhooks in ``order``, and let each be decided before the next one arrives."""
    for hook in order(list(harness.world.due_webhooks(harness.now))):
        harness._undelivered_webhooks.append(hook)
        harness.run_until_idle()


def count_get_requests(harness: ReplicaHarness, path: str) -> int:
    """Return the number of GET requests whose path contains ``path``."""
    return sum(
        isinstance(entry, Requested) and entry.method == "GET" and path in entry.path for entry in harness.world.journal
    )
