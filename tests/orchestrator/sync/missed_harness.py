"""Loses webhooks, and reads how ecos noticed them and asked for them again."""

from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.lab.sandbox.journal import Requested
from tests.replica.harness import ReplicaHarness

MINUTE = 60_000
HOUR = 60 * MINUTE
LOST = FaultSchedule(webhooks=WebhookRates(dropped=1.0))
TALK = "Depends on #31\n\n/ecos help"


def start_idle_harness() -> ReplicaHarness:
    """Return a new harness that has finished its start-up work."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    return harness


def comment_and_lose_webhook(harness: ReplicaHarness, text: str = TALK, where: str = "WAZAA#29") -> str:
    """Post a comment whose webhook never arrives, and return the log key that the webhook would have had."""
    before = set(harness.world.store.deliveries)
    harness.world.faults = LOST
    harness.comment("tom", where, text)
    harness.world.faults = FaultSchedule()
    (guid,) = set(harness.world.store.deliveries) - before
    return f"{harness.world.store.app.id}:{guid}"


def list_missed_delivery_keys(harness: ReplicaHarness) -> list[str]:
    """Return the keys of the log's ``delivery-missed`` entries, in order."""
    return [committed.entry.key for committed in harness.history.read() if committed.entry.kind == "delivery-missed"]


def count_redelivery_requests(harness: ReplicaHarness) -> int:
    """Return how often ecos asked GitHub to redeliver a webhook."""
    return sum(
        isinstance(entry, Requested) and entry.method == "POST" and "/attempts" in entry.path
        for entry in harness.world.journal
    )


def list_entry_kinds(harness: ReplicaHarness, cause: str) -> list[str]:
    """Return the kinds of the log entries that have the key ``cause``, in order."""
    return [committed.entry.kind for committed in harness.history.find_entries_by_key(cause)]
