"""Watches the CI results in the state, so that it does not matter in which order results and pushes arrived."""

from collections import Counter

from bot.basics.vocabulary import Duration, Instant, IssueId
from bot.features.pulls.ci.rerun import RerunDue, schedule_reruns
from bot.features.pulls.ci.results import ResultsDue, build_result_update_facts
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.ci_runs import CI_RUNS, list_failed_head_runs
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.repairs import REPAIRS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS
from bot.state.model import State

MIN_SCAN_INTERVAL = Duration(1_000)
"""The minimum time between two scans of all pull requests."""


class ResultWatcher(FeatureWorker):
    """Proposes to copy CI results to the pull requests that lack them, and proposes the re-runs that are due."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._proposed_reruns: set[RerunDue] = set()
        """The re-runs that this worker has proposed.

        Each is proposed once after every start of ecos, since the token may be a different one then.
        """
        self._last_proposed_updates: dict[IssueId, object] = {}
        """The update that was last proposed for each pull request, so that a parked one is not repeated."""

    @property
    def busy(self) -> bool:
        return bool(self._find_pending_updates())

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(CI_RUNS.of)
        context.watch_state(REPAIRS.of, changed)
        context.watch_state(SHARED_RUN_MEMBERS.of, changed)
        context.watch_state(PULL_TESTS.of, changed)
        context.watch_state(LANDINGS.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            began = context.now
            await self._propose_result_updates()
            next_rerun = await self._propose_due_reruns()
            await changed.wait(next_rerun)
            await context.scheduler.sleep_until(Instant(began + MIN_SCAN_INTERVAL))

    def _find_pending_updates(self) -> dict[IssueId, object]:
        """Return the facts that each outdated pull request needs, unless the same update was proposed already."""
        context = self._context
        pulls = () if context.is_upgrading else _find_pulls_to_recheck(context.state)
        updates = {pull: build_result_update_facts(pull, context.state) for pull in pulls}
        self._last_proposed_updates = {
            pull: facts for pull, facts in self._last_proposed_updates.items() if updates.get(pull)
        }
        return {
            pull: facts for pull, facts in updates.items() if facts not in ((), self._last_proposed_updates.get(pull))
        }

    async def _propose_result_updates(self) -> None:
        context = self._context
        for pull, facts in self._find_pending_updates().items():
            cause = f"results:{pull.repo}/{pull.number}@{context.state.applied_index}"
            await context.propose(Received(ResultsDue(pull)), cause)
            self._last_proposed_updates[pull] = facts

    async def _propose_due_reruns(self) -> Instant | None:
        """Propose the re-runs that are due, and return the time of the next one, if any."""
        context = self._context
        scheduled: dict[RerunDue, Instant] = {}
        if not context.is_upgrading:
            for pull in sorted(REPAIRS.of(context.state)):
                scheduled |= schedule_reruns(pull, context.state)
        self._proposed_reruns.intersection_update(scheduled)
        for rerun, due_at in scheduled.items():
            if due_at <= context.now and rerun not in self._proposed_reruns:
                self._proposed_reruns.add(rerun)
                await context.propose(Received(rerun), f"rerun:{rerun.run}@{context.state.applied_index}")
        return min((due_at for rerun, due_at in scheduled.items() if rerun not in self._proposed_reruns), default=None)


def _find_pulls_to_recheck(state: State) -> list[IssueId]:
    """Return the pull requests that have a failed run, or whose newest commit has results stored elsewhere."""
    owner_counts = Counter[tuple[int, str]]()
    for item, runs in CI_RUNS.of(state).items():
        owner_counts.update({(item.repo, run.commit) for run in runs})
    candidates = []
    for pull, head in state.head_commits.items():
        own_runs = CI_RUNS.of(state).get(pull, ())
        own_count = int(any(run.commit == head for run in own_runs))
        if owner_counts[pull.repo, head] > own_count or list_failed_head_runs(pull, state):
            candidates.append(pull)
    return sorted(candidates)
