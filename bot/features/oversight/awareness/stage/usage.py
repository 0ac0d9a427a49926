"""Adds up the time and cost of a plan's agents."""

from bot.basics.frozen import dataclass
from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.attempts import AGENT_RUNS, MICROS_PER_DOLLAR, Usage
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel


@dataclass(frozen=True, slots=True)
class PlanUsage:
    """What the attempts, repairs and reviews of a plan have used, once they have ended. Dropped issues count."""

    total: Usage
    has_estimated_attempt: bool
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
    issues = [item for item in (plan, *find_contained_work(plan, work)) if item in runs]
    total = sum((runs[issue].total for issue in issues), review.total if review else Usage())
    has_estimate = any(attempt.estimated for issue in issues for attempt in runs[issue].attempts)
    return PlanUsage(total=total, has_estimated_attempt=has_estimate, items=(plan, *issues))
