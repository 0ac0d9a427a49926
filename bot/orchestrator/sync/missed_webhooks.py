"""Fetches the webhooks that are logged as missing, as fast as the pacer allows, commands first.

Their payloads are read from GitHub's record: a read costs a fifth of a redelivery, needs no pause, and works while
GitHub cannot reach the endpoint. Redelivery is used if GitHub does not show the payload, and as the first try if only a
few are missing: GitHub's page of deliveries then shows whether the endpoint works again.
"""

from collections import Counter
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from heapq import heappop, heappush

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant
from bot.github.reader import NotOffered
from bot.github.reconcile import (
    IGNORED_DELIVERY_STATUS,
    DeliveryAttempt,
    build_delivery_call,
    build_redelivery_call,
    is_redelivery_accepted,
    read_delivery_payload,
)
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.record.payload import DeliveryMissed, WebhookDeliveriesReconciled
from bot.state.deliveries import get_redelivery_window

MAX_CONCURRENT_READS = 10
"""The number of webhook payloads that are read at the same time."""
MAX_UNPACED_REDELIVERIES = 5
"""Up to this many redeliveries need no pause between them."""
MAX_REDELIVERY_REQUESTS = 5
"""The most redelivery requests for one webhook in one term."""
STATUS_COMMITTED = 202
"""The HTTP status with which the endpoint says that a webhook is in the log."""

_ACCESS_EVENTS = ("installation", "installation_repositories", "installation_target", "repository")
_ORDERED_EVENTS = (
    *("issue_comment", "pull_request_review_comment", "pull_request_review"),
    *("sub_issues", "issue_dependencies"),
)
_ORDERED_ACTIONS = ("opened", "assigned", "unassigned", "requested_action")

PayloadReceiver = Callable[[DeliveryAttempt, bytes], Awaitable[int]]
"""A function that handles a webhook's payload as the endpoint does, and returns the HTTP status. It raises Outage."""


def get_fetch_priority(missed: DeliveryMissed) -> int:
    """Return the priority with which the ``missed`` webhook is fetched, from 0 (first) to 2 (last).

    Changes of access go first, since replies depend on them. Then come all events that can contain a command.
    A comment's webhook shows the text, state and labels of its item. Other changes that a command can undo or
    depend on stay in order with the comments: assignments, relations, buttons, and a pull request's base.
    """
    if missed.event in _ACCESS_EVENTS:
        return 0
    is_pull_edit = (missed.event, missed.action) == ("pull_request", "edited")
    return 1 if missed.event in _ORDERED_EVENTS or missed.action in _ORDERED_ACTIONS or is_pull_edit else 2


