"""Watches the results of CI in the state, so that it does not matter in which order they and the pushes came."""

from collections import Counter

from bot.features.ci.rerun import RerunDue, plan_reruns
from bot.features.ci.results import ResultsDue, update_results
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.feature_tables.runs import CI_RUNS, list_failed_head_runs
from bot.state.model import State
from bot.vocabulary import Duration, Instant, IssueId

PAUSE = Duration(1_000)
"""The least time between two looks at all pull requests."""


class ResultWatcher(FeatureWorker):
    """Brings results to the pull requests that lack them, and asks for re-runs."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._asked: set[RerunDue] = set()
        """Each re-run is asked for once after a start, at which the token may be another."""
        self._tried: dict[IssueId, object] = {}
        """The update that was last asked for each pull request. A parked one is not repeated."""

    @property
    def busy(self) -> bool:
        return bool(self._find_updates())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        context.watch_state(REPAIRS.of, changed)
        context.watch_state(JOINT_RUN_MEMBERS.of, changed)
        context.watch_state(lambda state: state.heads, changed)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            began = context.now
            await self._update_results()
            next_rerun = await self._ask_for_reruns()
            await changed.wait(next_rerun)
            await context.scheduler.sleep_until(Instant(began + PAUSE))

    def _find_updates(self) -> dict[IssueId, object]:
        context = self._context
        pulls = () if context.is_upgrading else _find_candidates(context.state)
        updates = {pull: update_results(pull, context.state) for pull in pulls}
        self._tried = {pull: facts for pull, facts in self._tried.items() if updates.get(pull)}
        return {
            pull: facts
            for pull, facts in updates.items()
            if facts not in ((), self._tried.get(pull))
        }

    async def _update_results(self) -> None:
        context = self._context
        for pull, facts in self._find_updates().items():
            cause = f"results:{pull.repo}/{pull.number}@{context.state.applied}"
            await context.propose(Received(ResultsDue(pull)), cause)
            self._tried[pull] = facts

    async def _ask_for_reruns(self) -> Instant | None:
        """Ask for the re-runs that are due. Return the time of the next one."""
        context = self._context
        planned: dict[RerunDue, Instant] = {}
        if not context.is_upgrading:
            for pull in sorted(REPAIRS.of(context.state)):
                planned |= plan_reruns(pull, context.state)
        self._asked.intersection_update(planned)
        for due, at in planned.items():
            if at <= context.now and due not in self._asked:
                self._asked.add(due)
                await context.propose(Received(due), f"rerun:{due.run}@{context.state.applied}")
        return min((at for due, at in planned.items() if due not in self._asked), default=None)


def _find_candidates(state: State) -> list[IssueId]:
    """Find the pull requests that fail, or whose newest commit has results elsewhere."""
    holders = Counter[tuple[int, str]]()
    for item, runs in CI_RUNS.of(state).items():
        holders.update({(item.repo, run.commit) for run in runs})
    candidates = []
    for pull, head in state.heads.items():
        own_runs = CI_RUNS.of(state).get(pull, ())
        own = int(any(run.commit == head for run in own_runs))
        if holders[pull.repo, head] > own or list_failed_head_runs(pull, state):
            candidates.append(pull)
    return sorted(candidates)
