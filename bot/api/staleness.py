"""Keeps work back while ecos has not caught up with the repositories that decide about it."""

import asyncio
from collections.abc import Callable, Iterable

from bot.api.caller import Caller
from bot.orchestrator.runtime.freshness import Freshness, Staleness
from bot.system.notifier import Notifier
from bot.vocabulary import IssueId, RepoId
from bot.work import plan as plans
from bot.work.changes import list_source_repositories
from bot.work.status import Work

STALE = "stale"
"""The reason of a refusal."""
SHORT_WAIT = 3.0
"""Seconds for which a call waits unasked, which is enough for a few repositories."""
LONG_WAIT = 45.0
"""The same for a slow operation."""
LOOK = 1.0
"""Seconds between two looks: the end of an import or of a failure is not announced."""


class StaleWork:
    """Without ``freshness``, as for the folder of a scan, nothing is stale."""

    def __init__(self, freshness: Freshness | None) -> None:
        self._freshness = freshness
        self._changed = Notifier()
        if freshness is not None:
            freshness.listeners.append(self._changed.notify_all)

    def is_stale(self, item: IssueId, work: Work) -> bool:
        """As :meth:`check_item`, but quick enough for each ready issue."""
        if self._freshness is None:
            return False
        why_stale = self._freshness.explain_staleness
        return bool(why_stale(item.repo)) or any(
            map(why_stale, list_source_repositories(item, work))
        )

    def check_item(self, caller: Caller, item: IssueId) -> Staleness | None:
        return self.check_repositories(caller, list_source_repositories(item, caller.work()))

    def check_plan(
        self, caller: Caller, plan: IssueId | None, repos: Iterable[RepoId] | None = None
    ) -> Staleness | None:
        """Check all that may make work of ``plan`` in ``repos`` ready. ``None`` stands for all work, or everywhere."""
        staleness = self.check_repositories(caller, caller.sees)
        if staleness is None or (plan is None and repos is None):
            return staleness
        work = caller.work()
        wanted = set(caller.sees if repos is None else repos)
        if plan is None:
            sources = set(wanted)
            items = [snapshot.id for snapshot in work.all_open_items]
        else:
            sources = {plan.repo}
            items = [plan, *plans.find_remaining_items(plan, work)]
        for item in items:
            if item.repo in wanted:
                sources.update(list_source_repositories(item, work))
        return self.check_repositories(caller, sources)

    def check_repositories(self, caller: Caller, repos: Iterable[RepoId]) -> Staleness | None:
        if self._freshness is None:
            return None
        return self._freshness.find_staleness(repos, caller.sees)

    async def wait(
        self, check: Callable[[], Staleness | None], seconds: float = SHORT_WAIT
    ) -> Staleness | None:
        """Wait until ``check`` finds nothing, at most for ``seconds``. Returns what it found last."""
        clock = asyncio.get_running_loop().time
        end = clock() + seconds
        while (staleness := check()) and not staleness.is_lasting and clock() < end:
            await self._changed.wait(self._changed.notification_count, LOOK)
        return staleness
