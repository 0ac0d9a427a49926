"""Runs the workflow of an agent's pull request again, if it never started, or its base or dependency is there now.

https://docs.github.com/rest/actions/workflow-runs#re-run-failed-jobs-from-a-workflow-run
"""

from bot.frozen import replace
from bot.github.ci import WorkflowRun
from bot.github.limits import MINUTE
from bot.github.objects import parse
from bot.github.port import Call
from bot.github.reader import repository_path
from bot.github.writes.classify import Denied, Success, ask, failure
from bot.github.writes.task import Performed, Result, Task
from bot.orchestrator.act.write_kind import LateWriteHarm, Urgency, WriteKind, make_item_target
from bot.orchestrator.inputs.adoption import is_adopted
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.action import Action
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.payload import Done
from bot.record.snapshots import RunKind
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.feature_tables.runs import CI_RUNS, Blame, blame_failure, list_failed_head_runs
from bot.state.fold.receipts import ReceiptHandler
from bot.state.model import State
from bot.state.pending import PendingAction
from bot.vocabulary import Index, Instant, IssueId

AFTER_MERGE = 3_000
"""Milliseconds. GitHub's times are whole seconds, and the new attempt must be seen to begin after the merge."""


@kind("rerun-due")
class RerunDue(FeatureInbound):
    """It is time to follow this ``attempt`` of the workflow ``run`` of the pull request ``item`` with another."""

    item: IssueId
    run: int
    attempt: int


@kind("rerun")
class Rerun(Action):
    """The fields are those of :class:`RerunDue`."""

    item: IssueId
    run: int
    attempt: int


def plan_reruns(pull: IssueId, state: State) -> dict[RerunDue, Instant]:
    """Return the runs of ``pull`` to start again, each with its time."""
    planned: dict[RerunDue, Instant] = {}
    if not is_agent_pull(pull, state) or not is_adopted(pull.repo, state):
        return planned
    for run in list_failed_head_runs(pull, state):
        if run.kind is not RunKind.WORKFLOW:
            continue
        blame = blame_failure(run)
        if blame is Blame.DEPENDENCY_MERGED:
            planned[RerunDue(pull, run.id, run.attempt)] = Instant(run.basis + AFTER_MERGE)
        elif blame in (Blame.NOT_STARTED, Blame.BASE_PASSED):
            # This backoff spreads the 50 attempts that GitHub allows over the 30 days in which it allows them.
            wait = run.attempt**2 * MINUTE
            planned[RerunDue(pull, run.id, run.attempt)] = Instant(run.at + wait)
    return planned


def decide_rerun(inbound: Inbound, situation: Situation) -> Decision:
    if isinstance(inbound, RerunDue) and inbound in plan_reruns(inbound.item, situation.known):
        return Decision((), (Rerun(inbound.item, inbound.run, inbound.attempt),))
    return EMPTY_DECISION


def _skip_outdated(task: Task, state: State) -> Performed | None:
    """Return a receipt if the run is not wanted any more. On an old commit it could cancel the run of the new one."""
    action = task.action
    assert isinstance(action, Rerun), "no other action is written here"
    if RerunDue(action.item, action.run, action.attempt) in plan_reruns(action.item, state):
        return None
    return Performed(status=0, already=True)


async def _send_rerun(task: Task) -> Result:
    assert isinstance(task.action, Rerun), "no other action is written here"
    path = f"{repository_path(task.repo)}/actions/runs/{task.action.run}"
    meaning = await ask(task, Call(task.installation, "GET", path), _read_attempt)
    if isinstance(meaning, Success):
        if meaning.body > task.action.attempt:
            return Performed(meaning.status, already=True)
        call = Call(task.installation, "POST", f"{path}/rerun-failed-jobs", body={})
        meaning = await ask(task, call)
    if isinstance(meaning, Success):
        return Performed(meaning.status, request_id=meaning.request_id)
    if isinstance(meaning, Denied):  # ecos asks for no right to do this, so a refusal is no fault.
        return Performed(meaning.status, already=True)
    return failure(task, meaning)


def _read_attempt(body: object) -> int:
    return parse(body, WorkflowRun, "a workflow run").run_attempt


def _note_answer(
    branch: State, pending: PendingAction, done: Done, index: Index, now: Instant
) -> None:
    action = pending.action
    assert isinstance(action, Rerun), "the receipt is for no other action"
    if runs := CI_RUNS.of(branch).get(action.item):
        noted = (
            replace(run, rerun_refused=done.status >= 400)
            if (run.id, run.attempt) == (action.run, action.attempt)
            else run
            for run in runs
        )
        CI_RUNS.put(branch, action.item, tuple(noted), index)


RECEIPT = ReceiptHandler(Rerun, _note_answer)
WRITE = WriteKind(
    action=Rerun,
    target=make_item_target("rerun"),
    urgency=Urgency.KEPT,
    late_duplicate=LateWriteHarm.NONE,
    perform=_send_rerun,
    idle=_skip_outdated,
    describe=lambda action, log: (
        f"start the workflow run {action.run} of {log.format_item(action.item)} again"
    ),
)
