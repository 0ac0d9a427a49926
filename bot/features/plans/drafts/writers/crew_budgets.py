"""Reserves a share of the day's budget for each crew run, and books the cost of each model call before it is made."""

from collections.abc import Awaitable, Callable

from bot.basics.vocabulary import DAY, DraftId, Index, Instant, IssueId
from bot.crews.settings import UNBOUNDED
from bot.features.plans.drafts.spending import charge_draft
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import WorkerContext
from bot.record.draft import ModelUsage
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Received
from bot.state.feature_tables.model_usage import get_model_usage_today
from bot.state.model import State


@kind("crew-booked")
class CrewBooked(FeatureInbound):
    """Reports an upper bound for the cost of a crew's model calls since its last step."""

    draft: DraftId
    item: IssueId
    spent: ModelUsage
    """The most that those calls cost."""
    booked: ModelUsage
    """What was booked for those calls before. ``spent`` replaces it."""

    def describe(self, log: LogFormatter) -> str:
        return _describe_booking(self, log)


@kind("cost-booked")
class CostBooked(Fact):
    """Records an upper bound for the cost of a crew's model calls. The fields mean the same as in ``CrewBooked``."""

    draft: DraftId
    spent: ModelUsage
    booked: ModelUsage

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        charge_draft(branch, self.draft, index, now, spent=self.spent, booked=self.booked)

    def describe(self, log: LogFormatter) -> str:
        return _describe_booking(self, log)


def decide_cost_booking(inbound: Inbound, situation: Situation) -> Decision:
    """Book the cost that a crew reported. It counts against the day's budget even if the draft has ended meanwhile."""
    if not isinstance(inbound, CrewBooked):
        return EMPTY_DECISION
    return Decision((CostBooked(inbound.draft, inbound.spent, inbound.booked),))


def _describe_booking(booking: CrewBooked | CostBooked, log: LogFormatter) -> str:
    cost = f"{booking.spent.calls} calls and at most {booking.spent.tokens} tokens"
    return f"draft {booking.draft}: {cost} are booked for its next step"


class CrewBudgets:
    """The reservations and bookings of a worker's crew runs, each under the name of its request."""

    def __init__(self, context: WorkerContext, salt: Callable[[], bytes]) -> None:
        self._context = context
        self._salt = salt
        self.reserved = context.reserved_model_budgets
        """What each run may use of the day's budget. All workers share this."""
        self._bookings: dict[DraftId, tuple[int, ModelUsage]] = {}
        """For each run, the day and the amount that it has booked since its last step."""

    def reserve(self, name: DraftId, left_of_run: ModelUsage) -> ModelUsage:
        """Reserve and return what a run may still spend: the smaller of ``left_of_run`` and what is left of the day.

        What is reserved for other runs is subtracted from the day's budget.
        """
        day_limit = self._context.limits.day
        used_today = get_model_usage_today(self._context.state, self._context.now)
        for reserved in self.reserved.values():
            used_today += reserved
        left_today = day_limit.subtract(used_today)
        if day_limit.micros == UNBOUNDED:  # otherwise one run would reserve all of it
            left_today = ModelUsage(left_today.calls, left_today.tokens, left_today.millis, UNBOUNDED)
        self.reserved[name] = left_of_run.cap_at(left_today)
        return self.reserved[name]

    def release(self, name: DraftId) -> None:
        """Give back what is reserved for a run. Its bookings stay spent."""
        self.reserved.pop(name, None)
        self._bookings.pop(name, None)

    def book(self, name: DraftId, item: IssueId, spent: ModelUsage) -> Awaitable[None]:
        """Log ``spent`` as the cost of a run since its last step. The result is ready once that is decided."""
        booking = CrewBooked(name, item, spent, self._replace_booking(name, spent))
        return self._context.scheduler.start(self._log_booking(booking), persistent=True)

    def end_step(self, name: DraftId) -> ModelUsage:
        """Return what a run has booked for the step that it has just taken. Later bookings do not replace that."""
        return self._replace_booking(name, ModelUsage())

    def _replace_booking(self, name: DraftId, spent: ModelUsage) -> ModelUsage:
        """Store a run's new booking, and return the one that it replaces. That of an earlier day is not replaced."""
        today = self._context.now // DAY
        day, previous_booking = self._bookings.get(name, (today, ModelUsage()))
        self._bookings[name] = today, spent
        return previous_booking if day == today else ModelUsage()

    async def _log_booking(self, booking: CrewBooked) -> None:
        cause = f"crew:{booking.draft}:cost-{self._salt().hex()}"
        await self._context.propose(Received(booking), cause)
        await self._context.wait_for_decision(cause)
