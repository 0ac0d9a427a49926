"""Imports what a repository contained before ecos came: lists it page by page.

The items come first, of all repositories, so that reading a text for links needs no request for what it names. The log
says which page is next, so an import that was interrupted goes on there.

It also imports what changed since a time: while webhooks were lost for good, or since the last scan. Then it reads only
the comments that changed, but all items, since only that shows which are gone. A scan leaves out closed items that did
not change.
"""

from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any, TypeVar

from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github import listing, reader
from bot.github.limits import MINUTE
from bot.github.objects import ItemRead
from bot.github.port import Answer, Call, Outcome
from bot.github.reader import NotOffered
from bot.github.standing import stands
from bot.orchestrator.decide.writer_rights import Rights
from bot.orchestrator.inputs import texts_to_reread
from bot.orchestrator.runtime.failures import park
from bot.orchestrator.sync.import_differences import find_gone
from bot.orchestrator.sync.import_entries import Entries
from bot.orchestrator.sync.import_piece import Import, Job, Piece
from bot.orchestrator.sync.import_pulls import PullImporter
from bot.orchestrator.sync.import_relations import Relations
from bot.record.inbound import ImportEnded
from bot.record.listed import ImportStep, Query
from bot.state import imports
from bot.state.imports import ITEM_LIST_NAME
from bot.text.mentions import most_mentions
from bot.text.outline import may_list_work
from bot.vocabulary import IssueId, ItemKind, Permission, RepoId

BODIES = "bodies"
COMMENTS = "comments"
REVIEW_COMMENTS = "review comments"
PULLS = "pull requests"
PAUSE = MINUTE
"""After a longer pause than this, a list resumes one page earlier."""

Found = TypeVar("Found")
Take = Callable[[Sequence[Found], ImportStep], Awaitable[None]]


@dataclass(slots=True)
class Lists:
    """Which lists of a repository are ``read`` completely, and why others are ``unread``: GitHub does not show them.

    ``followed``: what ``read`` was when the last steps of :meth:`Importer.resolve` ran. If only changes are imported,
    ``items`` has what was listed, by number and without texts, and ``bodies`` the numbers of those to read.
    """

    read: set[str] = field(default_factory=set)
    unread: dict[str, str] = field(default_factory=dict)
    followed: set[str] | None = None
    items: dict[int, ItemRead] = field(default_factory=dict)
    bodies: set[int] = field(default_factory=set)


