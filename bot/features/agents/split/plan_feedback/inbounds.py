"""Defines the events of feedback."""

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId
from bot.record.inbound import FeatureInbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter, name_actor
from bot.record.snapshots import Actor
from bot.record.text import Span
from bot.state.feature_tables.plan_feedback import PlanFeedback


@kind("wish-submitted")
class PlanFeedbackSubmitted(FeatureInbound):
    """A person sends feedback for the plan ``item``, which takes wishes, by another way than a command."""

    item: IssueId
    by: Actor
    words: Span

    def describe(self, log: LogFormatter) -> str:
        return f"{name_actor(self.by)} sent feedback on {log.format_item(self.item)}"


class Handover(Record):
    """A recipient of feedback, with the pull request that is to be repaired for it, or itself if it has none."""

    recipient: IssueId
    pull: IssueId


@kind("wish-advanced")
class PlanFeedbackAdvanced(FeatureInbound):
    """A wish for the plan ``item`` takes its next step. That counts only if the feedback is still as ``before``."""

    item: IssueId
    before: PlanFeedback
    after: PlanFeedback | None
    """None if the feedback is forgotten, since its words are erased or were sent again."""
    handovers: tuple[Handover, ...] = ()
    withdraws_proposal: bool = False
    """Whether the planner has removed all issues of the open draft."""

    def describe(self, log: LogFormatter) -> str:
        return f"the feedback on {log.format_item(self.item)} goes on"
