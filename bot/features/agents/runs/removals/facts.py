"""Defines the inbounds and facts about work that leaves a pull request or returns, and how they change the state."""

from bot.basics.vocabulary import Index, Instant, IssueId
from bot.orchestrator.sync.branch_work import BranchWork
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.model import State


@kind("branch-work-seen")
class BranchWorkSeen(FeatureInbound):
    """GitHub shows which issues' work the pull request ``item`` has."""

    item: IssueId
    work: BranchWork

    def describe(self, log: LogFormatter) -> str:
        return f"ecos looked at the commits of {log.format_item(self.item)}"


@kind("reopening-due")
class ReopeningDue(FeatureInbound):
    """A merge has closed the issue ``item`` without its work."""

    item: IssueId

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} was closed without its work"


@kind("branch-read")
class BranchRead(Fact):
    """The issues of the pull request ``item`` are in step with its branch."""

    item: IssueId
    reading: BranchInspection

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        BRANCH_INSPECTIONS.put(branch, self.item, self.reading, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.item)} is read up to {self.reading.head[:7]}"


@kind("work-removed")
class WorkRemoved(Fact):
    """The work on the issue ``item`` is no longer in its pull request."""

    item: IssueId
    removed: RemovedWork

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        REMOVED_WORK.put(branch, self.item, self.removed, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_item(self.removed.pull)} no longer has the work on {log.format_item(self.item)}"
