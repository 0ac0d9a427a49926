"""The webhooks that are still to be sent: logged in the store, in a queue by due time."""

from dataclasses import dataclass, field

from bot.basics.record import replace
from bot.basics.vocabulary import DeliveryId, Duration, Instant
from bot.lab.sandbox.changes.change import Happening
from bot.lab.sandbox.faults import FaultSchedule, delays, within
from bot.lab.sandbox.hookshot import body_of, guid, webhook
from bot.lab.sandbox.journal import Delivered, Happened
from bot.lab.sandbox.model.records import App, Attempt, Delivery
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.wire import Webhook

ALWAYS = ("installation", "installation_repositories", "installation_target", "ping")
"""Events that every App gets without subscribing to them."""


@dataclass(slots=True)
class Outbound:
    """A queue of (due, order, guid, whether it is a redelivery).

    ``late``: the most by which an attempt is listed late.
    """

    seed: str
    late: Duration
    events: int = 0
    queued: int = 0
    queue: list[tuple[Instant, int, DeliveryId, bool]] = field(default_factory=list)

    def tell(
        self, store: Store, happening: Happening, now: Instant, schedule: FaultSchedule
    ) -> tuple[Store, Happened | None]:
        """Queue the webhook of one happening, if the App subscribes to that event."""
        if not happening.heard or not _wants(store.app, happening.event):
            return store, None
        self.events += 1
        name = guid(self.seed, self.events)
        one = Delivery(
            name, happening.event, happening.action, happening.repo_id, happening.installation,
            body_of(store, happening), now,
        )  # fmt: skip
        waits = delays(schedule, self.events)
        for wait in waits:
            self._push(Instant(now + wait), name, again=False)
        if not waits:
            store, lost = self._attempt(store, now, again=False)
            one = replace(one, attempts=(replace(lost, status=0),))
        store = replace(store, deliveries=store.deliveries.set(name, one))
        entry = Happened(now, name, happening.event, happening.action, len(waits))
        return store, entry

    def again(self, name: DeliveryId, now: Instant) -> None:
        self._push(now, name, again=True)

    def _push(self, due: Instant, name: DeliveryId, *, again: bool) -> None:
        self.queued += 1
        self.queue.append((due, self.queued, name, again))
        self.queue.sort()

    def next_due(self) -> Instant | None:
        return self.queue[0][0] if self.queue else None

    def due(self, store: Store, now: Instant) -> tuple[Store, list[Webhook]]:
        sent = []
        while self.queue and self.queue[0][0] <= now:
            due, _, name, again = self.queue.pop(0)
            store, attempt = self._attempt(store, now, again=again)
            one = store.deliveries[name]
            one = replace(one, attempts=(*one.attempts, attempt))
            store = replace(store, deliveries=store.deliveries.set(name, one))
            sent.append(webhook(store, one, attempt.id, due))
        return store, sent

    def delivered(self, store: Store, sent: Webhook, status: int, now: Instant) -> tuple[Store, Delivered]:
        one = store.deliveries[sent.guid]
        attempts = tuple(replace(tried, status=status) if tried.id == sent.attempt else tried for tried in one.attempts)
        store = replace(store, deliveries=store.deliveries.set(sent.guid, replace(one, attempts=attempts)))
        return store, Delivered(now, sent.guid, sent.attempt, status)

    def _attempt(self, store: Store, now: Instant, *, again: bool) -> tuple[Store, Attempt]:
        store, fresh = store.fresh()
        listed = Instant(now + within(self.late, 0, "listed", fresh))
        return store, Attempt(fresh, now, None, again, listed)


def _wants(app: App, event: str) -> bool:
    """An App that may write checks gets the events about them without subscribing."""
    checks = event in ("check_run", "check_suite") and app.permissions.get("checks") == "write"
    return checks or event in (*app.events, *ALWAYS)
