"""Closes a plan as completed when a person asks for that after its merge. Pure."""

from bot.basics.vocabulary import IssueId
from bot.orchestrator.act.issue_state import define_state_write
from bot.orchestrator.act.write_kind import WriteKind
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor


@kind("plan-closing-called")
class PlanClosingCalled(FeatureInbound):
    """Reports that ``by``, whose rights are checked, asked on the terminal or the dashboard to close ``item``."""

    item: IssueId
    by: Actor

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} asked to close {log.format_item(self.item)}"


@kind("close-merged-plan")
class CloseMergedPlan(Action):
    """The action that closes the plan ``item`` as completed."""

    item: IssueId

    @classmethod
    def define_write(cls) -> WriteKind[CloseMergedPlan]:
        return define_state_write(
            cls,
            is_due=lambda action, audience: audience.is_open(action.item),
            describe=lambda action, log: f"close {log.format_item(action.item)}, whose work is merged",
        )


def decide_plan_closing(inbound: Inbound, situation: Situation) -> Decision:
    if not isinstance(inbound, PlanClosingCalled):
        return EMPTY_DECISION
    return Decision((TerminalCommandAnswered(()),), (CloseMergedPlan(inbound.item),))