class Importer:
    """Call :meth:`list_items`, then :meth:`resolve`. Both raise Outage when GitHub cannot answer now.

    ``lists``: what earlier tries have read, which is not read again.
    """

    def __init__(self, work: Import, lists: Lists) -> None:
        self.work = work
        self.lists = lists
        self.entries = Entries(work)
        if (known := imports.get_import_progress(work.state, work.repo)) is not None:
            lists.read |= known.finished_lists

    async def list_items(self) -> None:
        work = self.work
        name = self.work.home.snapshot.name
        if work.changed is None or not work.scans:
            await self._pages(ITEM_LIST_NAME, listing.items_call(work.access, name), self._items)
            return
        closed = listing.items_call(work.access, name, "closed")
        await self._pages("open issues", listing.items_call(work.access, name, "open"), self._items)
        await self._pages(ITEM_LIST_NAME, listing.changed_since(closed, work.changed), self._items)

    async def resolve(self) -> None:
        """Read relations and texts, then the texts of other repositories that name the items."""
        work = self.work
        lists = self.lists
        if ITEM_LIST_NAME in lists.read:
            if lists.followed is None:
                await self._compare()
            await work.way.run_all(self._bodies, *self._other_lists())
        if lists.followed != lists.read:
            await self.entries.unknown_rights()
            await PullImporter(self.entries, partial(self._read, PULLS)).run()
            work.context.unknown_rights.discard(work.repo)
            if work.changed is None:
                await self._follow()
            lists.followed = set(lists.read)

    async def end(self) -> None:
        """Log the end of the import, if all of it could be read."""
        await self.work.finish_parked()
        if not self.lists.unread:
            await self.work.say(Piece("end", ImportEnded(self.work.repo, self.work.since)))

    async def _items(self, page: Sequence[ItemRead], step: ImportStep) -> None:
        work = self.work
        known = self.work.state.items
        changed = self.work.changed
        naming = [
            item
            for item in page
            if item.body
            if _may_say_more(item, item.body)
            or self.entries.states_unknown_blocker(item.body, item)
        ]
        if changed is None:
            bodies = tuple(one.number for one in naming)
            relatives = tuple(one.relatives for one in page if one.relatives.has_relations)
            await self.entries.items(page, replace(step, bodies=bodies, relatives=relatives))
            return
        moved = {*work.state.moved.values()}  # their texts keep the meaning that they had
        for one in naming:
            item = IssueId(work.repo, one.number)
            if (one.updated_at >= changed or item not in known) and item not in moved:
                self.lists.bodies.add(one.number)
        self.lists.items |= {one.number: replace(one, title="", body=None) for one in page}
        await self.entries.items(page)

    async def _compare(self) -> None:
        """Find GitHub's own relations, and what is gone."""
        work = self.work
        relations = Relations(self.work)
        if work.changed is not None:
            await find_gone(work, work.changed, self.lists.items)
            await relations.compare(self.lists.items.values(), work.changed)
        elif (known := imports.get_import_progress(work.state, work.repo)) is not None:
            await relations.add(known.relatives)

    async def _bodies(self) -> None:
        if BODIES not in self.lists.read:
            known = imports.get_import_progress(self.work.state, self.work.repo)
            if known is not None and known.bodies:
                await self.entries.bodies(known.bodies, ImportStep(BODIES))
            else:
                await self.entries.bodies(self.lists.bodies)
            self.lists.read.add(BODIES)

    def _other_lists(self) -> list[Job]:
        """The jobs for the other lists that can be non-empty. A scan writes no checks, so it needs no commits."""
        work = self.work
        entries = self.entries
        items = [one for one in work.state.items.values() if one.id.repo == work.repo]
        at = (work.access, work.home.snapshot.name)
        jobs = list[Job]()
        if items:
            jobs.append(partial(self._comments, COMMENTS, listing.comments_call(*at)))
        if any(one.kind is ItemKind.PULL_REQUEST for one in items):
            jobs.append(partial(self._comments, REVIEW_COMMENTS, listing.review_comments_call(*at)))
        if not work.scans and any(one.is_open_pull for one in items):
            jobs.append(partial(self._pages, PULLS, listing.pulls_call(*at), entries.heads))
        return jobs

    async def _comments(self, what: str, first: Call) -> None:
        changed = self.work.changed

        async def take(page: Sequence[listing.CommentRead], step: ImportStep) -> None:
            # The last step of a list of changes is not worth a log entry.
            short = changed is not None and step.onward is None
            await self.entries.comments(page, None if short else step)

        await self._pages(
            what, first if changed is None else listing.changed_since(first, changed), take
        )

    async def _pages(self, what: str, first: Call, take: Take[Found]) -> None:
        """Import one list from its next page on. If GitHub does not show it, the import goes on without."""
        if what in self.lists.read:
            return
        work = self.work
        known = imports.get_import_progress(self.work.state, self.work.repo)
        later = replace(first, imports=work.home.snapshot.name)
        onward = dict(known.pages).get(what) if known else None
        if known and onward and work.context.now > known.at + PAUSE:
            onward = _page_before(onward)
        outcomes = [await work.ask(first if onward is None else replace(later, query=onward))]
        if onward and isinstance(outcomes[0], Answer) and outcomes[0].status == 422:
            outcomes = [await work.ask(first)]  # GitHub no longer knows that page

        async def fetch(call: Call | None) -> None:
            if call is not None:
                outcomes.append(await work.ask(call))

        while outcomes:
            outcome = outcomes.pop()
            try:
                page = self._read(what, outcome)
            except NotOffered as refusal:
                if not work.way.believes(what):
                    raise
                self.lists.unread[what] = str(refusal)
                return
            call = reader.next_page(later, outcome)
            step = ImportStep(what, call.query if call else None)
            await work.way.run_all(partial(take, page, step), partial(fetch, call))
        self.lists.read.add(what)
        self.lists.unread.pop(what, None)

    def _read(self, what: str, outcome: Outcome) -> Sequence[Any]:
        """Parse one page. An unreadable element is parked, unless the whole page is malformed."""
        read = _READERS.get(what, listing.read_items)
        try:
            return read(outcome)
        except Exception as error:
            body = outcome.body if isinstance(outcome, Answer) and outcome.status == 200 else None
            found: list[Any] = []
            if isinstance(body, list):
                for one in body:
                    with suppress(Exception):  # The error is parked below.
                        found += read(Answer(200, body=[one]))
            if isinstance(error, Outage) and not found:
                raise
            park(self.work.context, error, f"reading a page of {what}", repo=self.work.repo)
            return found

    async def _follow(self) -> None:
        """Re-read the texts that may name the imported items, and check earlier links."""
        work = self.work
        rights = self.work.around.rights
        borrowed = set[RepoId]()
        try:
            for due in texts_to_reread.naming(
                work.repo, work.since, work.state, work.context.history
            ):
                if due is None:
                    await work.context.scheduler.let_others_go()
                    await work.way.turn()
                    continue
                if due.origin.item.repo not in rights:
                    owner = work.state.repositories[due.origin.item.repo].snapshot.owner
                    known = {owner: Permission.ADMIN} if work.scans else {}
                    rights[due.origin.item.repo] = Rights(known)
                    borrowed.add(due.origin.item.repo)
                await work.say(Piece(f"again/{due.text}", due))
        finally:
            for repo in borrowed:
                rights.pop(repo, None)
        await self._former_relations()
        for sweep in texts_to_reread.linked(work.repo, work.state):
            await work.say(Piece(f"links/{work.state.applied}", sweep))

    async def _former_relations(self) -> None:
        """Check which of GitHub's relations that people had made still exist: while ecos had no access, no webhook
        came.
        """
        work = self.work
        for link in texts_to_reread.links(work.repo, work.state):
            made = texts_to_reread.made(link, work.state)
            if made is not None:
                call, target, relation = made
                if await stands(work.way.send, call, target):
                    await work.say(Piece(f"relation/{work.state.applied}", relation))


def _page_before(query: Query) -> Query:
    """The query of the previous page, to which deletions may have shifted elements. A cursor is unchanged."""
    return tuple(
        (name, str(max(1, int(value) - 1)) if name == "page" and value.isdecimal() else value)
        for name, value in query
    )


_READERS: dict[str, Callable[[Outcome], Sequence[Any]]] = {
    COMMENTS: listing.read_comments,
    REVIEW_COMMENTS: listing.read_review_comments,
    PULLS: listing.read_heads,
}


def _may_say_more(item: ItemRead, body: str) -> bool:
    """Whether it may name items, or list work."""
    return bool(most_mentions(body) or (item.kind is ItemKind.ISSUE and may_list_work(body)))
