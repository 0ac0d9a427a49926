"""Adds up the time and cost of a plan's agents."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.bookings import MICROS_PER_DOLLAR, Usage
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from bot.state.feature_tables.planning_usage import PLANNING_USAGE, PlanningUsage
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel


class PlanUsage(Record):
    """What the planning, attempts, repairs and reviews of a plan have used, once ended. Dropped issues count."""

    total: Usage
    has_estimated_attempt: bool
    """Whether a worker or a planner reported no cost."""
    items: tuple[IssueId, ...]
    """The plan and the issues on which that was spent."""

    @property
    def seconds(self) -> int:
        return self.total.time // 1000

    @property
    def dollars(self) -> float:
        return self.total.cost / MICROS_PER_DOLLAR

    @property
    def is_cost_estimated(self) -> bool:
        """Whether ``dollars`` is an upper bound, since an agent reported no cost."""
        return self.has_estimated_attempt or self.total.assumed_review_cost > 0


def sum_plan_usage(plan: IssueId, work: WorkModel) -> PlanUsage:
    runs = AGENT_RUNS.of(work.state)
    review = PLAN_REVIEWS.of(work.state).get(plan)
    items = dict.fromkeys((plan, *find_contained_work(plan, work)))
    issues = [item for item in items if item in runs]
    planned = [item for item in items if item in PLANNING_USAGE.of(work.state)]
    planning = sum((PLANNING_USAGE.of(work.state)[item] for item in planned), PlanningUsage())
    total = sum((runs[issue].total for issue in issues), review.total if review else Usage())
    total += Usage(time=planning.time, cost=planning.cost)
    has_estimate = any(attempt.estimated for issue in issues for attempt in runs[issue].attempts)
    return PlanUsage(
        total=total, has_estimated_attempt=has_estimate or planning.is_estimated, items=(plan, *issues, *planned)
    )
