"""Polls the base branch after each merge, until its checks have ended, and while they are red."""

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Index, Instant, IssueId, ItemState
from bot.features.pulls.merging.landings.landing_inspection import inspect_landing
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_landing
from bot.features.pulls.merging.request.facts import RESULT_RETENTION
from bot.features.pulls.merging.request.landing_facts import LandingInspected
from bot.features.pulls.merging.workers.worker import MAX_POLL_INTERVAL_MS, MIN_POLL_INTERVAL_MS
from bot.github.shared_reads import SharedReads
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.ci_runs import CI_RUNS, make_repository_item_id
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, BranchObservation, Landing, list_built_on
from bot.state.feature_tables.merges import MERGE_REQUESTS, list_pulls_awaiting_merge
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_state
from bot.state.model import State


class _NextPoll(Record):
    """When a branch is read again: at the time ``at``, or as soon as its ``news`` differ."""

    at: Instant
    news: object


class LandingWatcher(FeatureWorker):
    """The worker that logs each change in the health of a base branch after a merge."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._next_polls: dict[IssueId, _NextPoll] = {}

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(LANDINGS.of)
        for table in (MERGE_REQUESTS, CI_RUNS, SHARED_RUN_MEMBERS, PULL_TESTS):
            context.watch_state(table.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        context.watch_state(lambda _: context.is_upgrading, changed)
        while True:
            wake_at = FOREVER if context.is_upgrading else await self._inspect_all()
            await changed.wait(None if wake_at == FOREVER else wake_at)

    async def _inspect_all(self) -> Instant:
        """Read the branches that are due, forget the old merges, and return when the next branch is due."""
        context = self._context
        state = context.state
        built_on = _find_merged_libraries(state)
        merged_by_hand = {
            pull: Landing(state.in_state_since.get(pull, context.now), Index(0), BranchObservation())
            for pull in built_on - list_pulls_awaiting_merge(state)
        }
        next_polls = {}
        for pull, landing in sorted({**merged_by_hand, **LANDINGS.of(state)}.items()):
            if pull not in built_on and _is_obsolete(landing, state, context.now):
                await self._log_observation(pull, None)
            else:
                next_polls[pull] = await self._inspect_if_due(pull, landing)
        self._next_polls = next_polls
        return min((poll.at for poll in next_polls.values()), default=FOREVER)

    async def _inspect_if_due(self, pull: IssueId, landing: Landing) -> _NextPoll:
        context = self._context
        state = context.state
        observation = landing.observation
        stored_runs = CI_RUNS.of(state).get(make_repository_item_id(pull.repo), ())
        runs = [run for run in stored_runs if run.on_default]
        # A check that nobody expected may fail later.
        has_failure = any(run.failed and run.commit == observation.commit for run in runs)
        if observation.health is BranchHealth.FINE and not has_failure:
            return _NextPoll(FOREVER, None)
        requests = {request.entry for request in MERGE_REQUESTS.of(state).values()}
        news = runs, requests, landing.entry
        scheduled = self._next_polls.get(pull)
        if scheduled and scheduled.news == news and context.now < scheduled.at:
            return scheduled
        reads = SharedReads(context.send, context.scheduler.run_concurrently)
        await read_ahead_for_landing(pull, landing, state, reads)
        try:
            observation = await inspect_landing(pull, landing, state, reads, context.now)
        except Outage as outage:
            context.contact.warn_of_failure(f"merging: {outage}", "; ecos asks again")
        else:
            if observation != landing.observation:
                await self._log_observation(pull, observation)
            elif observation.health is BranchHealth.FINE:
                return _NextPoll(FOREVER, news)
        age = context.now - landing.at
        pause = min(max(age // 4, MIN_POLL_INTERVAL_MS), MAX_POLL_INTERVAL_MS)
        return _NextPoll(Instant(context.now + pause), news)

    async def _log_observation(self, pull: IssueId, observation: BranchObservation | None) -> None:
        context = self._context
        cause = f"landing:{pull.repo}/{pull.number}@{context.state.applied_index}"
        await context.propose(Received(LandingInspected(pull, observation)), cause)
        await context.wait_for_decision(cause)


def _find_merged_libraries(state: State) -> set[IssueId]:
    """Find the merged pull requests on which runners have built open ones."""
    shared_pulls = {member.pull for member in SHARED_RUN_MEMBERS.of(state).values() if member.pull}
    return {
        needed
        for pull in shared_pulls.union(PULL_TESTS.of(state))
        if pull in state.head_commits
        for needed in list_built_on(pull, state)
        if has_state(needed, ItemState.MERGED, state)
    }


def _is_obsolete(landing: Landing, state: State, now: Instant) -> bool:
    """Return whether ``landing`` is old, and has left neither a red branch nor a half-merged plan."""
    if landing.observation.health is not BranchHealth.FINE or now < landing.at + RESULT_RETENTION:
        return False
    return not any(has_state(other, ItemState.OPEN, state) for other in landing.others)
