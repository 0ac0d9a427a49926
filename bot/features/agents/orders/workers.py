"""Waits until a round is due, and until its master issue is there."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId
from bot.features.agents.orders.attempt import RoundAttempt
from bot.features.agents.orders.facts import RoundOpened, RoundTried
from bot.features.agents.orders.opening import OpenRound
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.orders import ORDERS, Order, RoundOutcome, RoundReport
from bot.state.feature_tables.standing_back import is_standing_back

STARTUP_DELAY_MS = HOUR // 60
"""No round begins for this long after a start or a sleep, while ecos reads what it missed and runners connect."""
MAX_TIME_TO_READ_MS = DAY
"""A master issue that ecos has opened, and does not know after this time, is taken to be deleted."""


def _list_settled_orders(context: WorkerContext) -> list[tuple[IssueId, Order]]:
    """List the orders that go on, and about which no event waits for its decision, each with its plan."""
    orders = ORDERS.of(context.state)
    if not orders:
        return []
    undecided = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, RoundTried)}
    undecided |= {inbound.plan for inbound in context.inbounds.values() if isinstance(inbound, RoundOpened)}
    return [(plan, orders[plan]) for plan in sorted(orders) if plan not in undecided and not orders[plan].has_ended]


def _name_cause(plan: IssueId, context: WorkerContext) -> str:
    return f"round:{plan.repo}/{plan.number}@{context.state.applied_index}"


class RoundStarter(FeatureWorker):
    """The worker that tries each round when it is due, one at a time, and logs what came of it."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(ORDERS.of)
        context.watch_state(lambda _: context.active_since, changed)
        context.watch_state(lambda state: context.is_upgrading or is_standing_back(state), changed)
        while True:
            scheduled = [(order.due, plan) for plan, order in _list_settled_orders(context) if order.new_round is None]
            if not scheduled or context.is_upgrading or is_standing_back(context.state):
                await changed.wait()
                continue
            due, plan = min(scheduled)
            start = Instant(max(due, context.active_since + STARTUP_DELAY_MS))
            if start > context.now:
                await changed.wait(start)
            elif not context.has_polled_until(due):
                await changed.wait(context.compute_next_poll_time())
            else:
                await self._try_round(plan)

    async def _try_round(self, plan: IssueId) -> None:
        context = self._context
        order = ORDERS.of(context.state)[plan]
        attempt = RoundAttempt(plan, order, context, self._gather_dependencies.salt)
        try:
            tried = await attempt.run()
        except Exception as error:  # noqa: BLE001 whatever it is, the other orders go on
            park_failed_work(context, error, "trying a round", plan)
            tried = RoundTried(plan, order.due, RoundReport(RoundOutcome.LOOK_FAILED, context.now))
        await context.propose(Received(tried), _name_cause(plan, context), tuple(attempt.texts))


class RoundFiler(FeatureWorker):
    """The worker that logs when the master issue of a round is there, or could not be opened.

    A receipt leads to no decision, so this worker asks for one.
    """

    @property
    def busy(self) -> bool:
        return any(self._list_news())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(
            lambda state: state.applied_index if any(order.new_round for order in ORDERS.of(state).values()) else None
        )
        while True:
            for plan, news in [*self._list_news()]:
                await context.propose(Received(news), _name_cause(plan, context))
            await changed.wait()

    def _list_news(self) -> Iterator[tuple[IssueId, RoundOpened | RoundTried]]:
        context = self._context
        state = context.state
        for plan, order in _list_settled_orders(context):
            if (new_round := order.new_round) is None:
                continue
            assert order.report is not None
            if new_round.master is not None and new_round.master in state.items:
                yield plan, RoundOpened(new_round.master, plan)
            elif not self._is_being_opened(order):
                report = replace(order.report, outcome=RoundOutcome.NOT_OPENED, at=context.now)
                yield plan, RoundTried(plan, order.due, report)

    def _is_being_opened(self, order: Order) -> bool:
        """Return whether the write of the new round's master issue is pending, or ecos has yet to read that issue."""
        context = self._context
        assert order.new_round is not None
        if order.new_round.master is not None:
            assert order.report is not None
            return context.now < max(order.report.at, context.active_since) + MAX_TIME_TO_READ_MS
        action = OpenRound(IssueId(order.new_round.home, 0), order.new_round.draft)
        return any(pending.action == action for pending in context.state.outbox.values())
