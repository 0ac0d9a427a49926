"""Imports what a repository contained before ecos was installed, by listing it page by page.

The items of all repositories are imported first, so that reading a text for links needs no request for the
items that it names. The log records which page is next, so an interrupted import resumes there.

This module also imports what changed since a given time: while webhooks were lost for good, or since the last
scan. In that case it reads only the comments that changed, but all items, since only a full list shows which
items are gone. A scan leaves out closed items that did not change, unless open work depends on them.
"""

from bisect import bisect_left
from collections.abc import Awaitable, Callable, Collection, Sequence
from contextlib import suppress
from copy import replace
from functools import partial
from typing import Any

from msgspec import Struct, field

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, IssueId, ItemKind, ItemState, Permission, RepoId
from bot.github import listing, reader
from bot.github.limits import MINUTE
from bot.github.native_relations import has_native_relation
from bot.github.objects import FetchedItem
from bot.github.port import Call, GitHubAnswer, Outcome
from bot.github.reader import NotOffered
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.orchestrator.inputs import texts_to_reread
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.sync.import_differences import log_removed_items_and_comments
from bot.orchestrator.sync.import_entries import ImportEntryWriter
from bot.orchestrator.sync.import_pulls import PullImporter
from bot.orchestrator.sync.import_relations import RelationImporter
from bot.orchestrator.sync.repository_import import ImportedInbound, ImportTask, RepositoryImport
from bot.record.import_pages import ImportProgressAfterPage, Query
from bot.record.inbound import ImportEnded
from bot.state import imports
from bot.state.imports import ITEM_LIST_NAME
from bot.text.mentions import count_possible_mentions
from bot.text.outline import may_list_work

BODIES = "bodies"
COMMENTS = "comments"
REVIEW_COMMENTS = "review comments"
PULLS = "pull requests"
MAX_PAUSE_WITHOUT_REWIND_MS = MINUTE
"""If an import was interrupted for longer than this, it resumes a list one page earlier."""

type PageHandler[Found] = Callable[[Sequence[Found], ImportProgressAfterPage], Awaitable[None]]


class ListProgress(Struct):
    """Records which lists of a repository (items, comments, pull requests) an import has read so far."""

    read: set[str] = field(default_factory=set)
    """The names of the lists that were read completely."""
    unread: dict[str, str] = field(default_factory=dict)
    """The lists that GitHub refuses to show, each with the reason."""
    followed: set[str] | None = None
    """The value of ``read`` when the last steps of :meth:`Importer.resolve_links` ran."""
    items: dict[int, FetchedItem] = field(default_factory=dict)
    """If only changes are imported: the listed items by number, without their texts."""
    bodies: set[int] = field(default_factory=set)
    """If only changes are imported: the numbers of the items whose bodies must be read."""


