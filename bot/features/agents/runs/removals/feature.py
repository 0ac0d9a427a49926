"""Registers the watch over the work on runners' branches with the core."""

from bot.features.agents.runs.removals import reopening, rules
from bot.features.agents.runs.removals.watcher import BranchWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS
from bot.state.feature_tables.removed_work import REMOVED_WORK

FEATURE = Feature(
    tables=(REMOVED_WORK, BRANCH_INSPECTIONS),
    rules=(rules.decide_branch_work, reopening.decide_reopening),
    decision_inputs=(rules.NEEDS,),
    workers=(BranchWatcher,),
)
