"""Lists the plan files of each repository that was pushed to, if a dashboard shows them."""

from bot.errors import Outage
from bot.features.plan_finder.listing import is_listed, update_list
from bot.github import changes, listing, reader
from bot.github.changes import PushedRepository
from bot.github.objects import instant
from bot.github.port import Call, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.freshness import can_repo_change
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound, InstallationChanged, Pushed, RepositorySnapshot, Source
from bot.vocabulary import FOREVER, HOUR, Instant, RepoId

KEY = "plan files"
"""This worker's name among the delays."""


class PlanFinder(FeatureWorker):
    """Asks for one repository after another, in the background."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._due = Signal(context.scheduler)
        self._pushed: set[RepoId] = set()
        """The repositories whose push was reported. GitHub's time of it may lag, and has only seconds."""
        self._asked: dict[RepoId, Instant] = {}
        """The push for which each repository was last asked, so that a refused request is not repeated."""
        self._failed: dict[RepoId, Instant] = {}
        """When asking last failed. These repositories are asked last, so that they delay no others."""

    async def run(self) -> None:
        context = self._context
        if not context.limits.finds_plan_files:
            return
        context.watch_state(lambda state: state.repositories, self._due)
        context.watch_state(lambda state: state.installations, self._due)
        await self._await_survey()
        failures = 0
        while True:
            try:
                await self._list_changed()
            except Outage as outage:
                await context.wait_for_retry(context.postpone_work(KEY, str(outage), failures))
                failures += 1
                continue
            failures = 0
            # The webhook of a push may be lost. Polling misses none.
            again = Instant(context.now + HOUR) if context.limits.has_webhooks else None
            await self._due.wait(again)

    def on_inbound(self, inbound: Inbound) -> None:
        """A push may add a file. A change of an installation may grant the permission to read files."""
        match inbound:
            case Pushed(Source(repository=RepositorySnapshot(id=repo)), numbers=()):
                self._pushed.add(repo)
                self._due.set()
            case InstallationChanged():
                self._asked.clear()
                self._due.set()
            case _:
                pass

    async def _await_survey(self) -> None:
        """Wait for the first survey. Before it, a user's token shows no installation's repositories."""
        context = self._context
        looks = 0
        while not context.has_surveyed:
            await context.scheduler.sleep_until(
                Instant(context.now + context.limits.compute_backoff(looks))
            )
            looks += 1

    async def _list_changed(self) -> None:
        """Raises Outage."""
        context = self._context
        pushes = await self._fetch_pushes()
        for repo in sorted(pushes, key=lambda repo: (self._failed.get(repo, 0), repo)):
            pushed_at = pushes[repo]
            is_known = self._asked.get(repo) == pushed_at or is_listed(repo, pushed_at, context)
            if can_repo_change(repo, context.state) and (repo in self._pushed or not is_known):
                await self._list_files(repo, pushed_at)

    async def _list_files(self, repo: RepoId, pushed_at: Instant) -> None:
        """Raises Outage."""
        context = self._context
        self._pushed.discard(repo)
        try:
            await update_list(
                repo, pushed_at, context, self._send, self._gather_dependencies.salt()
            )
        except Outage:
            self._pushed.add(repo)
            self._failed[repo] = context.now
            raise
        self._asked[repo] = pushed_at
        self._failed.pop(repo, None)

    async def _fetch_pushes(self) -> dict[RepoId, Instant]:
        """Return when each repository was last pushed to. Raises Outage."""
        state = self._context.state
        served = (home for repo, home in state.repositories.items() if can_repo_change(repo, state))
        pushes = {}
        for installation in sorted({home.installation for home in served if home.installation}):
            call = reader.installation_repositories_call(installation)
            try:
                listed = await listing.whole(self._send, call, _read_repositories)
            except reader.NotOffered:  # the survey reports that
                continue
            for shown in listed:
                pushes[RepoId(shown.id)] = instant(shown.pushed_at) if shown.pushed_at else FOREVER
        return pushes

    async def _send(self, call: Call) -> Outcome:
        return await self._context.send(call, background=True)


def _read_repositories(page: Outcome) -> list[PushedRepository]:
    listed = changes.entries(page, PushedRepository, "repositories", "repositories")
    return [repository.read for repository in listed]