class Importer:
    """Imports one repository. Call :meth:`list_items`, then :meth:`resolve_links`.

    Both methods raise Outage when GitHub cannot answer now. ``lists`` records what earlier tries have read,
    which is not read again.
    """

    def __init__(self, repo_import: RepositoryImport, lists: ListProgress, counted: Collection[IssueId] = ()) -> None:
        self.repo_import = repo_import
        self.lists = lists
        self._counted = counted
        """The closed issues whose deletion or transfer a repeated scan must notice."""
        self.entry_writer = ImportEntryWriter(repo_import)
        if (progress := imports.get_import_progress(repo_import.state, repo_import.repo)) is not None:
            lists.read |= progress.finished_lists

    async def list_items(self) -> None:
        """List the repository's issues and pull requests, and log them."""
        repo_import = self.repo_import
        name = self.repo_import.repository.snapshot.name
        if repo_import.changed is None or not repo_import.is_scan:
            await self._import_list(
                ITEM_LIST_NAME, listing.build_items_call(repo_import.installation, name), self._import_item_page
            )
            return
        closed_items_call = listing.build_items_call(repo_import.installation, name, "closed")
        await self._import_list(
            "open issues", listing.build_items_call(repo_import.installation, name, "open"), self._import_item_page
        )
        since = self._choose_start_of_closed_list(repo_import.changed)
        await self._import_list(
            ITEM_LIST_NAME, listing.add_since_filter(closed_items_call, since), self._import_item_page
        )

    def _choose_start_of_closed_list(self, changed: Instant) -> Instant:
        """Return the start that takes the fewest requests. Each counted issue that the list lacks takes one."""
        items = (item for item in self.repo_import.state.items.values() if item.id.repo == self.repo_import.repo)
        closed = [item for item in items if item.state is not ItemState.OPEN]
        times = sorted(item.updated_at for item in closed)
        counted_times = sorted(item.updated_at for item in closed if item.id in self._counted)

        def count_requests(since: Instant) -> int:
            return (len(times) - bisect_left(times, since)) // listing.PAGE_SIZE + bisect_left(counted_times, since)

        return min((changed, *(time for time in reversed(counted_times) if time < changed)), key=count_requests)

    async def resolve_links(self) -> None:
        """Read the repository's relations and texts, then the texts of other repositories that name its items."""
        repo_import = self.repo_import
        lists = self.lists
        if ITEM_LIST_NAME in lists.read:
            if lists.followed is None:
                await self._sync_relations_and_deletions()
            await repo_import.way.run_import_tasks(self._import_bodies, *self._build_remaining_list_tasks())
        if lists.followed != lists.read:
            await self.entry_writer.reread_texts_with_unknown_rights()
            await PullImporter(self.entry_writer, partial(self._parse_page, PULLS)).run()
            repo_import.context.unknown_rights.discard(repo_import.repo)
            if repo_import.changed is None:
                await self._revisit_earlier_references()
            lists.followed = set(lists.read)

    async def finish_import(self) -> None:
        """Log the end of the import, if all of its lists could be read."""
        await self.repo_import.split_parked_pages()
        if not self.lists.unread:
            await self.repo_import.log_inbounds(
                ImportedInbound("end", ImportEnded(self.repo_import.repo, self.repo_import.since))
            )

    async def _import_item_page(self, page: Sequence[FetchedItem], step: ImportProgressAfterPage) -> None:
        """Log a page of items, and remember which bodies and relations must be read later."""
        repo_import = self.repo_import
        stored_items = self.repo_import.state.items
        changed_since = self.repo_import.changed
        items_to_read = [
            item
            for item in page
            if item.body
            if _may_name_items_or_list_work(item, item.body) or self.entry_writer.has_unknown_blocker(item.body, item)
        ]
        if changed_since is None:
            bodies = tuple(listed_item.number for listed_item in items_to_read)
            relatives = tuple(listed_item.relatives for listed_item in page if listed_item.relatives.has_relations)
            await self.entry_writer.log_items(page, replace(step, bodies=bodies, relatives=relatives))
            return
        moved = {*repo_import.state.transferred_to.values()}  # their texts keep the meaning that they had
        for listed_item in items_to_read:
            item = IssueId(repo_import.repo, listed_item.number)
            if (listed_item.updated_at >= changed_since or item not in stored_items) and item not in moved:
                self.lists.bodies.add(listed_item.number)
        self.lists.items |= {listed_item.number: replace(listed_item, title="", body=None) for listed_item in page}
        await self.entry_writer.log_items(page)

    async def _sync_relations_and_deletions(self) -> None:
        """Import GitHub's own relations. If only changes are imported, first find out what was deleted."""
        repo_import = self.repo_import
        relations = RelationImporter(self.repo_import)
        if repo_import.changed is not None:
            await log_removed_items_and_comments(repo_import, repo_import.changed, self.lists.items, self._counted)
            await relations.sync_changed_issues(self.lists.items.values(), repo_import.changed)
        elif (progress := imports.get_import_progress(repo_import.state, repo_import.repo)) is not None:
            await relations.sync_relations(progress.relatives)

    async def _import_bodies(self) -> None:
        """Read the bodies that the pages of items left for later, unless that was done already."""
        if BODIES not in self.lists.read:
            progress = imports.get_import_progress(self.repo_import.state, self.repo_import.repo)
            if progress is not None and progress.bodies:
                await self.entry_writer.log_bodies(progress.bodies, ImportProgressAfterPage(BODIES))
            else:
                await self.entry_writer.log_bodies(self.lists.bodies)
            self.lists.read.add(BODIES)

    def _build_remaining_list_tasks(self) -> list[ImportTask]:
        """Return the tasks that import comments, review comments and pull requests, for the lists that can have any.

        A scan writes no checks, so it does not need the head commits of pull requests.
        """
        repo_import = self.repo_import
        entry_writer = self.entry_writer
        items = [item for item in repo_import.state.items.values() if item.id.repo == repo_import.repo]
        call_arguments = (repo_import.installation, repo_import.repository.snapshot.name)
        tasks = list[ImportTask]()
        if items:
            tasks.append(
                partial(self._import_comments, COMMENTS, listing.build_repository_comments_call(*call_arguments))
            )
        if any(item.kind is ItemKind.PULL_REQUEST for item in items):
            tasks.append(
                partial(self._import_comments, REVIEW_COMMENTS, listing.build_review_comments_call(*call_arguments))
            )
        if not repo_import.is_scan and any(item.is_open_pull for item in items):
            tasks.append(
                partial(
                    self._import_list,
                    PULLS,
                    listing.build_open_pulls_call(*call_arguments),
                    entry_writer.log_pull_heads,
                )
            )
        return tasks

    async def _import_comments(self, list_name: str, first_call: Call) -> None:
        """Import a list of comments, or only those that changed if this import reads only changes."""
        changed_since = self.repo_import.changed

        async def handle_page(page: Sequence[listing.FetchedComment], step: ImportProgressAfterPage) -> None:
            # The last step of a list of changes is not worth a log entry.
            is_last_page_of_changes = changed_since is not None and step.onward is None
            await self.entry_writer.log_comments(page, None if is_last_page_of_changes else step)

        await self._import_list(
            list_name,
            first_call if changed_since is None else listing.add_since_filter(first_call, changed_since),
            handle_page,
        )

    async def _import_list[Found](self, list_name: str, first_call: Call, handle_page: PageHandler[Found]) -> None:
        """Import one list, starting at its next unread page. If GitHub refuses the list, the import goes on
        without it.
        """
        if list_name in self.lists.read:
            return
        repo_import = self.repo_import
        progress = imports.get_import_progress(self.repo_import.state, self.repo_import.repo)
        later_page_call = replace(first_call, imports=repo_import.repository.snapshot.name)
        resume_query = dict(progress.pages).get(list_name) if progress else None
        if progress and resume_query and repo_import.context.now > progress.at + MAX_PAUSE_WITHOUT_REWIND_MS:
            resume_query = _build_previous_page_query(resume_query)
        outcomes = [
            await repo_import.send_request(
                first_call if resume_query is None else replace(later_page_call, query=resume_query)
            )
        ]
        if resume_query and isinstance(outcomes[0], GitHubAnswer) and outcomes[0].status == 422:
            outcomes = [await repo_import.send_request(first_call)]  # GitHub no longer knows that page

        async def fetch_page(next_call: Call | None) -> None:
            if next_call is not None:
                outcomes.append(await repo_import.send_request(next_call))

        while outcomes:
            outcome = outcomes.pop()
            try:
                page = self._parse_page(list_name, outcome)
            except NotOffered as refusal:
                if not repo_import.way.should_skip_refused_list(list_name):
                    raise
                self.lists.unread[list_name] = str(refusal)
                return
            next_call = reader.build_next_page_call(later_page_call, outcome)
            step = ImportProgressAfterPage(list_name, next_call.query if next_call else None)
            await repo_import.way.run_import_tasks(partial(handle_page, page, step), partial(fetch_page, next_call))
        self.lists.read.add(list_name)
        self.lists.unread.pop(list_name, None)

    def _parse_page(self, list_name: str, outcome: Outcome) -> Sequence[Any]:
        """Parse one page of a list. An unreadable element is parked, unless the whole page is malformed."""
        parse = _PAGE_PARSERS.get(list_name, listing.read_items)
        try:
            return parse(outcome)
        except Exception as error:
            body = outcome.body if isinstance(outcome, GitHubAnswer) and outcome.status == 200 else None
            elements: list[Any] = []
            if isinstance(body, list):
                for element in body:
                    with suppress(Exception):  # The error is parked below.
                        elements += parse(GitHubAnswer(200, body=[element]))
            if isinstance(error, Outage) and not elements:
                raise
            park_failed_work(
                self.repo_import.context, error, f"reading a page of {list_name}", repo=self.repo_import.repo
            )
            return elements

    async def _revisit_earlier_references(self) -> None:
        """Re-read the texts that may name the imported items, and check the links that existed before the import."""
        repo_import = self.repo_import
        rights = self.repo_import.around.rights
        repos_with_temporary_rights = set[RepoId]()
        try:
            for text_due in texts_to_reread.find_texts_naming_repo(
                repo_import.repo, repo_import.since, repo_import.state, repo_import.context.history
            ):
                if text_due is None:
                    await repo_import.context.scheduler.yield_control()
                    await repo_import.way.yield_to_other_work()
                    continue
                if text_due.origin.item.repo not in rights:
                    owner = repo_import.state.repositories[text_due.origin.item.repo].snapshot.owner
                    permissions = {owner: Permission.ADMIN} if repo_import.is_scan else {}
                    rights[text_due.origin.item.repo] = PermissionCache(permissions)
                    repos_with_temporary_rights.add(text_due.origin.item.repo)
                await repo_import.log_inbounds(ImportedInbound(f"again/{text_due.text}", text_due))
        finally:
            for repo in repos_with_temporary_rights:
                rights.pop(repo, None)
        await self._restore_former_relations()
        for sweep in texts_to_reread.build_link_sweeps(repo_import.repo, repo_import.state):
            await repo_import.log_inbounds(ImportedInbound(f"links/{repo_import.state.applied_index}", sweep))

    async def _restore_former_relations(self) -> None:
        """Log again the GitHub relations that people had made earlier and that still exist.

        GitHub is asked about each of them, since no webhook came while ecos had no access.
        """
        repo_import = self.repo_import
        for link in texts_to_reread.list_retained_links(repo_import.repo, repo_import.state):
            relation_check = texts_to_reread.prepare_native_link_check(link, repo_import.state)
            if relation_check is not None:
                call, target, relation = relation_check
                if await has_native_relation(repo_import.way.send, call, target):
                    await repo_import.log_inbounds(
                        ImportedInbound(f"relation/{repo_import.state.applied_index}", relation)
                    )


def _build_previous_page_query(query: Query) -> Query:
    """Return the query of the previous page, to which deletions may have shifted elements. A cursor is unchanged."""
    return tuple(
        (name, str(max(1, int(value) - 1)) if name == "page" and value.isdecimal() else value) for name, value in query
    )


_PAGE_PARSERS: dict[str, Callable[[Outcome], Sequence[Any]]] = {
    COMMENTS: listing.read_comments,
    REVIEW_COMMENTS: listing.read_review_comments,
    PULLS: listing.read_pull_heads,
}


def _may_name_items_or_list_work(item: FetchedItem, body: str) -> bool:
    """Return whether the ``body`` of ``item`` may name other items, or is that of an issue and may list work."""
    return bool(count_possible_mentions(body) or (item.kind is ItemKind.ISSUE and may_list_work(body)))
