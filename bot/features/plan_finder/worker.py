"""Lists the plan files of each repository that was pushed to, if a dashboard shows them."""

from bot.errors import Outage
from bot.features.plan_finder.listing import is_file_list_current, update_file_list
from bot.github import changes, listing, reader
from bot.github.changes import PushedRepository
from bot.github.objects import to_instant
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.freshness import can_repo_change
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import CommitsPushed, Inbound, InstallationChanged, RepositorySnapshot, Source
from bot.vocabulary import FOREVER, HOUR, Instant, RepoId

DELAY_KEY = "plan files"
"""The name under which this worker's delays after an outage are recorded."""


class PlanFinder(FeatureWorker):
    """The background worker that asks GitHub for the plan files of one repository after another."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._wake = WakeSignal(context.scheduler)
        self._pushed_repos: set[RepoId] = set()
        """The repositories for which a push was reported. GitHub's time of a push may lag, and has only whole
        seconds.
        """
        self._last_listed_push: dict[RepoId, Instant] = {}
        """The time of the push for which each repository was last asked, so that a refused request is not repeated."""
        self._failed_at: dict[RepoId, Instant] = {}
        """When the request for each repository last failed. These repositories are asked last, so that they
        delay no others.
        """

    async def run(self) -> None:
        context = self._context
        if not context.limits.finds_plan_files:
            return
        context.watch_state(lambda state: state.repositories, self._wake)
        context.watch_state(lambda state: state.installations, self._wake)
        await self._await_survey()
        failures = 0
        while True:
            try:
                await self._update_changed_repositories()
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work(DELAY_KEY, str(outage), failures))
                failures += 1
                continue
            failures = 0
            # The webhook of a push may be lost. Polling misses none.
            next_check_at = Instant(context.now + HOUR) if context.limits.has_webhooks else None
            await self._wake.wait(next_check_at)

    def on_inbound(self, inbound: Inbound) -> None:
        """Wake the worker after a push or a change of an installation.

        A push may add a plan file. A change of an installation may grant the permission to read files.
        """
        match inbound:
            case CommitsPushed(Source(repository=RepositorySnapshot(id=repo)), numbers=()):
                self._pushed_repos.add(repo)
                self._wake.set()
            case InstallationChanged():
                self._last_listed_push.clear()
                self._wake.set()
            case _:
                pass

    async def _await_survey(self) -> None:
        """Wait for the first survey. Before it, a user's token shows no installation's repositories."""
        context = self._context
        checks = 0
        while not context.has_surveyed:
            await context.scheduler.sleep_until(Instant(context.now + context.limits.compute_backoff(checks)))
            checks += 1

    async def _update_changed_repositories(self) -> None:
        """Update the list of plan files of each repository that was pushed to since it was listed. Raises Outage."""
        context = self._context
        pushes = await self._fetch_push_times()
        for repo in sorted(pushes, key=lambda repo: (self._failed_at.get(repo, 0), repo)):
            pushed_at = pushes[repo]
            is_known = self._last_listed_push.get(repo) == pushed_at or is_file_list_current(repo, pushed_at, context)
            if can_repo_change(repo, context.state) and (repo in self._pushed_repos or not is_known):
                await self._update_repository(repo, pushed_at)

    async def _update_repository(self, repo: RepoId, pushed_at: Instant) -> None:
        """Update one repository's list of plan files, and remember whether that succeeded. Raises Outage."""
        context = self._context
        self._pushed_repos.discard(repo)
        try:
            await update_file_list(repo, pushed_at, context, self._send_in_background, self._gather_dependencies.salt())
        except Outage:
            self._pushed_repos.add(repo)
            self._failed_at[repo] = context.now
            raise
        self._last_listed_push[repo] = pushed_at
        self._failed_at.pop(repo, None)

    async def _fetch_push_times(self) -> dict[RepoId, Instant]:
        """Return when each repository was last pushed to. Raises Outage."""
        state = self._context.state
        served = (repository for repo, repository in state.repositories.items() if can_repo_change(repo, state))
        pushes = {}
        for installation in sorted({repository.installation for repository in served if repository.installation}):
            call = reader.build_installation_repositories_call(installation)
            try:
                repositories = await listing.fetch_all_pages(self._send_in_background, call, _parse_repository_page)
            except reader.NotOffered:  # the survey reports that
                continue
            for repository in repositories:
                pushes[RepoId(repository.id)] = to_instant(repository.pushed_at) if repository.pushed_at else FOREVER
        return pushes

    async def _send_in_background(self, call: Call) -> Outcome:
        return await self._context.send(call, background=True)


def _parse_repository_page(page: Outcome) -> list[PushedRepository]:
    listed = changes.parse_entries(page, PushedRepository, "repositories", "repositories")
    return [repository.read for repository in listed]
