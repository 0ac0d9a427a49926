"""Defines the inbounds and facts about work that leaves a pull request or returns, and how they change the state."""

from bot.frozen import replace
from bot.orchestrator.say.log_text import LogDescription
from bot.record.kind import Fact, kind
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.fold.facts import FactFold
from bot.state.model import State
from bot.vocabulary import Index, Instant, IssueId


@kind("work-removed")
class WorkRemoved(Fact):
    """The work on the issue ``item`` is no longer in its pull request."""

    item: IssueId
    removed: RemovedWork


@kind("work-restored")
class WorkRestored(Fact):
    """The work on the issue ``item`` is in ``pull`` again."""

    item: IssueId
    pull: IssueId


def _fold_work_removed(branch: State, fact: WorkRemoved, index: Index, now: Instant) -> None:
    REMOVED_WORK.put(branch, fact.item, fact.removed, index)


def _fold_work_restored(branch: State, fact: WorkRestored, index: Index, now: Instant) -> None:
    REMOVED_WORK.drop(branch, fact.item, index)
    if run := AGENT_RUNS.of(branch).get(fact.item):
        AGENT_RUNS.put(branch, fact.item, replace(run, pull=fact.pull), index)


FOLDS = (
    FactFold(WorkRemoved, _fold_work_removed),
    FactFold(WorkRestored, _fold_work_restored),
)
LOG_DESCRIPTIONS = (
    LogDescription(
        WorkRemoved,
        lambda fact, log: (
            f"{log.format_item(fact.removed.pull)} no longer has the work on {log.format_item(fact.item)}"
        ),
    ),
    LogDescription(
        WorkRestored,
        lambda fact, log: (
            f"{log.format_item(fact.pull)} has the work on {log.format_item(fact.item)} again"
        ),
    ),
)
