"""Finds webhooks that GitHub sent and that are not in the log, and logs them as missing.

``MissedWebhookFetcher`` fetches them.
GitHub may list a delivery minutes after it sent it, so each check overlaps the previous one.
"""

from collections.abc import Callable

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import Duration, Index, Instant
from bot.github.reader import NotOffered
from bot.github.reconcile import DeliveryAttempt, DeliveryWindow, MissedDeliveryReport, find_missed_deliveries
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.missed_webhooks import MissedWebhookFetcher, PayloadReceiver
from bot.record.payload import DeliveryMissed, WebhookDeliveriesReconciled, make_webhook_cause
from bot.state.deliveries import find_start_of_lost_deliveries, get_redelivery_window
from bot.state.pending import is_beyond_clock_skew

SECOND_MS = 1_000
"""One second, which is the precision of GitHub's timestamps."""
CHECKPOINT_INTERVAL_MS = Duration(3_600_000)
"""How often a checkpoint is logged while no delivery is missing."""
CHECKPOINT_KEY = "reconcile"
FIRST_TERM = 1
"""The number of the first term, before which ecos cannot have been offline."""


class WebhookInbox(Record):
    """Tells which webhook deliveries this replica already has, and accepts the ones that are fetched later."""

    app: int
    handles_event: Callable[[str, str | None], bool]
    """Returns whether ecos handles an event with this action."""
    has_cause: Callable[[str], bool]
    """Returns whether the log contains a cause, or says that it is ignored."""
    receive: PayloadReceiver

    def build_cause(self, attempt: DeliveryAttempt) -> str:
        return make_webhook_cause(self.app, attempt.delivery)

    def is_accounted_for(self, attempt: DeliveryAttempt) -> bool:
        """Return whether the delivery of ``attempt`` is in the log, or is of an event that ecos does not handle."""
        return not self.handles_event(attempt.event, attempt.action) or self.has_cause(self.build_cause(attempt))


