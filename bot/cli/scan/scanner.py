"""Reads the targets into the log: whole repositories with the import of ``ecos serve``, and single plans."""

import asyncio
import re
from collections.abc import Awaitable, Callable, Collection, Iterable, Sequence
from copy import replace
from functools import cache, partial
from itertools import permutations

from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, Permission, Relation, RepoId
from bot.cli.scan.github import ReadOnlyGitHub
from bot.cli.scan.repositories import Found, RepositoryFinder
from bot.config.policy import compute_policy_hash
from bot.config.repository_file import build_config_file_record
from bot.features.upkeep.imports.facts import RepositoryNamed, RescanAsked, ScanEnded
from bot.features.upkeep.plan_finder.listing import is_file_list_current, update_file_list
from bot.features.upkeep.plan_finder.uses import manifests, updater
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.port import Call, Outcome
from bot.github.reader import FetchedInstallation, NotOffered
from bot.log.salts import generate_salt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync import survey
from bot.orchestrator.sync.import_differences import fetch_item_or_log_removal
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_pages import Importer, ListProgress
from bot.orchestrator.sync.part_titles import log_part_matches_of_all_plans
from bot.orchestrator.sync.repository_import import ImportTask, RepositoryImport, build_import_source
from bot.record.inbound import Actor, Inbound, RepositoryChange, RepositoryChanged, RepositorySnapshot
from bot.record.payload import ConfigFilesRead, PolicyAdopted, Received, UnparkChoice, Unparked
from bot.record.policy import OWNER_CONFIG_REPOSITORY, ConfigFileLocation, FileKind, Policy
from bot.record.snapshots import GHOST
from bot.state.deliveries import MAX_WEBHOOK_DELAY
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.imports import SCANS, Scan, make_scan_installation_id
from bot.state.model import State
from bot.state.repo_settings import list_all_aliases
from bot.work.plan import find_contained_work
from bot.work.status import WorkModel

MAX_CONCURRENT_REPOSITORIES = 8
"""How many repositories are read at a time. The limit keeps the number of pages in memory small."""
STALE_IMPORT_AGE_MS = MAX_WEBHOOK_DELAY
"""If an earlier scan began an import longer ago than this, a second import reads what has changed since."""
_SHORT_NAME = re.compile(r"(?<![\w.-])([\w.-]{1,100})`?[ \u00a0\u202f]?#[1-9]")


