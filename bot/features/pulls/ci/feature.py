"""Registers the tracking of CI results with the core.

Its rules run after the rule that records branches, since they read the branches.
"""

from bot.features.pulls.ci import rerun, results
from bot.features.pulls.ci.pull_triggers import PullTriggerWatcher
from bot.features.pulls.ci.stopped_workflows import StoppedWorkflowWatcher
from bot.features.pulls.ci.worker import ResultWatcher
from bot.orchestrator.feature import Feature
from bot.state.feature_tables.ci_runs import CI_RUNS

FEATURE = Feature(
    tables=(CI_RUNS,),
    rules=(results.record_results, rerun.decide_rerun),
    decision_inputs=(results.NEEDS,),
    workers=(ResultWatcher, StoppedWorkflowWatcher, PullTriggerWatcher),
)
