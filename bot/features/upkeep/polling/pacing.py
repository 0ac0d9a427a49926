"""Sends the requests of polling, and counts them against its share of the rate limit."""

from collections import deque
from collections.abc import Iterable

from bot.basics.vocabulary import HOUR, Instant
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.sync.repository_import import ImportTask
from bot.record.inbound import RepositorySnapshot

MAX_COUNTED_REQUESTS_PER_HOUR = 1_500
"""Polling slows down once this many requests within an hour have counted against the rate limit."""


class PollPacing:
    """The ``ImportPacing`` of all polls."""

    def __init__(self, context: WorkerContext) -> None:
        self._context = context
        self._counted_request_times: deque[Instant] = deque()

    def is_budget_spent(self) -> bool:
        """Return whether polling has used its share of the rate limit within the last hour."""
        while self._counted_request_times and self._counted_request_times[0] <= self._context.now - HOUR:
            self._counted_request_times.popleft()
        return len(self._counted_request_times) >= MAX_COUNTED_REQUESTS_PER_HOUR

    def count_requests_since(self, start: Instant) -> int:
        return sum(sent_at >= start for sent_at in self._counted_request_times)

    async def send(self, call: Call) -> Outcome:
        """Send ``call`` in the background, and record it if it counts against the rate limit."""
        outcome = await self._context.send(call, background=True)
        if isinstance(outcome, GitHubAnswer) and outcome.is_counted_by_rate_limit and call.installation is not None:
            self._counted_request_times.append(self._context.now)
        return outcome

    async def yield_to_other_work(self) -> None:
        """Return at once, since what a poll finds is as urgent as a webhook."""

    async def run_import_tasks(self, *tasks: ImportTask) -> None:
        for task in tasks:
            await task()

    async def prefetch_named_repositories(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Do nothing, since the survey has found all repositories that ``texts`` may name."""

    def should_skip_refused_list(self, what: str) -> bool:
        """Always continue without a list that GitHub refuses."""
        return True
