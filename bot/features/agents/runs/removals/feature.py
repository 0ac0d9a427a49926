"""Registers the watch over the work on runners' branches with the core."""

from bot.features.agents.runs.removals import facts, reopening, rules
from bot.features.agents.runs.removals.watcher import BranchWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS
from bot.state.feature_tables.removed_work import REMOVED_WORK

REMOVALS = Feature(
    folds=facts.FOLDS,
    tables=(REMOVED_WORK, BRANCH_INSPECTIONS),
    message_renderers=(reopening.MESSAGE_RENDERER,),
    log_descriptions=facts.LOG_DESCRIPTIONS,
    write_kinds=(reopening.WRITE_KIND,),
    rules=(rules.decide_branch_work, reopening.decide_reopening),
    decision_inputs=(rules.NEEDS,),
    workers=(BranchWatcher,),
)
