"""Defines the inbounds and facts about work that leaves a pull request or returns, and how they change the state."""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.features.agents.runs.joint_facts import WorkRestored
from bot.orchestrator.say.log_text import LogDescription
from bot.orchestrator.sync.branch_work import BranchWork
from bot.record.inbound import FeatureInbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.fold.facts import FactFold
from bot.state.model import State


@kind("branch-work-seen")
class BranchWorkSeen(FeatureInbound):
    """GitHub shows which issues' work the pull request ``item`` has."""

    item: IssueId
    work: BranchWork


@kind("reopening-due")
class ReopeningDue(FeatureInbound):
    """A merge has closed the issue ``item`` without its work."""

    item: IssueId


@kind("branch-read")
class BranchRead(Fact):
    """The issues of the pull request ``item`` are in step with its branch."""

    item: IssueId
    reading: BranchInspection


@kind("work-removed")
class WorkRemoved(Fact):
    """The work on the issue ``item`` is no longer in its pull request."""

    item: IssueId
    removed: RemovedWork


def _fold_work_removed(branch: State, fact: WorkRemoved, index: Index, now: Instant) -> None:
    REMOVED_WORK.put(branch, fact.item, fact.removed, index)


def _fold_work_restored(branch: State, fact: WorkRestored, index: Index, now: Instant) -> None:
    REMOVED_WORK.drop(branch, fact.item, index)
    if run := AGENT_RUNS.of(branch).get(fact.item):
        AGENT_RUNS.put(branch, fact.item, replace(run, pull=fact.pull), index)


def _fold_branch_read(branch: State, fact: BranchRead, index: Index, now: Instant) -> None:
    BRANCH_INSPECTIONS.put(branch, fact.item, fact.reading, index)


FOLDS = (
    FactFold(BranchRead, _fold_branch_read),
    FactFold(WorkRemoved, _fold_work_removed),
    FactFold(WorkRestored, _fold_work_restored),
)
LOG_DESCRIPTIONS = (
    LogDescription(BranchWorkSeen, lambda seen, log: f"ecos looked at the commits of {log.format_item(seen.item)}"),
    LogDescription(ReopeningDue, lambda due, log: f"{log.format_item(due.item)} was closed without its work"),
    LogDescription(BranchRead, lambda fact, log: f"{log.format_item(fact.item)} is read up to {fact.reading.head[:7]}"),
    LogDescription(
        WorkRemoved,
        lambda fact, log: (
            f"{log.format_item(fact.removed.pull)} no longer has the work on {log.format_item(fact.item)}"
        ),
    ),
    LogDescription(
        WorkRestored,
        lambda fact, log: f"{log.format_item(fact.pull)} has the work on {log.format_item(fact.item)} again",
    ),
)
