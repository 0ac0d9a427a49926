"""Finds the failed workflows that no longer run on the default branch, so that their last failure stops counting.

That a workflow skips commits proves nothing, since it may have a schedule or a filter of paths. So ecos reads its
state and its file.

https://docs.github.com/rest/actions/workflows#get-a-workflow
"""

from collections import defaultdict
from typing import NamedTuple, TypeVar

from bot.config.document import ConfigMistake, parse_document
from bot.errors import Outage
from bot.features.ci.base_comparison import has_side_base
from bot.features.ci.worker import MIN_SCAN_INTERVAL
from bot.github import ci, reader
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.port import Call
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.snapshots import RunKind
from bot.state.feature_tables.ci_runs import CI_RUNS, WorkflowStopped, list_latest_failed_runs
from bot.state.model import State
from bot.vocabulary import HOUR, InstallationId, Instant, IssueId, RepoId, RepoName

T = TypeVar("T")
CHECK_INTERVAL = HOUR
"""The time from a failure to the first question about its workflow, and between two such questions."""
MAX_WORKFLOW_FILE_BYTES = 64_000
"""The events of a larger file are not read, since parsing it would hold up other work."""
PULL_OR_MANUAL_EVENTS = frozenset(
    {"pull_request", "pull_request_target", "merge_group", "workflow_call", "workflow_dispatch"}
)
"""The events that never start a workflow on the default branch by themselves."""


class BaseFailure(NamedTuple):
    """A failed workflow run on the default branch of a repository."""

    repo: RepoId
    run: int
    at: Instant


class StoppedWorkflowWatcher(FeatureWorker):
    """Asks GitHub every hour whether each workflow that fails on a default branch can still run there."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        due_times: dict[BaseFailure, Instant] = {}
        while True:
            due_times = {
                failure: due_times.get(failure, Instant(failure.at + CHECK_INTERVAL))
                for failure in _find_base_failures(context.state)
            }
            failure = min(due_times, key=due_times.__getitem__, default=None)
            if failure is None:
                await changed.wait()
            elif context.now < due_times[failure]:
                await changed.wait(due_times[failure])
            else:
                due_times[failure] = Instant(context.now + CHECK_INTERVAL)
                await self._propose_if_stopped(failure)
            await context.scheduler.sleep_until(Instant(context.now + MIN_SCAN_INTERVAL))

    async def _propose_if_stopped(self, failure: BaseFailure) -> None:
        """If the workflow of ``failure`` has stopped, log that for each place where the failure counts."""
        context = self._context
        repository = context.state.repositories.get(failure.repo)
        if repository is None or repository.installation is None:
            return
        if context.is_upgrading or context.state.is_inaccessible(repository):
            return
        try:
            if not await self._has_stopped(repository.installation, repository.snapshot.name, failure.run):
                return
        except Outage:
            return  # The failure counts until the next question is answered.
        # The repository comes first, or its failure would be copied to the pull requests again.
        for item in sorted(_find_base_failures(context.state).get(failure, ())):
            cause = f"workflow:{item.repo}/{item.number}/{failure.run}@{context.state.applied_index}"
            await context.propose(Received(WorkflowStopped(item, failure.run)), cause)
            await context.wait_for_decision(cause)

    async def _has_stopped(self, installation: InstallationId, repo: RepoName, run_id: int) -> bool:
        """Return whether the workflow of a run was deleted or disabled, or lost its events. Raises Outage."""
        actions_path = f"{reader.build_repository_path(repo)}/actions"
        run_call = Call(installation, "GET", f"{actions_path}/runs/{run_id}")
        run = await self._fetch_object(run_call, ci.WorkflowRun, "a workflow run")
        workflow_call = Call(installation, "GET", f"{actions_path}/workflows/{run.workflow_id}")
        workflow = await self._fetch_object(workflow_call, ci.Workflow, "a workflow")
        if workflow.state.startswith(("deleted", "disabled")):
            return True
        file = await self._fetch_file(build_contents_call(installation, repo, run.path))
        if file is None:
            # The file may also be in another repository, or hidden from ecos. Then the old one is missing too.
            old_file_call = build_contents_call(installation, repo, run.path, run.head_sha)
            return await self._fetch_file(old_file_call) is not None
        events = _parse_events(file)
        return bool(events) and run.event not in events and events <= PULL_OR_MANUAL_EVENTS

    async def _fetch_object(self, call: Call, shape: type[T], description: str) -> T:
        answer = reader.require_answer(await self._context.send(call, background=True), description)
        return reader.parse_answer(reader.require_success(answer, description), shape, description)

    async def _fetch_file(self, call: Call) -> bytes | None:
        return read_contents(await self._context.send(call, background=True))


def _find_base_failures(state: State) -> dict[BaseFailure, set[IssueId]]:
    """Return the failed workflow runs of default branches, each with the rows of ``CI_RUNS`` in which it counts."""
    failures = defaultdict[BaseFailure, set[IssueId]](set)
    for item in sorted(CI_RUNS.of(state)):
        for run in list_latest_failed_runs(state, item):
            if run.kind not in (RunKind.WORKFLOW, RunKind.GATE):
                continue
            if not item.number:
                failures[BaseFailure(item.repo, run.id, run.at)].add(item)
            elif (base := run.base_failure) and not run.base_fix and not has_side_base(item, state):
                failures[BaseFailure(item.repo, base.id, base.at)].add(item)
    return failures


def _parse_events(file: bytes) -> set[str]:
    """Return the events that start the workflow in ``file``, or none if they cannot be read."""
    if len(file) > MAX_WORKFLOW_FILE_BYTES:
        return set()
    try:
        workflow = parse_document(file.decode(errors="replace"), "a workflow", is_prose=True).value
    except ConfigMistake:
        return set()
    events = workflow.get("on") if isinstance(workflow, dict) else None
    if isinstance(events, str):
        return {events}
    return set(map(str, events)) if isinstance(events, list | dict) else set()
