"""The table of what the roll-up of a plan for agents shows beyond the rest of the state.

Only the leader knows which runners are there, and only GitHub has the comments. With both in the log, a roll-up
follows from the state like every other text, and survives a change of leader unchanged.
"""

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turn import Turn
from bot.features.oversight.awareness.stage.position import PlanCondition, PlanPosition
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.features.pulls.merging.observed.observed_findings import ObservedFinding
from bot.record.action import RefreshItemAspect
from bot.state.model import State
from bot.state.tables import FeatureTable


class PlanOutlook(Record):
    """Where a plan is and whose turn it is, for the readers of its thread."""

    position: PlanPosition
    turns: tuple[Turn, ...] = ()
    """Those of a person, or else the next ones."""
    comment_findings: tuple[ObservedFinding, ...] = field(default=(), name="comment_caveats")
    digest: str = ""
    """The digest of the roll-up's opening, so that a new verdict or check is a change too."""

    @property
    def has_review(self) -> bool:
        return self.position.condition in (PlanCondition.REVIEW, PlanCondition.MERGE_STOPPED)


PLAN_OUTLOOKS = FeatureTable("plan-outlooks", IssueId, PlanOutlook)


def is_review_on_github(plan: IssueId, state: State) -> bool:
    """Return whether the roll-up of ``plan`` is its review, and has no edit that is still to be written."""
    outlook = PLAN_OUTLOOKS.of(state).get(plan)
    refresh = RefreshItemAspect(plan, ROLL_UP_ASPECT)
    is_due = any(pending.action == refresh and pending.settle_at is None for pending in state.outbox.values())
    return outlook is not None and outlook.has_review and not is_due
