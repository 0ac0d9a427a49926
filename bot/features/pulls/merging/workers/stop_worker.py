"""Asks GitHub again about the stops of ended requests to merge, so that no view shows a cause that is gone."""

from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import FOREVER, Duration, Instant, IssueId
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.predicting.prediction import fetch_prediction
from bot.features.pulls.merging.request.check_waivers import Waivers
from bot.features.pulls.merging.request.ended_stops import can_recheck, list_stops, recheck_stops
from bot.features.pulls.merging.request.facts import RESULT_RETENTION, MergeWaitChanged
from bot.github.shared_reads import SharedReads
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.payload import Received
from bot.state.feature_tables.ci_runs import CI_RUNS
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merge_tests import MERGE_TESTS
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, StopRecheck
from bot.state.feature_tables.pull_tests import PULL_TESTS
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State

MIN_PAUSE = Duration(10_000)
MAX_PAUSE = Duration(600_000)
PULLS_PER_PAUSE = 5
"""A request gets one more pause for each so many pull requests, since each of them costs calls to GitHub."""


class _NextPoll(Record):
    """When the stops of a request are judged again. The pauses grow for as long as its ``news`` stay the same."""

    at: Instant
    news: object
    news_at: Instant


class StopWatcher(FeatureWorker):
    """The worker that logs when the cause of a stop has gone, has changed, or has come back."""

    def __init__(self, context: WorkerContext, gather_dependencies: GatherDependencies) -> None:
        super().__init__(context, gather_dependencies)
        self._next_polls: dict[IssueId, _NextPoll] = {}

    async def run(self) -> None:
        context = self._context
        changed = context.watch_state(MERGE_REQUESTS.of)
        for table in (LANDINGS, CI_RUNS, PULL_TESTS, MERGE_TESTS):
            context.watch_state(table.of, changed)
        context.watch_state(lambda state: state.head_commits, changed)
        context.watch_state(lambda state: context.is_upgrading or is_standing_back(state), changed)
        while True:
            is_idle = context.is_upgrading or is_standing_back(context.state)
            items = [] if is_idle else sorted(MERGE_REQUESTS.of(context.state))
            self._next_polls = {item: poll for item in items if (poll := await self._inspect_if_due(item))}
            wake_at = min((poll.at for poll in self._next_polls.values()), default=FOREVER)
            await changed.wait(None if wake_at == FOREVER else wake_at)

    async def _inspect_if_due(self, item: IssueId) -> _NextPoll | None:
        context = self._context
        state = context.state
        request = MERGE_REQUESTS.of(state).get(item)
        if request is None or not request.is_reported or context.now > request.at + RESULT_RETENTION:
            return None
        if item not in state.items or not any(map(can_recheck, list_stops(request, state))):
            return None
        min_pause = MIN_PAUSE * (1 + len(request.pulls) // PULLS_PER_PAUSE)
        news = _collect_news(request, state)
        scheduled = self._next_polls.get(item)
        if scheduled is None or scheduled.news != news:
            soon = Instant(context.now + min_pause)
            scheduled = _NextPoll(min(soon, scheduled.at) if scheduled else soon, news, context.now)
        if context.now < scheduled.at:
            return scheduled
        with suppress(Outage):  # The stops stay as they are until the next poll.
            await self._log_changed_stops(item, request)
        pause = max(min((context.now - scheduled.news_at) // 4, MAX_PAUSE), min_pause)
        return _NextPoll(Instant(context.now + pause), news, scheduled.news_at)

    async def _log_changed_stops(self, item: IssueId, request: MergeRequest) -> None:
        """Predict a new request for ``item``, and log each stop that differs from the known one. Raises Outage."""
        context = self._context
        state = context.state
        audience = Audience(state, context.words, context.pages, None, context.now)
        reads = SharedReads(context.send, context.scheduler.run_concurrently)
        listing = await fetch_merge_listing(item, audience, reads, compares_files=False)
        if any(shown.mergeable is None for shown in listing.pulls.values()):
            return  # GitHub has yet to look for conflicts.
        waivers = Waivers(without_ci=request.without_ci)
        prediction = await fetch_prediction(
            item, listing, audience, reads, requester=request.by, waivers=waivers, is_shown=False
        )
        rechecks = recheck_stops(request, prediction, state)
        for requested in request.pulls:
            known = requested.recheck or StopRecheck(requested.stage, requested.note)
            if (recheck := rechecks.get(requested.pull, known)) != known:
                cause = f"stop:{requested.pull.repo}/{requested.pull.number}@{context.state.applied_index}"
                await context.propose(
                    Received(MergeWaitChanged(item, request.at, requested.pull, None, recheck)), cause
                )
                await context.wait_for_decision(cause)


def _collect_news(request: MergeRequest, state: State) -> object:
    """Collect what the state has that may end a stop. It lacks conflicts and rights, which only a poll shows."""
    pulls = [requested.pull for requested in request.pulls]
    tables = (state.head_commits, CI_RUNS.of(state), LANDINGS.of(state), PULL_TESTS.of(state), MERGE_TESTS.of(state))
    return request.entry, [table.get(pull) for table in tables for pull in pulls]