class Scanner:
    """Imports repositories from GitHub into the log of a scan. It implements ``ImportPacing``."""

    def __init__(
        self,
        context: WorkerContext,
        dependencies: GatherDependencies,
        github: ReadOnlyGitHub,
        repositories: RepositoryFinder,
    ) -> None:
        self.context = context
        self.dependencies = dependencies
        self.repositories = repositories
        self.github: Callable[[Call], Awaitable[Outcome]] = github.send
        self.refused_lists: dict[RepoId, str] = {}
        """For each repository of which GitHub refuses to show a list, the name of that list."""
        self.steps_done = 0
        """The number of finished steps. Each repository takes two."""
        self._repository_slots = asyncio.Semaphore(MAX_CONCURRENT_REPOSITORIES)
        self._short_names_lock = asyncio.Lock()
        self._scanned_repositories: dict[RepoId, Found] = {}

    @property
    def state(self) -> State:
        return self.context.state

    async def send(self, call: Call) -> Outcome:
        return await self.github(call)

    async def yield_to_other_work(self) -> None:
        """Return at once, since a scan has no other causes whose decisions it should wait for."""

    def should_skip_refused_list(self, what: str) -> bool:
        """Return True: a scan always goes on without a list that GitHub refuses."""
        return True

    async def run_import_tasks(self, *tasks: ImportTask) -> None:
        """Run ``tasks`` concurrently. If one fails, its error is raised after the others have logged what they read."""
        for result in await asyncio.gather(*(task() for task in tasks), return_exceptions=True):
            if isinstance(result, BaseException):
                raise result

    async def prefetch_named_repositories(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Log the unknown repositories that ``texts`` may refer to by a short name, so that those names resolve."""
        async with self._short_names_lock:
            nearby = await self.repositories.list_for_short_names(home.name.owner)
            unknown = [
                repository.snapshot for repository in nearby if repository.snapshot.id not in self.state.repositories
            ]
            if not unknown:
                return
            names = {name.casefold() for text in texts for name in _SHORT_NAME.findall(text)}
            aliases = (row for row in list_all_aliases(self.state) if row.alias.casefold() in names)
            names |= {row.repo.name.casefold() for row in aliases}
            for snapshot in unknown:
                if snapshot.name.name.casefold() in names:
                    await self.submit_inbound(RepositoryNamed(IssueId(snapshot.id, 0), snapshot))

    async def submit_inbound(self, inbound: Inbound) -> None:
        """Append ``inbound`` to the log, and wait until it is decided."""
        cause = f"scan:{generate_salt().hex()}"
        await self.context.propose(Received(inbound), cause)
        await self.context.wait_for_decision(cause)

    async def adopt_policy(self, policy: Policy | None) -> None:
        """Log ``policy``, unless there is none or the log has it already."""
        if policy is not None and (policy_hash := compute_policy_hash(policy)) != self.state.policy_hash:
            await self.context.propose(PolicyAdopted(policy_hash, policy), policy_hash)

    async def catch_up(self) -> None:
        """Decide what the last scan left undecided, and try again what it parked."""
        for cause, waiting in sorted(self.state.waiting_causes.items(), key=lambda pair: pair[1].received):
            if waiting.parked is not None:
                await self.context.propose(Unparked(cause, UnparkChoice.RETRY, "ecos scan"), cause)
            await self.context.wait_for_decision(cause)

    async def list_vanished_repositories(self, owners: Sequence[str]) -> list[RepoId]:
        """Return the known repositories of ``owners`` that GitHub no longer shows.

        Without a token the result is empty, since an anonymous client cannot tell a deleted repository from a
        private one.
        """
        listed = {
            repository.snapshot.id
            for owner in owners
            for repository in await self.repositories.list_for_short_names(owner)
        }
        logins = {owner.casefold() for owner in owners} if self.repositories.has_token else ()
        return [
            repo
            for repo, stored in sorted(self.state.repositories.items())
            if stored.snapshot.name.owner.casefold() in logins and repo not in listed
            if not (current := await self.repositories.find_by_name(stored.snapshot.name))
            or current.snapshot.id != repo
        ]

    async def install_repositories(self, repositories: Iterable[Found], removed: Collection[RepoId] = ()) -> None:
        """Record ``repositories`` as if an App were installed in them, and ``removed`` as no longer installed.

        Each repository that is new gets an import.
        """
        owners: dict[Actor, list[RepositorySnapshot]] = {}
        for repository in repositories:
            self._scanned_repositories[repository.snapshot.id] = repository
            owner = Actor(repository.snapshot.owner, repository.snapshot.name.owner)
            owners.setdefault(owner, []).append(repository.snapshot)
        for owner, snapshots in owners.items():
            installation = FetchedInstallation(make_scan_installation_id(owner.id), owner, suspended=False)
            for inbound in survey.build_installation_changes(
                survey.Found(installation, (*snapshots,), (*removed,)), self.state
            ):
                await self.submit_inbound(inbound)

    async def import_all(self, repos: Sequence[RepoId]) -> None:
        """Import each of ``repos``, or only its changes if it was imported before.

        Imports that the last scan did not finish come first.
        """
        known_items = {*self.state.items}
        start_times = {repo: self._get_import_start_time(repo) for repo in repos if repo in self.state.imports}
        full_importers = [self._create_importer(repo) for repo in start_times]
        await self._run_step_for_all(full_importers, self._import_items)
        await self._run_step_for_all(full_importers, self._finish_import)
        stale = (
            repo
            for repo, started_at in start_times.items()
            if started_at < self.context.active_since - STALE_IMPORT_AGE_MS
        )
        to_update = [*(repo for repo in repos if repo not in start_times), *stale]
        for repo in to_update:
            if repo not in self.state.imports:
                await self.submit_inbound(RescanAsked(IssueId(repo, 0), self._compute_rescan_start(repo)))
        counted = self._find_counted_closed_issues() if to_update else set()
        update_importers = [
            self._create_importer(repo, counted) for repo in to_update if repo not in self.refused_lists
        ]
        await self._run_step_for_all(update_importers, self._import_items)
        await self._run_step_for_all(update_importers, self._finish_import)
        outside = sorted(self._find_external_items({*repos}) & known_items)
        visible_repos = {
            repo for repo in sorted({item.repo for item in outside}) if await self._check_still_visible(repo)
        }
        await self.run_import_tasks(
            *(partial(self._refresh_item, item) for item in outside if item.repo in visible_repos)
        )
        await log_part_matches_of_all_plans(self.context)

    def build_import(self, repo: RepoId) -> RepositoryImport:
        since = self.state.imports.get(repo, self.state.applied_index)
        return RepositoryImport(
            repo=repo,
            since=since,
            changed=self.state.import_changes_since.get(repo),
            context=self.context,
            around=self.dependencies,
            way=self,
        )

    async def read_config_files(self, repo: RepoId) -> None:
        """Read and log the configuration files of ``repo``, if they may have changed.

        They say what the names and keywords in its texts mean.
        """
        work = self.build_import(repo)
        scan = SCANS.of(self.state).get(repo)
        if scan is not None and self._scanned_repositories[repo].pushed_at < scan.complete:
            return
        name = work.repository.snapshot.name
        owner_kinds = (FileKind.OWNER,) if name.name.casefold() == OWNER_CONFIG_REPOSITORY else ()
        for kind in (*owner_kinds, FileKind.REPOSITORY):
            place = ConfigFileLocation(repo, kind)
            try:
                data = read_contents(await self.send(build_contents_call(work.installation, name, place.path)))
            except NotOffered:
                return
            stored_file = self.state.config_files.get(place)
            file = None if data is None else build_config_file_record(data, place.kind, name, stored_file)
            if file != stored_file:
                await self.context.propose(ConfigFilesRead(((place, file),)), "configuration files")

    async def record_plan_files(self, repo: RepoId) -> None:
        """Log the list of plan files in ``repo``, unless nobody has pushed to it since they were last listed."""
        pushed_at = self._scanned_repositories[repo].pushed_at
        if is_file_list_current(repo, pushed_at, self.context):
            return
        async with self._repository_slots:
            await update_file_list(repo, pushed_at, self.context, self.send, generate_salt())

    async def record_uses(self, repos: Iterable[RepoId]) -> None:
        """Log which libraries each of ``repos`` uses. Their files must have been listed."""
        traits = {}
        for repo in repos:
            found = self._scanned_repositories[repo]
            traits[repo] = updater.RepositoryTraits(found.default_branch, is_fork=found.candidate.fork)
        cache = manifests.ManifestCache(self.context, self.send, has_graphql=False)
        for _, step in updater.UseUpdater(self.context, cache, traits).iter_steps():
            await self.run_import_tasks(step)

    async def record_scan_end(self, entries: ImportEntryWriter, complete: Instant, plans: Iterable[int] = ()) -> None:
        """Log how far a repository has been read, and which authors are trusted so that an agent may see
        their titles.
        """
        repo = entries.work.repo
        owner = entries.work.repository.snapshot.owner
        authors = {
            item.author
            for item in self.state.items.values()
            if item.id.repo == repo and item.state is ItemState.OPEN and item.kind is ItemKind.ISSUE
        }
        others = sorted((author for author in authors if author.id != owner), key=lambda author: author.id)
        rights = await entries.fetch_rights(others[0]) if others else self.dependencies.rights.get(repo)
        permissions = rights.known.items() if rights else ()
        trusted = {owner, *(user for user, right in permissions if right.is_at_least(Permission.TRIAGE))}
        previous_scan = SCANS.of(self.state).get(repo, Scan(Instant(0)))
        scan = Scan(
            max(complete, previous_scan.complete),
            tuple(sorted(trusted)),
            () if complete else tuple(sorted({*previous_scan.plans, *plans})),
        )
        await self.submit_inbound(ScanEnded(IssueId(repo, 0), scan))

    def _find_external_items(self, repos: Collection[RepoId]) -> set[IssueId]:
        """Return the items outside ``repos`` that an item in them lists as work, or links to by more than a mention."""

        @cache
        def find_listed_items(plan: IssueId) -> set[IssueId]:
            plan_entries = PLAN_ENTRIES.of(self.state).get(plan)
            return {item for row in (plan_entries.entries if plan_entries else ()) for item in row.items + row.requires}

        return {
            outside
            for link in self.state.links
            for inside, outside in permutations((link.source, link.target))
            if inside.repo in repos and outside.repo not in repos
            if link.relation is not Relation.RELATES or outside in find_listed_items(inside)
        }

    def _find_counted_closed_issues(self) -> set[IssueId]:
        """Return the closed issues that an open item contains or depends on. A pull request cannot be deleted."""
        work = WorkModel(self.state, lambda _: True)
        items = self.state.items
        return {
            other
            for item in items.values()
            if item.state is ItemState.OPEN and work.is_linked(item.id)
            for other in (*find_contained_work(item.id, work), *work.get_neighbours(item.id).needs)
            if other in items and items[other].kind is ItemKind.ISSUE and items[other].state is not ItemState.OPEN
        }

    async def _check_still_visible(self, repo: RepoId) -> bool:
        """Return whether GitHub still shows ``repo``, and log its new name if it was renamed.

        The items of a repository that is no longer shown stay as they were.
        """
        stored = self.state.repositories[repo]
        former_name = stored.snapshot.name
        current = await self.repositories.find_by_name(former_name)
        if current is None or current.snapshot.id != repo:
            return False
        if current.snapshot.name != former_name:
            source = build_import_source(replace(stored, snapshot=current.snapshot), GHOST)
            await self.submit_inbound(RepositoryChanged(source, RepositoryChange.CHANGED, former_name))
        return True

    async def _refresh_item(self, item: IssueId) -> None:
        """Fetch and log ``item`` again, since its state may have changed since the last scan."""
        work = self.build_import(item.repo)
        if fetched := await fetch_item_or_log_removal(work, item):
            await ImportEntryWriter(work).log_items([fetched if work.is_scan else replace(fetched, body=None)])

    def _create_importer(self, repo: RepoId, counted: Collection[IssueId] = ()) -> Importer:
        return Importer(self.build_import(repo), ListProgress(), counted)

    async def _run_step_for_all(self, importers: list[Importer], step: Callable[[Importer], Awaitable[None]]) -> None:
        """Run ``step`` for each importer, a limited number at a time, and count the finished steps."""

        async def run_step(importer: Importer) -> None:
            async with self._repository_slots:
                await step(importer)
            self.steps_done += 1

        await self.run_import_tasks(*(partial(run_step, importer) for importer in importers))

    async def _import_items(self, importer: Importer) -> None:
        """Do the first step of an import: list the repository's items, and read its configuration files if
        they matter.
        """
        await importer.list_items()
        work = importer.repo_import
        is_owner_config_repository = work.repository.snapshot.name.name.casefold() == OWNER_CONFIG_REPOSITORY
        if is_owner_config_repository or any(item.repo == work.repo for item in self.state.items):
            await self.read_config_files(work.repo)

    async def _finish_import(self, importer: Importer) -> None:
        """Do the second step of an import: resolve the links, and log its end unless GitHub refused one of
        its lists.
        """
        repo = importer.repo_import.repo
        await importer.resolve_links()
        if importer.lists.unread:
            self.refused_lists[repo] = min(importer.lists.unread)
            return
        await self.record_scan_end(
            importer.entry_writer, Instant(self._get_import_start_time(repo) - MAX_WEBHOOK_DELAY)
        )
        await importer.finish_import()

    def _get_import_start_time(self, repo: RepoId) -> Instant:
        return get_entry_time(self.context.history, self.state.imports[repo])

    def _compute_rescan_start(self, repo: RepoId) -> Instant:
        """Return the time from which the changes in ``repo`` must be read again.

        It is never later than GitHub's time of the newest known change, in case this machine's clock is
        ahead.
        """
        scan = SCANS.of(self.state).get(repo)
        times = (item.updated_at + 1000 for item in self.state.items.values() if item.id.repo == repo)
        return Instant(min(scan.complete if scan else 0, max(times, default=0)))