class MissedWebhookFetcher:
    """Fetches the webhook deliveries that are logged as missing: by priority, then in the order in which
    GitHub sent them.

    ``is_logged`` tells whether the log has a cause, or says that the cause is ignored.
    """

    def __init__(self, context: WorkerContext, is_logged: Callable[[str], bool], receive: PayloadReceiver) -> None:
        self._context = context
        self._is_logged = is_logged
        self._receive_payload = receive
        self._wake_signal = WakeSignal(context.scheduler)
        self._heap: list[tuple[int, Instant, int, str]] = []
        self._pending_causes: set[str] = set()
        self._given_up: set[str] = set()
        self.on_give_up: Callable[[], None] = lambda: None
        """Called whenever the fetcher gives up on a delivery."""
        self._redelivery_counts = Counter[str]()
        self._failure_counts = Counter[str]()
        self._is_paused = False
        self._has_many_missing = False
        for cause, missed in context.state.missed_deliveries.items():
            self.queue_delivery(cause, missed.at)

    def queue_delivery(self, cause: str, sent_at: Instant) -> None:
        """Queue a delivery that is logged as missing, unless that was done before."""
        if cause not in self._pending_causes:
            self._pending_causes.add(cause)
            self._push_if_missing(cause, sent_at)

    def is_fetching(self, until: Instant) -> bool:
        """Return whether a delivery that GitHub sent no later than ``until`` is missing, and can still be fetched."""
        state = self._context.state
        oldest = self._context.now - get_redelivery_window(state)
        return any(
            oldest <= missed.at <= until and cause not in self._given_up
            for cause, missed in state.missed_deliveries.items()
        )

    @contextmanager
    def pause_fetching(self) -> Iterator[None]:
        """Pause fetching while more deliveries are added, since they may have to go first."""
        self._is_paused = True
        try:
            yield
        finally:
            self._is_paused = False
            self._wake_signal.set()

    async def run(self) -> None:
        """Fetch the missing payloads several at a time, and log them in order. This runs until it is cancelled."""
        context = self._context
        failures = 0
        while True:
            while self._is_paused or not self._heap:
                self._has_many_missing = False
                await self._wake_signal.wait()
            self._has_many_missing |= len(context.state.missed_deliveries) > MAX_UNPACED_REDELIVERIES
            batch = self._pop_next_batch()
            fetches = [self._fetch_payload(cause, missed) for cause, missed in batch.items()]
            results = await context.scheduler.run_concurrently(fetches)
            for (cause, missed), payload in zip(batch.items(), results, strict=True):
                if isinstance(payload, bytes):
                    await self._log_payload(cause, missed, payload)
            outages = [result for result in results if isinstance(result, Outage)]
            if outages:
                context.warn(f"missed webhooks: {outages[0]}; they are asked for again")
            failures = failures + 1 if len(outages) == MAX_CONCURRENT_READS else 0
            if failures:
                pause = context.limits.compute_backoff(failures - 1)
                await context.scheduler.sleep_until(Instant(context.now + pause))

    def _push_if_missing(self, cause: str, sent_at: Instant) -> None:
        if (missed := self._context.state.missed_deliveries.get(cause)) is None:
            self._forget_delivery(cause)
        else:
            heappush(self._heap, (get_fetch_priority(missed), sent_at, missed.attempt, cause))
            self._wake_signal.set()

    def _forget_delivery(self, cause: str) -> None:
        self._pending_causes.discard(cause)
        del self._redelivery_counts[cause], self._failure_counts[cause]

    def _pop_next_batch(self) -> dict[str, DeliveryMissed]:
        """Take the next batch from the heap, without deliveries that arrived meanwhile or that GitHub no
        longer keeps.
        """
        state = self._context.state
        batch = dict[str, DeliveryMissed]()
        while self._heap and len(batch) < MAX_CONCURRENT_READS:
            _, sent_at, _, cause = heappop(self._heap)
            if cause in state.missed_deliveries and sent_at >= self._context.now - get_redelivery_window(state):
                batch[cause] = state.missed_deliveries[cause]
            else:
                self._forget_delivery(cause)
        return batch

    async def _fetch_payload(self, cause: str, missed: DeliveryMissed) -> bytes | Outage | None:
        """Return the payload of a missed delivery, the outage that prevents reading it, or None if it arrives
        another way.
        """
        if self._is_logged(cause):  # The webhook arrived while it was being logged as missing.
            await self._log_as_ignored(cause)
            return None
        is_first_try = not (self._redelivery_counts[cause] or self._failure_counts[cause])
        try:
            if is_first_try and not self._has_many_missing:
                await self._request_redelivery(cause, missed, self._context.limits.grace)
                return None
            return await self._read_or_redeliver(cause, missed)
        except Outage as outage:
            self._retry_with_backoff(cause, missed)
            return outage

    async def _read_or_redeliver(self, cause: str, missed: DeliveryMissed) -> bytes | None:
        """Read the payload from GitHub's record. If GitHub does not offer it, request a redelivery or give up."""
        context = self._context
        try:
            return read_delivery_payload(await context.send(build_delivery_call(missed.attempt), background=True))
        except NotOffered as refusal:
            if self._redelivery_counts[cause] < MAX_REDELIVERY_REQUESTS:
                await self._request_redelivery(cause, missed, context.limits.reconcile)
            else:
                context.warn(f"{cause} is missing, and did not come again: {refusal}")
                self._give_up(cause)
            return None

    async def _request_redelivery(self, cause: str, missed: DeliveryMissed, wait: Duration) -> None:
        """Request a redelivery, and retry if the webhook is still missing after ``wait``. Raises Outage."""
        is_promised = is_redelivery_accepted(await self._context.send(build_redelivery_call(missed.attempt)))
        self._redelivery_counts[cause] += 1
        pause = wait if is_promised else self._context.limits.first_retry
        self._context.scheduler.start(self._requeue_after(cause, missed, pause))

    async def _log_payload(self, cause: str, missed: DeliveryMissed, payload: bytes) -> None:
        """Handle a fetched payload as the webhook endpoint would.

        A payload that the endpoint refuses stays missing. Its changes are imported once it expires on GitHub.
        """
        attempt = DeliveryAttempt(
            id=missed.attempt,
            delivery=missed.delivery,
            at=missed.at,
            event=missed.event,
            action=missed.action,
            status=0,
        )
        try:
            status = await self._receive_payload(attempt, payload)
        except Outage as outage:
            self._context.warn(f"{cause} was read and is not committed: {outage}")
            self._retry_with_backoff(cause, missed)
            return
        if status == IGNORED_DELIVERY_STATUS:
            await self._log_as_ignored(cause)
        elif status == STATUS_COMMITTED:
            self._forget_delivery(cause)
        else:
            self._context.warn(f"{cause} is missing, and its payload is refused with {status}")
            self._give_up(cause)

    def _give_up(self, cause: str) -> None:
        self._given_up.add(cause)
        self.on_give_up()

    async def _log_as_ignored(self, cause: str) -> None:
        await self._context.propose(WebhookDeliveriesReconciled(Instant(0), ignored=True), cause)
        self._forget_delivery(cause)

    def _retry_with_backoff(self, cause: str, missed: DeliveryMissed) -> None:
        pause = self._context.limits.compute_backoff(self._failure_counts[cause])
        self._failure_counts[cause] += 1
        self._context.scheduler.start(self._requeue_after(cause, missed, pause))

    async def _requeue_after(self, cause: str, missed: DeliveryMissed, pause: Duration) -> None:
        await self._context.scheduler.sleep_until(Instant(self._context.now + pause))
        self._push_if_missing(cause, missed.at)
