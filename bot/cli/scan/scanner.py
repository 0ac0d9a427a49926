"""Reads the targets into the log: whole repositories with the import of ``ecos serve``, and single plans."""

import asyncio
import re
from collections.abc import Awaitable, Callable, Collection, Iterable, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import permutations

from bot.cli.scan.github import ReadOnly
from bot.cli.scan.repositories import Found, Repositories
from bot.config.repository_file import build_config_file_record
from bot.features.imports.facts import RepositoryNamed, RescanAsked, ScanEnded
from bot.features.plan_finder.listing import is_file_list_current, update_file_list
from bot.github.files.contents import build_contents_call, read_contents
from bot.github.objects import GHOST
from bot.github.port import Call, Outcome
from bot.github.reader import FetchedInstallation, NotOffered
from bot.log.salts import salt
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.recovery import get_entry_time
from bot.orchestrator.sync import survey
from bot.orchestrator.sync.import_differences import fetch_item_or_log_removal
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_pages import Importer, ListProgress
from bot.orchestrator.sync.import_piece import ImportJob, RepositoryImport, build_import_source
from bot.orchestrator.sync.part_titles import log_part_matches_of_all_plans
from bot.record.inbound import (
    Actor,
    Inbound,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
)
from bot.record.payload import FilesRead, ParkedChoice, Received, Unparked
from bot.record.policy import OWNER_CONFIG_REPOSITORY, FileKind, FilePlace
from bot.state.deliveries import MAX_WEBHOOK_DELAY
from bot.state.feature_tables.plans import PLAN_ENTRIES
from bot.state.imports import SCANS, Scan, make_scan_installation_id
from bot.state.model import State
from bot.state.repo_settings import list_all_aliases
from bot.vocabulary import Instant, IssueId, ItemKind, ItemState, Permission, Relation, RepoId

REPOSITORIES = 8
"""So many are read at a time, so that the pages in memory stay few."""
STALE = MAX_WEBHOOK_DELAY
"""An import that an earlier scan began so long ago is followed by one of what changed since."""
_SHORT_NAME = re.compile(r"(?<![\w.-])([\w.-]{1,100})`?[ \u00a0\u202f]?#[1-9]")


