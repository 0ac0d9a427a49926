"""Lists the files of each repository that was pushed to, for its plan files and its manifests."""

from collections.abc import Awaitable, Callable, Mapping
from functools import cached_property, partial

from bot.basics.errors import Outage
from bot.basics.vocabulary import FOREVER, HOUR, Duration, Instant, RepoId
from bot.features.upkeep.plan_finder.listing import is_file_list_current, update_file_list
from bot.features.upkeep.plan_finder.uses import updater
from bot.features.upkeep.plan_finder.uses.manifests import ManifestCache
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
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.uses import MANIFEST_SUMMARIES

DELAY_KEY = "plan files and manifests"
"""The name under which this worker's delays after an outage are recorded."""
MAX_WAIT_FOR_PASS = Duration(30_000)


class PlanFinder(FeatureWorker):
    """The background worker that asks GitHub for the files of one repository after another."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._wake = WakeSignal(context.scheduler)
        self._pushed_repos: set[RepoId] = set()
        """The repositories for which a push was reported. GitHub's time of a push may lag, and has only whole
        seconds.
        """
        self._last_listed_push: dict[RepoId, Instant] = {}
        """The time of the push for which each repository was last asked, so that a refused request is not repeated."""
        self._failures: dict[RepoId, tuple[int, Instant]] = {}
        """For each repository that GitHub fails for: how often in a row, and when it is asked again."""
        self._waiters: list[WakeSignal] = []
        """The signals to set after the next pass."""

    @cached_property
    def _manifests(self) -> ManifestCache:
        return ManifestCache(self._context, self._send_in_background)

    async def run(self) -> None:
        context = self._context
        if not context.limits.finds_plan_files:
            return
        context.catch_up_on_uses = self._wait_for_pass
        context.watch_state(lambda state: state.repositories, self._wake)
        context.watch_state(lambda state: state.policy.base_branches, self._wake)
        context.watch_state(lambda state: state.installations, self._wake)
        await self._await_survey()
        failures = 0
        while True:
            waiters = self._waiters[:]
            try:
                repositories = await self._fetch_repositories()
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work(DELAY_KEY, str(outage), failures))
                failures += 1
                continue
            failures = 0
            await self._update_repositories(repositories)
            for waiter in waiters:
                self._waiters.remove(waiter)
                waiter.set()
            if self._failures:
                retry_at = min(retry_at for _, retry_at in self._failures.values())
                await context.contact.wait_or_reconnect(self._wake, retry_at)
            else:
                # The webhook of a push may be lost. Polling misses none.
                await self._wake.wait(Instant(context.now + HOUR) if context.limits.has_webhooks else None)

    async def _wait_for_pass(self) -> None:
        if self._context.fence is None:  # This replica leads no more.
            return
        waiter = WakeSignal(self._context.scheduler)
        self._waiters.append(waiter)
        self._wake.set()
        await waiter.wait(Instant(self._context.now + MAX_WAIT_FOR_PASS))

    def on_inbound(self, inbound: Inbound) -> None:
        """Wake the worker after a push or a change of an installation.

        A push may change a plan file or a manifest. A change of an installation may grant the permission to read files.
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

    async def _update_repositories(self, repositories: Mapping[RepoId, PushedRepository]) -> None:
        """List the files of each repository that was pushed to since they were listed, and then update the uses."""
        context = self._context
        began = context.now
        traits = {}
        for repo, listed in sorted(repositories.items()):
            if not can_repo_change(repo, context.state):
                continue
            traits[repo] = updater.RepositoryTraits(listed.default_branch, is_fork=bool(listed.fork))
            pushed_at = to_instant(listed.pushed_at) if listed.pushed_at else FOREVER
            is_known = self._last_listed_push.get(repo) == pushed_at or is_file_list_current(repo, pushed_at, context)
            summary = MANIFEST_SUMMARIES.of(context.state).get(repo)
            branches = listed.default_branch, find_configured_base(context.state, repo) or ""
            has_other_branch = summary is not None and (summary.default_branch, summary.configured_base) != branches
            if repo in self._pushed_repos or has_other_branch or not is_known:
                await self._try_step(repo, partial(self._list_files, repo, pushed_at))
        for repo, step in updater.UseUpdater(context, self._manifests, traits).iter_steps():
            await self._try_step(repo, step)
        self._failures = {
            repo: (count, retry_at) for repo, (count, retry_at) in self._failures.items() if retry_at > began
        }

    async def _try_step(self, repo: RepoId, step: Callable[[], Awaitable[None]]) -> None:
        """Run ``step``, unless ``repo`` waits after a failure. So a failing repository delays no other."""
        context = self._context
        failures, retry_at = self._failures.get(repo, (0, context.now))
        if retry_at > context.now:
            return
        try:
            await step()
        except Outage as outage:
            self._failures[repo] = failures + 1, context.postpone_work(DELAY_KEY, str(outage), failures)

    async def _list_files(self, repo: RepoId, pushed_at: Instant) -> None:
        """Update one repository's list of files, and remember whether that succeeded. Raises Outage."""
        salt = self._gather_dependencies.salt()
        self._pushed_repos.discard(repo)
        try:
            tree = await update_file_list(repo, pushed_at, self._context, self._send_in_background, salt)
        except Outage:
            self._pushed_repos.add(repo)
            raise
        self._last_listed_push[repo] = pushed_at
        if tree is not None:
            await self._manifests.store_tree(repo, tree)

    async def _fetch_repositories(self) -> dict[RepoId, PushedRepository]:
        """Return each repository with the time of its last push. Raises Outage."""
        state = self._context.state
        served = (repository for repo, repository in state.repositories.items() if can_repo_change(repo, state))
        listed: dict[RepoId, PushedRepository] = {}
        for installation in sorted({repository.installation for repository in served if repository.installation}):
            call = reader.build_installation_repositories_call(installation)
            try:
                repositories = await listing.fetch_all_pages(self._send_in_background, call, _parse_repository_page)
            except reader.NotOffered:  # the survey reports that
                continue
            listed |= {RepoId(repository.id): repository for repository in repositories}
        return listed

    async def _send_in_background(self, call: Call) -> Outcome:
        return await self._context.send(call, background=True)


def _parse_repository_page(page: Outcome) -> list[PushedRepository]:
    listed = changes.parse_entries(page, PushedRepository, "repositories", "repositories")
    return [repository.read for repository in listed]
