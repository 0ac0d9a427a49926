"""Finds the workflows that an agent's pull request would wait for in vain, since they are gone or skip it.

A file is read only for such a wait: at once if pull requests have not had the workflow, and else when it is late.
"""

from contextlib import suppress
from functools import partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.pulls.ci.worker import MIN_SCAN_INTERVAL
from bot.features.pulls.ci.workflow_events import can_run_on_pull
from bot.github import ci, reader
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.objects import Pull
from bot.github.port import Call
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.record.snapshots import RunKind
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.ci_runs import CI_RUNS, WorkflowSkipsPulls, list_awaited_runs, make_repository_item_id
from bot.state.feature_tables.repairs import REPAIRS, is_agent_pull
from bot.state.model import State

USUAL_RUN_TIME = Duration(180_000)
"""For so long after a commit, ecos does not doubt a workflow that earlier pull requests have started."""


class PullTriggerWatcher(FeatureWorker):
    """Reads the file of each workflow that an agent's pull request waits for."""

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        context.watch_state(REPAIRS.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        asked = set[int]()
        while True:
            awaited = {} if context.is_upgrading else _map_awaited_runs(context.state, context.now)
            asked &= awaited.keys()
            for run, (due_at, pull) in sorted(awaited.items()):
                if due_at <= context.now and run not in asked:
                    asked.add(run)
                    with suppress(Outage):  # The wait then ends by its time limit.
                        await self._propose_if_untriggered(pull, run)
            await changed.wait(min((due_at for run, (due_at, _) in awaited.items() if run not in asked), default=None))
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
        base = find_configured_base(context.state, pull.repo)
        file = read_contents(await send(build_contents_call(installation, name, run.path, base)))
        if file is None:
            # The file may also be in another repository, or hidden from ecos. Then the old one is missing too.
            can_run = read_contents(await send(build_contents_call(installation, name, run.path, run.head_sha))) is None
        else:
            pull_call = Call(installation, "GET", f"{reader.build_repository_path(name)}/pulls/{pull.number}")
            head = reader.parse_answer(await send(pull_call), Pull, "a pull request").head
            # The answer is stored for the whole repository, so it must not depend on the base of this pull request.
            can_run = can_run_on_pull(file, head.ref if head else "", base_branch="")
        if not can_run:
            inbound = WorkflowSkipsPulls(make_repository_item_id(pull.repo), run_id)
            await context.propose(Received(inbound), f"triggers:{run_id}@{context.state.applied_index}")


def _map_awaited_runs(state: State, now: Instant) -> dict[int, tuple[Instant, IssueId]]:
    """Map the newest run of each awaited workflow to when its file is read, and to a pull request that waits."""
    awaited = {}
    for pull in sorted(REPAIRS.of(state)):
        runs = list_awaited_runs(pull, state, now) if is_agent_pull(pull, state) else []
        for run in {run.workflow: run for run in reversed(runs) if run.kind is RunKind.WORKFLOW}.values():
            awaited[run.id] = Instant(state.head_reported_at[pull] + USUAL_RUN_TIME) if run.of_pull else now, pull
    return awaited
