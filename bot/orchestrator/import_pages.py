"""Imports what a repository contained before ecos was installed there: lists it page by page, as if it came now.

It also imports what changed while webhooks were lost for good. Then it reads only the comments that changed, but all
items, since only that shows which are gone.

Each item and comment becomes an inbound under a cause of its own. The cause contains the time of the last change, so
duplicates count once. What is older than the known state is skipped. Commands are not answered, since they were not
meant for ecos.
"""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import groupby, islice
from typing import TypeVar

from bot.cluster.history import Reading
from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github import listing, reader
from bot.github.listing import CommentRead, HeadRead
from bot.github.port import Call, NoToken, Outcome
from bot.github.reader import ItemRead, NotOffered
from bot.github.standing import stands
from bot.orchestrator import rereading
from bot.orchestrator.gather import GatherDependencies
from bot.orchestrator.import_differences import Differences
from bot.orchestrator.import_piece import IMPORTED, Piece, Texts, Way, source_at
from bot.orchestrator.reading import is_plain
from bot.record.inbound import (
    Actor,
    CommentSnapshot,
    CommentWritten,
    ItemChange,
    ItemSnapshot,
    ItemWritten,
    Source,
    SweepDue,
)
from bot.record.text import Place
from bot.state.claims import marked
from bot.state.kept import own_comment
from bot.state.model import Repository, State
from bot.vocabulary import Index, Instant, IssueId, ItemKind, RepoId, UserId

NOBODY = Actor(UserId(0), "")
ITEMS = "issues"
COMMENTS = ("comments", "review comments")
BATCH = 25
"""The most pieces that are proposed together."""

Found = TypeVar("Found")


@dataclass(slots=True)
class Lists:
    """Which lists of a repository are ``read`` completely, and why others are ``unread``: GitHub does not show them.

    ``followed``: those that were read when all that depends on them was last done. ``items``: by number and
    without texts, what was listed, if only changes are imported.
    """

    read: set[str] = field(default_factory=set)
    unread: dict[str, str] = field(default_factory=dict)
    followed: set[str] | None = None
    items: dict[int, ItemRead] = field(default_factory=dict)


