"""Finds the workflows that an agent's pull request would wait for in vain, since no pull request starts them.

A file is read only when such a wait begins, which is mostly at the first pull request of a repository.
"""

from contextlib import suppress
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueId
from bot.features.pulls.ci.worker import MIN_SCAN_INTERVAL
from bot.features.pulls.ci.workflow_events import can_run_on_pull
from bot.github import ci, reader
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.objects import Pull
from bot.github.port import Call
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.snapshots import RunKind
from bot.state.feature_tables.ci_runs import CI_RUNS, WorkflowSkipsPulls, list_awaited_runs, make_repository_item_id
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State


class PullTriggerWatcher(FeatureWorker):
    """Reads the file of each workflow that an agent's pull request waits for, and that has run only without one."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        context.watch_state(REPAIRS.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        asked: dict[int, IssueId] = {}
        while True:
            awaited = {} if context.is_upgrading else _map_awaited_runs(context.state, context.now)
            for run in sorted(awaited.keys() - asked.keys()):
                with suppress(Outage):  # The wait then ends by its time limit.
                    await self._propose_if_untriggered(awaited[run], run)
            asked = awaited
            await changed.wait()
            await context.scheduler.sleep_until(Instant(context.now + MIN_SCAN_INTERVAL))

    async def _propose_if_untriggered(self, pull: IssueId, run_id: int) -> None:
        """Log it if ``pull`` cannot start the workflow of the run ``run_id``. Raises Outage."""
        context = self._context
        repository = context.state.repositories.get(pull.repo)
        if repository is None or repository.installation is None:
            return
        installation = repository.installation
        name = repository.snapshot.name
        send = partial(context.send, background=True)
        run_call = Call(installation, "GET", f"{reader.build_repository_path(name)}/actions/runs/{run_id}")
        run = reader.parse_answer(await send(run_call), ci.WorkflowRun, "a workflow run")
        pull_call = Call(installation, "GET", f"{reader.build_repository_path(name)}/pulls/{pull.number}")
        shown = reader.parse_answer(await send(pull_call), Pull, "a pull request")
        file = read_contents(await send(build_contents_call(installation, name, run.path)))
        if file is None or shown.head is None:
            return
        # The answer is stored for the whole repository, so it must not depend on the base of this pull request.
        if not can_run_on_pull(file, shown.head.ref, base_branch=""):
            inbound = WorkflowSkipsPulls(make_repository_item_id(pull.repo), run_id)
            await context.propose(Received(inbound), f"triggers:{run_id}@{context.state.applied_index}")


def _map_awaited_runs(state: State, now: Instant) -> dict[int, IssueId]:
    """Map the id of each awaited run that no pull request started to one of the pull requests that wait for it."""
    return {
        run.id: pull
        for pull in sorted(REPAIRS.of(state))
        if is_agent_pull(pull, state)
        for run in list_awaited_runs(pull, state, now)
        if run.kind is RunKind.WORKFLOW and not run.of_pull
    }
