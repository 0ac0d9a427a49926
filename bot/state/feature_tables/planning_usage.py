"""The table of the time and money that went into planning each plan, by an agent or by a model's crew."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.state.model import State
from bot.state.tables import FeatureTable


class PlanningUsage(Record):
    """What all splits of one plan have used, also those that failed, were rejected or answered feedback."""

    time: int = 0
    """The time in milliseconds."""
    cost: int = 0
    """The cost in millionths of a dollar."""
    is_estimated: bool = False
    """Whether a planner reported no cost, and was charged its allowance."""

    def __add__(self, other: PlanningUsage) -> PlanningUsage:
        return PlanningUsage(self.time + other.time, self.cost + other.cost, self.is_estimated or other.is_estimated)


PLANNING_USAGE = FeatureTable(
    "planning_usage", IssueId, PlanningUsage, carried=lambda old, new: old + (new or PlanningUsage())
)


def add_planning_usage(branch: State, plan: IssueId, usage: PlanningUsage) -> None:
    """Add ``usage`` to that of ``plan``. It is negative where a real cost replaces a higher booking."""
    if plan in branch.items and usage != PlanningUsage():
        total = PLANNING_USAGE.of(branch).get(plan, PlanningUsage()) + usage
        PLANNING_USAGE.put(branch, plan, total, index=None)  # No decision reads it.
