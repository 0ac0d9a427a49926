"""Limits how many repositories are read at the same time."""

from collections.abc import Callable

from bot.basics.vocabulary import RepoId
from bot.orchestrator.runtime.scheduler import Scheduler, WakeSignal

MAX_CONCURRENT_POLLS = 4
"""The most repositories that are read at the same time."""


class PollSlots:
    """Lets ``MAX_CONCURRENT_POLLS`` polls run. Of those that wait, the one with the lowest rank is next."""

    def __init__(self, scheduler: Scheduler, get_rank: Callable[[RepoId], int]) -> None:
        self._scheduler = scheduler
        self._get_rank = get_rank
        self._running_count = 0
        self._waiting: list[tuple[RepoId, WakeSignal]] = []

    async def acquire(self, repo: RepoId) -> None:
        if self._running_count >= MAX_CONCURRENT_POLLS:
            signal = WakeSignal(self._scheduler)
            self._waiting.append((repo, signal))
            await signal.wait()
        else:
            self._running_count += 1

    def release(self) -> None:
        if self._waiting:
            repo, signal = min(self._waiting, key=lambda waiting: self._get_rank(waiting[0]))
            self._waiting.remove((repo, signal))
            signal.set()
        else:
            self._running_count -= 1
