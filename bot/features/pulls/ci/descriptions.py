"""Defines how `ecos why` describes the results of CI."""

from bot.features.pulls.ci.rerun import RerunDue
from bot.features.pulls.ci.results import BaseFailureOutdated, ResultsDue, RunsOutdated
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.state.feature_tables.ci_runs import (
    CheckFailureCause,
    RunObserved,
    WorkflowSkipsPulls,
    WorkflowStopped,
    blame_failure,
)

_FAILURE_PHRASES = {
    CheckFailureCause.WORK: "failed",
    CheckFailureCause.NOT_STARTED: "never started",
    CheckFailureCause.BASE_FAILS: "failed as on the base",
    CheckFailureCause.BASE_FIXED: "failed as on the base, which was fixed since,",
    CheckFailureCause.BASE_PASSED: "failed as on the base, where it has passed since,",
    CheckFailureCause.DEPENDENCY_UNMERGED: "failed while a dependency was unmerged",
    CheckFailureCause.DEPENDENCY_MERGED: "failed before a dependency was merged",
    CheckFailureCause.DOUBTED: "failed, but an agent found nothing to mend,",
}


def _describe_run(fact: RunObserved, log: LogFormatter) -> str:
    run = fact.run
    location = log.format_item(fact.item) if fact.item.number else log.format_repository(fact.item.repo)
    name = f" {log.quote_text(run.name)}" if run.name else ""
    outcome = _FAILURE_PHRASES[blame_failure(run)] if run.failed else "passed"
    reason = f"; GitHub says {log.quote_text(run.why_unstarted)}" if run.why_unstarted else ""
    return f"{run.kind}{name} {outcome} on {run.commit[:7]}, its newest run for {location}{reason}"


LOG_DESCRIPTIONS = (
    LogDescription(RunObserved, _describe_run),
    LogDescription(
        RunsOutdated, lambda fact, log: f"earlier workflow runs for {log.format_item(fact.item)} no longer count"
    ),
    LogDescription(
        WorkflowStopped,
        lambda stopped, log: f"the workflow of the run {stopped.run} no longer runs on the default branch",
    ),
    LogDescription(WorkflowSkipsPulls, lambda read, log: f"no pull request starts the workflow of the run {read.run}"),
    LogDescription(BaseFailureOutdated, lambda fact, log: f"the failure of the run {fact.run} no longer counts"),
    LogDescription(ResultsDue, lambda due, log: f"there are newer results of CI for {log.format_item(due.item)}"),
    LogDescription(
        RerunDue, lambda due, log: f"the workflow run {due.run} of {log.format_item(due.item)} is to start again"
    ),
)