class ReconcileWorker:
    """Regularly compares GitHub's list of webhook deliveries with the log, and logs the missing ones."""

    def __init__(self, context: WorkerContext, inbox: WebhookInbox) -> None:
        self._context = context
        self._inbox = inbox
        self._checked_until = Instant(0)
        self._last_logged_checkpoint = Instant(0)
        self._catch_up = MissedWebhookFetcher(context, inbox.has_cause, inbox.receive)
        self._listed_at: Instant | None = None
        """Every delivery that GitHub sent before this time has arrived, or is logged as missing."""
        self._awaited_attempts: list[DeliveryAttempt] = []
        """The deliveries that were sent before ecos last came back online, but are too recent to count as missing."""
        self._has_delivery_list = True
        self._progressed = WakeSignal(context.scheduler)
        self._catch_up.on_give_up = self._progressed.set

    async def run(self) -> None:
        """Check GitHub's list of deliveries regularly.

        Some GitHub servers have no such list. There, lost webhooks stay lost.
        """
        context = self._context
        catching_up = context.scheduler.start(self._catch_up.run())
        context.scheduler.start(self._report_freshness())
        resumed = context.watch_state(lambda _: context.active_since)
        failures = 0
        # The second check comes early: what was lost right before this term is too recent for the first.
        pause = Duration(min(context.limits.reconcile, context.limits.grace + SECOND_MS))
        while True:
            next_check_at = Instant(context.now + pause)
            pause = context.limits.reconcile
            started_at = context.now
            online_since = context.freshness.since
            try:
                comparison = await self._compare_deliveries()
            except Outage as outage:
                if isinstance(outage, NotOffered):  # waiting would not help
                    self._awaited_attempts = []
                    self._note_check_finished(started_at)
                context.freshness.listing_failure = str(outage)
                next_check_at = context.postpone_work("deliveries", str(outage), failures)
                failures = failures + 1
            else:
                failures = 0
                context.freshness.listing_failure = None
                if comparison is None:
                    self._has_delivery_list = False
                    self._progressed.set()
                    catching_up.cancel()
                    context.notices.record_availability(
                        "list of deliveries", "GitHub answered 404, so lost webhooks stay lost"
                    )
                    await self._log_checkpoint(context.now)
                    return
                await self._log_missing_deliveries(comparison)
                self._awaited_attempts = [attempt for attempt in comparison.awaited if attempt.at < online_since]
                if self._awaited_attempts:
                    next_check_at = min(next_check_at, Instant(started_at + context.limits.grace + SECOND_MS))
                self._note_check_finished(started_at)
            if next_check_at > context.now:
                await resumed.wait(next_check_at)

    def _note_check_finished(self, started_at: Instant) -> None:
        self._listed_at = started_at
        self._progressed.set()

    async def _report_freshness(self) -> None:
        """Report all repositories as up to date once the webhooks sent while ecos was last offline are in the log."""
        context = self._context
        freshness = self._context.freshness
        context.watch_state(
            lambda state: state if self._awaited_attempts else state.missed_deliveries, self._progressed
        )
        context.watch_state(lambda _: context.active_since, self._progressed)
        while True:
            self._awaited_attempts = [
                attempt for attempt in self._awaited_attempts if not self._inbox.is_accounted_for(attempt)
            ]
            is_waiting = self._awaited_attempts or self._catch_up.is_fetching(freshness.since)
            if not self._has_delivery_list:
                freshness.note_read(None, context.now)
            elif self._listed_at is not None and not is_waiting:
                freshness.note_read(None, self._listed_at)
            await self._progressed.wait()

    def on_delivery_missed(self, cause: str, sent_at: Instant) -> None:
        """Queue a delivery for fetching. This is called when the delivery is logged as missing."""
        self._catch_up.queue_delivery(cause, sent_at)

    async def _compare_deliveries(self) -> MissedDeliveryReport | None:
        """Compare GitHub's recent deliveries with the log. Return None if GitHub has no list of deliveries."""
        context = self._context
        limits = self._context.limits
        checked_until = max(self._checked_until, self._get_checkpoint())
        overlap_start = max(checked_until - limits.overlap, min(checked_until, self._find_log_start_time()))
        since = Instant(max(overlap_start, context.now - get_redelivery_window(context.state)))
        window = DeliveryWindow(since, Instant(context.now - limits.grace), limits.grace)
        if window.since >= window.before and context.term == FIRST_TERM:
            return MissedDeliveryReport((), since)
        return await find_missed_deliveries(window, self._inbox.is_accounted_for, context.send)

    def _find_log_start_time(self) -> Instant:
        """Return when the log began, or 0 if its clock was ahead. What GitHub sent before that does not count
        as missing.
        """
        first = self._context.history.get_entry(Index(1))
        recorded_at = first.entry.recorded_at if first is not None else Instant(0)
        return Instant(0) if is_beyond_clock_skew(recorded_at, self._context.now) else recorded_at

    async def _log_missing_deliveries(self, comparison: MissedDeliveryReport) -> None:
        """Log the missing deliveries that are not logged as missing yet.

        A time counts as checked once every missing delivery before it is in the log.
        """
        context = self._context
        missing = {self._inbox.build_cause(attempt): attempt for attempt in comparison.missing}
        not_yet_logged = {
            cause: attempt for cause, attempt in missing.items() if not context.history.find_entries_by_key(cause)
        }
        with self._catch_up.pause_fetching():
            await context.scheduler.run_concurrently(
                [
                    context.propose(
                        DeliveryMissed(attempt.delivery, attempt.id, attempt.event, attempt.action, attempt.at), cause
                    )
                    for cause, attempt in not_yet_logged.items()
                ]
            )
        self._checked_until = max(self._checked_until, comparison.upto)
        await self._log_checkpoint(comparison.upto, periodic=not not_yet_logged)

    async def _log_checkpoint(self, upto: Instant, *, periodic: bool = False) -> None:
        """Log how far GitHub's list of deliveries was checked.

        This happens at once if webhooks are lost for good. Otherwise it happens only with ``periodic``, and
        only from time to time.
        """
        lost_since = find_start_of_lost_deliveries(self._context.state, self._context.now)
        if lost_since is not None or (periodic and upto - self._get_checkpoint() >= CHECKPOINT_INTERVAL_MS):
            self._last_logged_checkpoint = upto
            await self._context.propose(WebhookDeliveriesReconciled(upto, lost_since), CHECKPOINT_KEY)

    def _get_checkpoint(self) -> Instant:
        """Return the time up to which deliveries were checked, according to the log.

        If a clock was ahead when that was logged, only this term's own entries count.
        """
        checkpoint = self._context.state.reconciled_until
        return self._last_logged_checkpoint if is_beyond_clock_skew(checkpoint, self._context.now) else checkpoint
