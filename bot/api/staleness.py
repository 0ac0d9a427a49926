"""Withholds work while ecos has not caught up with the repositories that decide whether it is ready."""

import asyncio
from collections.abc import Callable, Iterable

from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId, RepoId
from bot.orchestrator.runtime.freshness import FreshnessTracker, StalenessSummary
from bot.system.notifier import Notifier
from bot.work import plan as plans
from bot.work.changes import list_repositories_affecting_item_status
from bot.work.status import WorkModel

STALE_REASON = "stale"
"""The reason that a refusal gives when ecos has not caught up."""
DEFAULT_WAIT_SECONDS = 3.0
"""How long a call that did not ask to wait waits for ecos to catch up. It is enough for a few repositories."""
SLOW_OPERATION_WAIT_SECONDS = 45.0
"""How long a slow operation that did not ask to wait waits for ecos to catch up."""
POLL_INTERVAL_SECONDS = 1.0
"""The time between two checks for staleness. Polling is needed since nothing announces the end of an import
or a failure.
"""


class StalenessChecker:
    """Checks whether ecos's data about an issue, a plan or a repository is out of date.

    Without ``freshness``, as for the folder of a scan, nothing is stale.
    """

    def __init__(self, freshness: FreshnessTracker | None) -> None:
        self._freshness = freshness
        self._changed = Notifier()
        if freshness is not None:
            freshness.listeners.append(self._changed.notify_all)

    def is_stale(self, item: IssueId, work: WorkModel) -> bool:
        """Return whether a repository that decides about ``item`` is out of date.

        It answers the same question as :meth:`check_item`, but is quick enough to be called for each ready
        issue.
        """
        if self._freshness is None:
            return False
        why_stale = self._freshness.explain_staleness
        return bool(why_stale(item.repo)) or any(map(why_stale, list_repositories_affecting_item_status(item, work)))

    def check_item(self, caller: Caller, item: IssueId) -> StalenessSummary | None:
        """Return why the repositories that decide about ``item`` are out of date, or None if they are current."""
        return self.check_repositories(caller, list_repositories_affecting_item_status(item, caller.build_work_model()))

    def check_plan(
        self, caller: Caller, plan: IssueId | None, repos: Iterable[RepoId] | None = None
    ) -> StalenessSummary | None:
        """Return why a repository that may make work of ``plan`` in ``repos`` ready is out of date, or None if none is.

        A ``plan`` of None stands for all work, and ``repos`` of None for all repositories that the caller
        sees.
        """
        staleness = self.check_repositories(caller, caller.sees)
        if staleness is None or (plan is None and repos is None):
            return staleness
        work = caller.build_work_model()
        target_repos = set(caller.sees if repos is None else repos)
        if plan is None:
            sources = set(target_repos)
            items = [snapshot.id for snapshot in work.open_items_including_hidden]
        else:
            sources = {plan.repo}
            items = [plan, *plans.find_remaining_items(plan, work)]
        for item in items:
            if item.repo in target_repos:
                sources.update(list_repositories_affecting_item_status(item, work))
        return self.check_repositories(caller, sources)

    def check_repositories(self, caller: Caller, repos: Iterable[RepoId]) -> StalenessSummary | None:
        """Return why any of ``repos`` is out of date, or None if all are current."""
        if self._freshness is None:
            return None
        return self._freshness.find_staleness(repos, caller.sees)

    async def wait_until_fresh(
        self, check: Callable[[], StalenessSummary | None], seconds: float = DEFAULT_WAIT_SECONDS
    ) -> StalenessSummary | None:
        """Wait until ``check`` finds no staleness, for at most ``seconds``, and return its last result.

        A staleness that is lasting ends the wait at once.
        """
        clock = asyncio.get_running_loop().time
        deadline = clock() + seconds
        while (staleness := check()) and not staleness.is_lasting and clock() < deadline:
            await self._changed.wait(self._changed.notification_count, POLL_INTERVAL_SECONDS)
        return staleness