@dataclass(slots=True)
class Importer:
    """Imports one repository. ``since``: the entry that added it. ``gone``: items deleted or transferred meanwhile.

    ``lists``: what earlier tries have read, which is not read again. ``changed``: import only what changed since then.
    """

    repo: RepoId
    since: Index
    around: GatherDependencies
    history: Reading
    way: Way
    gone: set[IssueId]
    lists: Lists
    changed: Instant | None = None

    async def run(self) -> None:
        """Import the items first, since a comment needs its item; then what other repositories had said about them.

        Raises Outage when GitHub cannot answer now. The repository must be installed whenever this continues.
        """
        await self._pages(ITEMS, listing.items_call, listing.read_items, self._item)
        if ITEMS in self.lists.read:
            calls = listing.comments_call, listing.read_comments
            await self._pages(COMMENTS[0], *calls, self._comment)
            calls = listing.review_comments_call, listing.read_review_comments
            await self._pages(COMMENTS[1], *calls, self._comment)
            if any(map(self._is_open_pull, self.around.state().items.values())):
                pulls = listing.pulls_call, listing.read_heads
                await self._pages("pull requests", *pulls, self._head)
        self.around.rights.clear()
        if self.lists.followed != self.lists.read:
            if self.changed is None:
                await self._follow()
            elif ITEMS in self.lists.read:
                state, salt = self.around.state, self.around.salt
                listed = tuple(self.lists.items.values())
                await Differences(
                    self.repo, self.changed, listed, state, salt, self.way, self._cause
                ).run()
            self.lists.followed = set(self.lists.read)

    async def _follow(self) -> None:
        """Read again what may name the items, and check earlier links."""
        for due in rereading.naming(self.repo, self.since, self.around.state(), self.history):
            if due is None:
                self.around.rights.clear()
                await self.way.let_others_go()
            else:
                await self.way.say(Piece(self._cause(f"again/{due.text}"), due))
        await self._relations()
        for sweep in rereading.linked(self.repo, self.around.state()):
            await self.way.say(Piece(self._cause(f"links/{self.around.state().applied}"), sweep))

    async def _relations(self) -> None:
        """Check which of GitHub's relations that people had made still exist: while ecos had no access, no webhook
        came.
        """
        for link in rereading.links(self.repo, self.around.state()):
            made = rereading.made(link, self.around.state())
            if made is not None:
                call, target, relation = made
                if await stands(self.way.send, call, target):
                    cause = self._cause(f"relation/{self.around.state().applied}")
                    await self.way.say(Piece(cause, relation))

    async def _pages(
        self,
        what: str,
        first: Callable[..., Call],
        read: Callable[[Outcome], Iterable[Found]],
        piece: Callable[[Found], Piece | None],
    ) -> None:
        """Import one list, unless that is done. If GitHub does not show it, the import goes on without."""
        if what in self.lists.read:
            return
        repository = self._repository()
        page_one = first(repository.installation, repository.snapshot.name)
        if self.changed is not None and what in COMMENTS:
            page_one = listing.changed_since(page_one, self.changed)
        call: Call | None = page_one
        while call is not None:
            outcome = await self.way.send(call)
            if isinstance(outcome, NoToken):
                raise Outage(outcome.reason)
            self.around.forget_rights(self.repo)  # they are trusted for one page
            try:
                page = read(outcome)
            except NotOffered as refusal:
                if not self.way.believes(what):
                    raise
                self.lists.unread[what] = str(refusal)
                return
            for batch in _batches(page):
                if pieces := [*filter(None, map(piece, batch))]:
                    await self.way.say(*pieces)
            call = reader.next_page(replace(call, imports=repository.snapshot.name), outcome)
        self.lists.read.add(what)
        self.lists.unread.pop(what, None)

    def _item(self, found: ItemRead) -> Piece | None:
        id_ = IssueId(self.repo, found.number)
        if self.changed is not None:
            self.lists.items[found.number] = replace(found, title="", body=None)
        if id_ in self.gone or not _is_news(found, id_, self.around.state()):
            return None
        texts = Texts(self.around.salt, Place(self.repo, found.number))
        item, since = texts.item(found), found.closed_at
        inbound = ItemWritten(
            self._source(), item, ItemChange.OTHER, imported=True, since=since, marks=found.marks
        )
        return Piece(self._cause(f"{found.number}@{found.updated_at}"), inbound, texts.all)

    def _comment(self, found: CommentRead) -> Piece | None:
        """Comments of bots, ecos included, prove nothing. An unknown item is gone, or its own webhook will come."""
        state = self.around.state()
        item = state.items.get(IssueId(self.repo, found.number))
        if item is not None and found.id == own_comment(item.id, state):
            cause = self._cause(f"{found.number}/{found.id}@{found.updated_at}")
            return Piece(cause, SweepDue((item.id,)))  # somebody may have edited it
        if item is None or item.id in self.gone or found.author.bot or found.body is None:
            return None
        texts = Texts(self.around.salt, Place(self.repo, found.number, found.id))
        comment = CommentSnapshot(
            found.id,
            found.author,
            texts.lay_aside(found.body),
            found.created_at,
            found.updated_at,
        )
        inbound = CommentWritten(self._source(), item, comment, imported=True)
        place = f"{found.number}/{found.id}@{found.updated_at}"
        return Piece(self._cause(place), inbound, texts.all)

    def _is_open_pull(self, item: ItemSnapshot) -> bool:
        return item.is_open_pull and item.id.repo == self.repo

    def _head(self, found: HeadRead) -> Piece | None:
        """The list may be older than the last webhook, so the item is shown as it was at that time."""
        state, id_ = self.around.state(), IssueId(self.repo, found.number)
        item = state.items.get(id_)
        if item is None or state.heads.get(id_) == found.commit:
            return None
        seen = replace(item, updated_at=min(item.updated_at, found.updated_at))
        inbound = ItemWritten(
            self._source(), seen, ItemChange.OTHER, imported=True, head=found.commit
        )
        return Piece(self._cause(f"head/{found.number}@{found.commit}"), inbound)

    def _cause(self, what: str) -> str:
        return f"{IMPORTED}{self.since}:{self.repo}/{what}"

    def _source(self) -> Source:
        return source_at(self._repository(), NOBODY)

    def _repository(self) -> Repository:
        return self.around.state().repositories[self.repo]


def _batches(page: Iterable[Found]) -> Iterator[list[Found]]:
    """Texts without links share their commits. Others go alone, to reuse what was asked for those before."""
    for plain, run in groupby(page, _is_plain):
        while batch := [*islice(run, BATCH if plain else 1)]:
            yield batch


def _is_plain(found: object) -> bool:
    return isinstance(found, ItemRead | CommentRead) and is_plain(found.body or "")


def _is_news(found: ItemRead, id_: IssueId, state: State) -> bool:
    """Whether ``found`` is newer than the known item, or brings a body, marks or the day of its end."""
    known = state.items.get(id_)
    if known is None or known.updated_at < found.updated_at:
        return True
    if found.kind is ItemKind.ISSUE and found.marks != marked(id_, state).marks:
        return True
    read = (known.body is None) == (found.body is None)
    dated = found.closed_at in (None, state.since.get(id_))
    return known.updated_at == found.updated_at and not (read and dated)