class Scanner:
    """Implements ``Way``. ``refused``: the repositories of which GitHub does not show a list, and which list.

    ``steps``: how many of the two steps of each repository are done.
    """

    def __init__(
        self, context: Context, around: GatherDependencies, github: ReadOnly, found: Repositories
    ) -> None:
        self.context = context
        self.around = around
        self.repositories = found
        self.github: Callable[[Call], Awaitable[Outcome]] = github.send
        self.refused: dict[RepoId, str] = {}
        self.steps = 0
        self._room = asyncio.Semaphore(REPOSITORIES)
        self._learning = asyncio.Lock()
        self._scanned: dict[RepoId, Found] = {}

    @property
    def state(self) -> State:
        return self.context.state

    async def send(self, call: Call) -> Outcome:
        return await self.github(call)

    async def yield_to_other_work(self) -> None:
        """Nothing else is to be decided."""

    def should_skip_refused_list(self, what: str) -> bool:
        return True

    async def run_all(self, *jobs: ImportJob) -> None:
        """At the same time. If one fails, the others first log what they have read."""
        for result in await asyncio.gather(*(job() for job in jobs), return_exceptions=True):
            if isinstance(result, BaseException):
                raise result

    async def prefetch_named_repositories(
        self, home: RepositorySnapshot, texts: Iterable[str]
    ) -> None:
        """Make known the repositories that ``texts`` may name by a short name."""
        async with self._learning:
            nearby = await self.repositories.nearby(home.name.owner)
            unknown = [
                one.snapshot for one in nearby if one.snapshot.id not in self.state.repositories
            ]
            if not unknown:
                return
            names = {name.casefold() for text in texts for name in _SHORT_NAME.findall(text)}
            aliases = (one for one in list_all_aliases(self.state) if one.alias.casefold() in names)
            names |= {one.repo.name.casefold() for one in aliases}
            for snapshot in unknown:
                if snapshot.name.name.casefold() in names:
                    await self.say(RepositoryNamed(IssueId(snapshot.id, 0), snapshot))

    async def say(self, inbound: Inbound) -> None:
        cause = f"scan:{salt().hex()}"
        await self.context.propose(Received(inbound), cause)
        await self.context.wait_for_decision(cause)

    async def catch_up(self) -> None:
        """Decide what the last scan left undecided, and try again what it parked."""
        for cause, waiting in sorted(self.state.waiting.items(), key=lambda one: one[1].received):
            if waiting.parked is not None:
                await self.context.propose(Unparked(cause, ParkedChoice.RETRY, "ecos scan"), cause)
            await self.context.wait_for_decision(cause)

    async def gone(self, owners: Sequence[str]) -> list[RepoId]:
        """The known repositories of ``owners`` that GitHub no longer shows. A stranger cannot tell."""
        listed = {
            one.snapshot.id for owner in owners for one in await self.repositories.nearby(owner)
        }
        logins = {owner.casefold() for owner in owners} if self.repositories.has_token else ()
        return [
            repo
            for repo, known in sorted(self.state.repositories.items())
            if known.snapshot.name.owner.casefold() in logins and repo not in listed
            if not (found := await self.repositories.named(known.snapshot.name))
            or found.snapshot.id != repo
        ]

    async def install(self, found: Iterable[Found], gone: Collection[RepoId] = ()) -> None:
        """Have the repositories count as those of an App do. Each that is new gets an import."""
        owners: dict[Actor, list[RepositorySnapshot]] = {}
        for one in found:
            self._scanned[one.snapshot.id] = one
            owner = Actor(one.snapshot.owner, one.snapshot.name.owner)
            owners.setdefault(owner, []).append(one.snapshot)
        for owner, own in owners.items():
            installation = FetchedInstallation(
                make_scan_installation_id(owner.id), owner, suspended=False
            )
            for piece in survey.build_installation_changes(
                survey.Found(installation, (*own,), (*gone,)), self.state
            ):
                await self.say(piece)

    async def import_all(self, repos: Sequence[RepoId]) -> None:
        """Import each, or what changed in it. What the last scan did not finish comes first."""
        known = {*self.state.items}
        begun = {repo: self._began(repo) for repo in repos if repo in self.state.imports}
        whole = [self._importer(repo) for repo in begun]
        await self._each(whole, self._list)
        await self._each(whole, self._resolve)
        stale = (repo for repo, at in begun.items() if at < self.context.active_since - STALE)
        again = [*(repo for repo in repos if repo not in begun), *stale]
        for repo in again:
            if repo not in self.state.imports:
                await self.say(RescanAsked(IssueId(repo, 0), self._complete(repo)))
        changed = [self._importer(repo) for repo in again if repo not in self.refused]
        await self._each(changed, self._list)
        await self._each(changed, self._resolve)
        outside = sorted(self._outside({*repos}) & known)
        shown = {repo for repo in sorted({one.repo for one in outside}) if await self._shown(repo)}
        await self.run_all(*(partial(self._refresh, one) for one in outside if one.repo in shown))
        await log_part_matches_of_all_plans(self.context)

    def work(self, repo: RepoId) -> RepositoryImport:
        since = self.state.imports.get(repo, self.state.applied)
        return RepositoryImport(
            repo=repo,
            since=since,
            changed=self.state.changed.get(repo),
            context=self.context,
            around=self.around,
            way=self,
        )

    async def read_files(self, repo: RepoId) -> None:
        """Its configuration files, if they may have changed. They say what names and words mean."""
        work = self.work(repo)
        scan = SCANS.of(self.state).get(repo)
        if scan is not None and self._scanned[repo].pushed_at < scan.complete:
            return
        name = work.repository.snapshot.name
        shared = (FileKind.OWNER,) if name.name.casefold() == OWNER_CONFIG_REPOSITORY else ()
        for kind in (*shared, FileKind.REPOSITORY):
            place = FilePlace(repo, kind)
            try:
                data = read_contents(
                    await self.send(build_contents_call(work.installation, name, place.path))
                )
            except NotOffered:
                return
            known = self.state.files.get(place)
            file = None if data is None else build_config_file_record(data, place.kind, name, known)
            if file != known:
                await self.context.propose(FilesRead(((place, file),)), "configuration files")

    async def list_plan_files(self, repo: RepoId) -> None:
        """Log its plan files, unless nobody has pushed since they were listed."""
        pushed_at = self._scanned[repo].pushed_at
        if is_file_list_current(repo, pushed_at, self.context):
            return
        async with self._room:
            await update_file_list(repo, pushed_at, self.context, self.send, salt())

    async def end(
        self, entries: ImportEntryWriter, complete: Instant, plans: Iterable[int] = ()
    ) -> None:
        """Log what was read of a repository, and whose titles an agent may be shown."""
        repo = entries.work.repo
        owner = entries.work.repository.snapshot.owner
        authors = {
            one.author
            for one in self.state.items.values()
            if one.id.repo == repo and one.state is ItemState.OPEN and one.kind is ItemKind.ISSUE
        }
        others = sorted((one for one in authors if one.id != owner), key=lambda one: one.id)
        rights = await entries.fetch_rights(others[0]) if others else self.around.rights.get(repo)
        known = rights.known.items() if rights else ()
        trusted = {owner, *(user for user, right in known if right.is_at_least(Permission.TRIAGE))}
        before = SCANS.of(self.state).get(repo, Scan(Instant(0)))
        scan = Scan(
            max(complete, before.complete),
            tuple(sorted(trusted)),
            () if complete else tuple(sorted({*before.plans, *plans})),
        )
        await self.say(ScanEnded(IssueId(repo, 0), scan))

    def _outside(self, repos: Collection[RepoId]) -> set[IssueId]:
        """The items elsewhere that those in ``repos`` list, or have more to do with than a mention."""

        @cache
        def listed(plan: IssueId) -> set[IssueId]:
            known = PLAN_ENTRIES.of(self.state).get(plan)
            return {
                one for row in (known.entries if known else ()) for one in row.items + row.requires
            }

        return {
            far
            for link in self.state.links
            for near, far in permutations((link.source, link.target))
            if near.repo in repos and far.repo not in repos
            if link.relation is not Relation.RELATES or far in listed(near)
        }

    async def _shown(self, repo: RepoId) -> bool:
        """Whether GitHub still shows ``repo``; else its items stay as they were. A new name is logged."""
        known = self.state.repositories[repo]
        former = known.snapshot.name
        found = await self.repositories.named(former)
        if found is None or found.snapshot.id != repo:
            return False
        if found.snapshot.name != former:
            source = build_import_source(replace(known, snapshot=found.snapshot), GHOST)
            await self.say(RepositoryChanged(source, RepositoryChange.CHANGED, former))
        return True

    async def _refresh(self, item: IssueId) -> None:
        """Its state may have changed since the last scan."""
        work = self.work(item.repo)
        if found := await fetch_item_or_log_removal(work, item):
            await ImportEntryWriter(work).log_items(
                [found if work.is_scan else replace(found, body=None)]
            )

    def _importer(self, repo: RepoId) -> Importer:
        return Importer(self.work(repo), ListProgress())

    async def _each(
        self, all_: list[Importer], step: Callable[[Importer], Awaitable[None]]
    ) -> None:
        async def one(importer: Importer) -> None:
            async with self._room:
                await step(importer)
            self.steps += 1

        await self.run_all(*(partial(one, importer) for importer in all_))

    async def _list(self, importer: Importer) -> None:
        await importer.list_items()
        work = importer.repo_import
        shared = work.repository.snapshot.name.name.casefold() == OWNER_CONFIG_REPOSITORY
        if shared or any(one.repo == work.repo for one in self.state.items):
            await self.read_files(work.repo)

    async def _resolve(self, importer: Importer) -> None:
        repo = importer.repo_import.repo
        await importer.resolve_links()
        if importer.lists.unread:
            self.refused[repo] = min(importer.lists.unread)
            return
        await self.end(importer.entry_writer, Instant(self._began(repo) - MAX_WEBHOOK_DELAY))
        await importer.finish_import()

    def _began(self, repo: RepoId) -> Instant:
        return get_entry_time(self.context.history, self.state.imports[repo])

    def _complete(self, repo: RepoId) -> Instant:
        """Since when to read. Not later than GitHub's time of the newest change, in case this clock is ahead."""
        scan = SCANS.of(self.state).get(repo)
        times = (one.updated_at + 1000 for one in self.state.items.values() if one.id.repo == repo)
        return Instant(min(scan.complete if scan else 0, max(times, default=0)))
