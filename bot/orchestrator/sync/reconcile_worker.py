"""Finds webhooks that GitHub sent and that are not in the log, and logs them as missing. ``CatchUp`` fetches them.

GitHub may list a delivery minutes after it sent it, so each check overlaps the previous one.
"""

from collections.abc import Callable

from bot.errors import Outage
from bot.frozen import dataclass
from bot.github.reader import NotOffered
from bot.github.reconcile import Attempt, Comparison, Window, reconcile
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.catch_up import CatchUp, Receive
from bot.record.payload import DeliveryMissed, Reconciled, make_webhook_cause
from bot.state.deliveries import find_start_of_lost_deliveries, get_redelivery_window
from bot.state.pending import is_beyond_clock_skew
from bot.vocabulary import Duration, Index, Instant

SECOND = 1_000
"""GitHub's times are whole seconds."""
MARK_EVERY = Duration(3_600_000)
"""How often the progress is logged if nothing is missing."""
MARK = "reconcile"
FIRST_TERM = 1
"""No absence came before it."""


@dataclass(frozen=True, slots=True)
class Inbox:
    """``takes``: whether ecos handles an event with this action. ``holds``: whether the log has a cause, or says that
    it is ignored.
    """

    app: int
    takes: Callable[[str, str | None], bool]
    holds: Callable[[str], bool]
    receive: Receive

    def cause(self, attempt: Attempt) -> str:
        return make_webhook_cause(self.app, attempt.delivery)

    def here(self, attempt: Attempt) -> bool:
        return not self.takes(attempt.event, attempt.action) or self.holds(self.cause(attempt))


class ReconcileWorker:
    def __init__(self, context: Context, inbox: Inbox) -> None:
        self._context = context
        self._inbox = inbox
        self._seen_to = Instant(0)
        self._told = Instant(0)
        self._catch_up = CatchUp(context, inbox.holds, inbox.receive)
        self._listed_at: Instant | None = None
        """All that GitHub sent before then has arrived, or is logged as missing."""
        self._awaited: list[Attempt] = []
        """Sent before the last absence ended, but too young to count as missing."""
        self._has_list = True
        self._moved = Signal(context.scheduler)
        self._catch_up.gave_up = self._moved.set

    async def run(self) -> None:
        """Check GitHub's list regularly. Some servers have none: then lost webhooks stay lost."""
        context = self._context
        catching_up = context.scheduler.start(self._catch_up.run())
        context.scheduler.start(self._report_freshness())
        resumed = context.watch(lambda _: context.since)
        failures = 0
        # The second check comes early: what was lost right before this term is too recent for the first.
        pause = Duration(min(context.limits.reconcile, context.limits.grace + SECOND))
        while True:
            due = Instant(context.now + pause)
            pause = context.limits.reconcile
            began = context.now
            since = context.freshness.since
            try:
                looked = await self._look()
            except Outage as outage:
                if isinstance(outage, NotOffered):  # waiting would not help
                    self._awaited = []
                    self._note_listed(began)
                context.freshness.trouble = str(outage)
                due = context.put_off("deliveries", str(outage), failures)
                failures = failures + 1
            else:
                failures = 0
                context.freshness.trouble = None
                if looked is None:
                    self._has_list = False
                    self._moved.set()
                    catching_up.cancel()
                    context.notices.note(
                        "list of deliveries", "GitHub answered 404, so lost webhooks stay lost"
                    )
                    await self._mark(context.now)
                    return
                await self._report(looked)
                self._awaited = [attempt for attempt in looked.awaited if attempt.at < since]
                if self._awaited:
                    due = min(due, Instant(began + context.limits.grace + SECOND))
                self._note_listed(began)
            if due > context.now:
                await resumed.wait(due)

    def _note_listed(self, began: Instant) -> None:
        self._listed_at = began
        self._moved.set()

    async def _report_freshness(self) -> None:
        """Report all repositories as read once the webhooks of the last absence are in the log."""
        context = self._context
        freshness = self._context.freshness
        context.watch(lambda state: state if self._awaited else state.missed, self._moved)
        context.watch(lambda _: context.since, self._moved)
        while True:
            self._awaited = [attempt for attempt in self._awaited if not self._inbox.here(attempt)]
            is_waiting = self._awaited or self._catch_up.is_fetching(freshness.since)
            if not self._has_list:
                freshness.note_read(None, context.now)
            elif self._listed_at is not None and not is_waiting:
                freshness.note_read(None, self._listed_at)
            await self._moved.wait()

    def missed(self, cause: str, at: Instant) -> None:
        """Called when a delivery that GitHub sent ``at`` that time is logged as missing."""
        self._catch_up.add(cause, at)

    async def _look(self) -> Comparison | None:
        context = self._context
        limits = self._context.limits
        checked = max(self._seen_to, self._marked())
        again = max(checked - limits.overlap, min(checked, self._began()))
        since = Instant(max(again, context.now - get_redelivery_window(context.state)))
        window = Window(since, Instant(context.now - limits.grace), limits.grace)
        if window.since >= window.before and context.term == FIRST_TERM:
            return Comparison((), since)
        return await reconcile(window, self._inbox.here, context.send)

    def _began(self) -> Instant:
        """When the log began; 0 if its clock was ahead. What GitHub sent before that is not missing."""
        first = self._context.history.entry(Index(1))
        at = first.entry.recorded_at if first is not None else Instant(0)
        return Instant(0) if is_beyond_clock_skew(at, self._context.now) else at

    async def _report(self, looked: Comparison) -> None:
        """Log what is new. A time counts as checked once every missing delivery before it is in the log."""
        context = self._context
        missing = {self._inbox.cause(one): one for one in looked.missing}
        new = {cause: one for cause, one in missing.items() if not context.history.by_key(cause)}
        with self._catch_up.paused():
            await context.scheduler.together(
                [
                    context.propose(
                        DeliveryMissed(one.delivery, one.id, one.event, one.action, one.at), cause
                    )
                    for cause, one in new.items()
                ]
            )
        self._seen_to = max(self._seen_to, looked.upto)
        await self._mark(looked.upto, often=not new)

    async def _mark(self, upto: Instant, *, often: bool = False) -> None:
        """Log how far GitHub's list was checked: at once if webhooks are lost for good, else from time to time."""
        since = find_start_of_lost_deliveries(self._context.state, self._context.now)
        if since is not None or (often and upto - self._marked() >= MARK_EVERY):
            self._told = upto
            await self._context.propose(Reconciled(upto, since), MARK)

    def _marked(self) -> Instant:
        """Up to when deliveries were checked, by the log; if a clock was ahead then, by this term's own entries."""
        marked = self._context.state.reconciled
        return self._told if is_beyond_clock_skew(marked, self._context.now) else marked
