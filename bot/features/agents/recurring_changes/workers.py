"""Waits until an occurrence is due, and until its master issue is there."""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, HOUR, Instant, IssueId
from bot.features.agents.recurring_changes.attempt import OccurrenceAttempt
from bot.features.agents.recurring_changes.facts import OccurrenceOpened, OccurrenceTried
from bot.features.agents.recurring_changes.opening import OpenOccurrence
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.recurring_changes import (
    RECURRING_CHANGES,
    OccurrenceOutcome,
    OccurrenceReport,
    RecurringChange,
)
from bot.state.feature_tables.standing_back import is_standing_back

STARTUP_DELAY_MS = HOUR // 60
"""No occurrence begins for this long after a start or a sleep, while ecos reads what it missed and runners connect."""
MAX_TIME_TO_READ_MS = DAY
"""A master issue that ecos has opened, and does not know after this time, is taken to be deleted."""


def _list_settled_recurring_changes(context: WorkerContext) -> list[tuple[IssueId, RecurringChange]]:
    """List the recurring changes that go on, and about which no event waits for its decision, each with its plan."""
    recurring_changes = RECURRING_CHANGES.of(context.state)
    if not recurring_changes:
        return []
    undecided = {inbound.item for inbound in context.inbounds.values() if isinstance(inbound, OccurrenceTried)}
    undecided |= {inbound.plan for inbound in context.inbounds.values() if isinstance(inbound, OccurrenceOpened)}
    return [
        (plan, recurring_changes[plan])
        for plan in sorted(recurring_changes)
        if plan not in undecided and not recurring_changes[plan].has_ended
    ]


def _name_cause(plan: IssueId, context: WorkerContext) -> str:
    return f"round:{plan.repo}/{plan.number}@{context.state.applied_index}"


class OccurrenceStarter(FeatureWorker):
    """The worker that tries each occurrence when it is due, one at a time, and logs what came of it."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(RECURRING_CHANGES.of)
        context.watch_state(lambda _: context.active_since, changed)
        context.watch_state(lambda state: context.is_upgrading or is_standing_back(state), changed)
        while True:
            scheduled = [
                (recurring_change.due, plan)
                for plan, recurring_change in _list_settled_recurring_changes(context)
                if recurring_change.new_round is None
            ]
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
                await self._try_occurrence(plan)

    async def _try_occurrence(self, plan: IssueId) -> None:
        context = self._context
        recurring_change = RECURRING_CHANGES.of(context.state)[plan]
        attempt = OccurrenceAttempt(plan, recurring_change, context, self._gather_dependencies.salt)
        try:
            tried = await attempt.run()
        except Exception as error:  # noqa: BLE001 whatever it is, the other recurring changes go on
            park_failed_work(context, error, "starting a recurring change", plan)
            tried = OccurrenceTried(
                plan, recurring_change.due, OccurrenceReport(OccurrenceOutcome.PREVIEW_FAILED, context.now)
            )
        await context.propose(Received(tried), _name_cause(plan, context), tuple(attempt.texts))


class OccurrenceFiler(FeatureWorker):
    """The worker that logs when the master issue of an occurrence is there, or could not be opened.

    A receipt leads to no decision, so this worker asks for one.
    """

    @property
    def busy(self) -> bool:
        return any(self._list_news())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(
            lambda state: (
                state.applied_index
                if any(recurring_change.new_round for recurring_change in RECURRING_CHANGES.of(state).values())
                else None
            )
        )
        while True:
            for plan, news in [*self._list_news()]:
                await context.propose(Received(news), _name_cause(plan, context))
            await changed.wait()

    def _list_news(self) -> Iterator[tuple[IssueId, OccurrenceOpened | OccurrenceTried]]:
        context = self._context
        state = context.state
        for plan, recurring_change in _list_settled_recurring_changes(context):
            if (new_occurrence := recurring_change.new_round) is None:
                continue
            assert recurring_change.report is not None
            if new_occurrence.master is not None and new_occurrence.master in state.items:
                yield plan, OccurrenceOpened(new_occurrence.master, plan)
            elif not self._is_being_opened(recurring_change):
                report = replace(recurring_change.report, outcome=OccurrenceOutcome.NOT_OPENED, at=context.now)
                yield plan, OccurrenceTried(plan, recurring_change.due, report)

    def _is_being_opened(self, recurring_change: RecurringChange) -> bool:
        """Return whether the write of the new round's master issue is pending, or ecos has yet to read that issue."""
        context = self._context
        assert recurring_change.new_round is not None
        if recurring_change.new_round.master is not None:
            assert recurring_change.report is not None
            return context.now < max(recurring_change.report.at, context.active_since) + MAX_TIME_TO_READ_MS
        action = OpenOccurrence(IssueId(recurring_change.new_round.home, 0), recurring_change.new_round.draft)
        return any(pending.action == action for pending in context.state.outbox.values())
