"""Re-runs a failed workflow of an agent's pull request when the pull request was not to blame for the failure.

That is the case if the run never started, if the base has passed since, or if a dependency has been merged
since and the checks of its default branch have ended. It may be the case if an agent found nothing to fix.

https://docs.github.com/rest/actions/workflow-runs#re-run-failed-jobs-from-a-workflow-run
"""

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId
from bot.github.ci import WorkflowRun
from bot.github.limits import MINUTE
from bot.github.objects import Pull, parse_shape
from bot.github.port import Call
from bot.github.reader import build_repository_path
from bot.github.writes.classify import CallSuccess, PermanentRefusal, RetryLater, postpone_or_give_up, send_and_classify
from bot.github.writes.task import WritePerformed, WriteResult, WriteTask
from bot.orchestrator.act.write_kind import LateWriteHarm, WriteKind, WritePriority, make_item_target
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.reruns import may_rerun_workflows
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Done
from bot.record.snapshots import RunKind
from bot.state.feature_tables.ci_runs import CI_RUNS, CheckFailureCause, blame_failure, list_failed_head_runs
from bot.state.feature_tables.landings import is_held_by_library_branch
from bot.state.model import State
from bot.state.pending import PendingAction

RERUN_DELAY_AFTER_MERGE_MS = 3_000
"""How long to wait after the merge of a dependency before a workflow is run again.

GitHub's times are whole seconds, and the new attempt must be seen to begin after the merge.
"""


@kind("rerun-due")
class RerunDue(FeatureInbound):
    """The inbound that says that it is time to re-run a failed workflow run of the pull request ``item``."""

    item: IssueId
    run: int
    """GitHub's id of the workflow run."""
    attempt: int
    """The number of the failed attempt, which another is to follow."""

    def describe(self, log: LogFormatter) -> str:
        return f"the workflow run {self.run} of {log.format_item(self.item)} is to start again"


@kind("rerun")
class RerunFailedJobs(Action):
    """The action that re-runs the failed jobs of a workflow run. Its fields are those of :class:`RerunDue`."""

    item: IssueId
    run: int
    attempt: int

    @classmethod
    def define_write(cls) -> WriteKind[RerunFailedJobs]:
        return WriteKind(
            action=cls,
            target=make_item_target("rerun"),
            priority=WritePriority.KEPT,
            late_write_harm=LateWriteHarm.NONE,
            perform=_send_rerun,
            skip_if_unneeded=_skip_outdated_rerun,
            describe=lambda action, log: f"start the workflow run {action.run} of {log.format_item(action.item)} again",
        )

    def fold_done(self, branch: State, pending: PendingAction, done: Done, index: Index, now: Instant) -> None:
        """Record in the stored workflow run whether GitHub refused to re-run it."""
        if runs := CI_RUNS.of(branch).get(self.item):
            updated_runs = (
                replace(run, rerun_refused=done.status >= 400)
                if (run.id, run.attempt) == (self.run, self.attempt)
                else run
                for run in runs
            )
            CI_RUNS.put(branch, self.item, tuple(updated_runs), index)


def schedule_reruns(pull: IssueId, state: State) -> dict[RerunDue, Instant]:
    """Return the workflow runs of ``pull`` that should be re-run, each with the time at which that is due."""
    scheduled: dict[RerunDue, Instant] = {}
    if not may_rerun_workflows(pull, state):
        return scheduled
    for run in list_failed_head_runs(pull, state):
        if run.kind is not RunKind.WORKFLOW:
            continue
        blame = blame_failure(run)
        if blame is CheckFailureCause.DEPENDENCY_MERGED and not is_held_by_library_branch(pull, state):
            scheduled[RerunDue(pull, run.id, run.attempt)] = Instant(run.basis + RERUN_DELAY_AFTER_MERGE_MS)
        elif blame is CheckFailureCause.DOUBTED:
            scheduled[RerunDue(pull, run.id, run.attempt)] = run.doubted_at
        elif blame in (CheckFailureCause.NOT_STARTED, CheckFailureCause.BASE_PASSED):
            # This backoff spreads the 50 attempts that GitHub allows over the 30 days in which it allows them.
            backoff = run.attempt**2 * MINUTE
            scheduled[RerunDue(pull, run.id, run.attempt)] = Instant(run.at + backoff)
    return scheduled


def decide_rerun(inbound: Inbound, situation: Situation) -> Decision:
    """Request the re-run that a ``RerunDue`` names, if it is still scheduled."""
    if isinstance(inbound, RerunDue) and inbound in schedule_reruns(inbound.item, situation.known):
        return Decision((), (RerunFailedJobs(inbound.item, inbound.run, inbound.attempt),))
    return EMPTY_DECISION


def _skip_outdated_rerun(task: WriteTask, state: State) -> WritePerformed | None:
    """Return a receipt if the re-run is no longer wanted, and ``None`` if it is to be sent.

    A re-run on an old commit could cancel the run of the new commit.
    """
    action = task.action
    assert isinstance(action, RerunFailedJobs), "no other action is written here"
    if RerunDue(action.item, action.run, action.attempt) in schedule_reruns(action.item, state):
        return None
    return WritePerformed(status=0, already=True)


async def _send_rerun(task: WriteTask) -> WriteResult:
    """Ask GitHub to re-run the failed jobs, unless a later attempt has begun or the pull request has moved on."""
    action = task.action
    assert isinstance(action, RerunFailedJobs), "no other action is written here"
    repository_path = build_repository_path(task.repo)
    run_path = f"{repository_path}/actions/runs/{action.run}"
    run = await send_and_classify(task, Call(task.installation, "GET", run_path), _parse_run)
    if not isinstance(run, CallSuccess):
        return _settle_failed_call(task, run)
    if run.body.run_attempt > action.attempt:
        return WritePerformed(run.status, already=True)
    # An agent may have called `done` just after a push that ecos has yet to see.
    pull_call = Call(task.installation, "GET", f"{repository_path}/pulls/{action.item.number}")
    head = await send_and_classify(task, pull_call, _parse_head_commit)
    if not isinstance(head, CallSuccess):
        return _settle_failed_call(task, head)
    if head.body != run.body.head_sha:
        return WritePerformed(head.status, already=True)
    response = await send_and_classify(task, Call(task.installation, "POST", f"{run_path}/rerun-failed-jobs", body={}))
    if not isinstance(response, CallSuccess):
        return _settle_failed_call(task, response)
    return WritePerformed(response.status, request_id=response.request_id)


def _settle_failed_call(task: WriteTask, failure: PermanentRefusal | RetryLater) -> WriteResult:
    if isinstance(failure, PermanentRefusal):  # ecos asks for no right to do this, so a refusal is no fault.
        return WritePerformed(failure.status, already=True)
    return postpone_or_give_up(task, failure)


def _parse_run(body: object) -> WorkflowRun:
    return parse_shape(body, WorkflowRun, "a workflow run")


def _parse_head_commit(body: object) -> str | None:
    head = parse_shape(body, Pull, "a pull request").head
    return head.sha if head else None
