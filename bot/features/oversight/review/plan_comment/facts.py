"""Records a plan's new outlook, and has its roll-up written again. Pure."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.oversight.awareness.stage.outlook import PLAN_OUTLOOKS, PlanOutlook
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import RefreshItemAspect
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.model import State


@kind("plan-outlook-read")
class PlanOutlookRead(FeatureInbound):
    """The leader has found a new outlook of the plan ``item``. It is None once agents have no part in the plan."""

    item: IssueId
    outlook: PlanOutlook | None

    def describe(self, log: LogFormatter) -> str:
        return f"ecos checked who has to act next on {log.format_item(self.item)}"


@kind("plan-outlook-changed")
class PlanOutlookChanged(Fact):
    """Records the content of a :class:`PlanOutlookRead`."""

    item: IssueId
    outlook: PlanOutlook | None

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        # No decision reads an outlook, so a new one supersedes none.
        if self.outlook:
            PLAN_OUTLOOKS.put(branch, self.item, self.outlook, None)
        else:
            PLAN_OUTLOOKS.discard(branch, self.item)

    def describe(self, log: LogFormatter) -> str:
        stage = f"the stage {self.outlook.position.condition}" if self.outlook else "no stage"
        return f"the roll-up of {log.format_item(self.item)} shows {stage}"


def decide_outlook(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, PlanOutlookRead):
        return EMPTY_DECISION
    plan = inbound.item
    return Decision((PlanOutlookChanged(plan, inbound.outlook),), (RefreshItemAspect(plan, ROLL_UP_ASPECT),))
