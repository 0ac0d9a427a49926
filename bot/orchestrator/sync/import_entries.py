"""Turns listed items and comments into entries of the log.

The new parts of a page share one entry, and a comment that cannot name an item gets none. A changed part is decided
alone, like a late webhook. Commands from before ecos came are not answered, since they were not meant for it.
"""

from collections.abc import Iterable, Iterator, Sequence

from bot.frozen import dataclass, replace
from bot.github.listing import CommentRead, HeadRead
from bot.github.objects import ItemRead
from bot.github.own.question_comment import is_question_or_answer
from bot.orchestrator.decide.github_lookups import TARGET_LIMIT
from bot.orchestrator.decide.writer_rights import Rights, rights_in
from bot.orchestrator.inputs.name_lookup import grammar_of
from bot.orchestrator.inputs.text_parsing import reading_of
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync import import_commands
from bot.orchestrator.sync.import_piece import Batch, Import, Piece
from bot.record.inbound import (
    Actor,
    CommentSnapshot,
    CommentWritten,
    ItemChange,
    ItemSnapshot,
    ItemWritten,
    SweepDue,
)
from bot.record.link import Origin
from bot.record.listed import ImportStep, ListedItem, ListedText
from bot.record.text import Place, Text
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.holds import find_open_question
from bot.state.imports import SCANS
from bot.state.kept import find_maintained_comment
from bot.state.model import State
from bot.text.mentions import most_mentions
from bot.text.outline import most_boxes
from bot.text.sentences.lookalikes import may_refer
from bot.vocabulary import Index, IssueId, ItemKind, ItemState, Permission

TEXTS = 100
MENTIONS = TARGET_LIMIT * 4 // 5
"""The most texts, and the most items named in them, that share an entry."""


@dataclass(frozen=True, slots=True)
class _Due:
    """A text to read, how many items and boxes it may have, and the text itself if the log lacks it."""

    text: ListedText
    mentions: int
    new: tuple[Text, ...] = ()


@dataclass(slots=True)
class Entries:
    """Each method returns when its entries are decided; ``step`` is in the last one. They raise Outage."""

    work: Import
    _asking: list[Signal] | None = None
    """The coroutines that wait while the rights are being fetched."""

    async def items(self, page: Sequence[ItemRead], step: ImportStep | None = None) -> None:
        """Log a page of items. The bodies of new items are read later, by :meth:`bodies`.

        After lost webhooks, a new open pull request's body is read now, since its check may be written at once.
        """
        work = self.work
        batch = Batch(self.work.state.applied)
        for found in filter(self._is_news, page):
            await import_commands.answer_description(work, found)
            checked = found.kind is ItemKind.PULL_REQUEST and found.state is ItemState.OPEN
            known = IssueId(work.repo, found.number) in work.state.items
            if known or (checked and work.changed is not None and not work.scans):
                await self._item(found)
                continue
            if batch.is_large:
                await work.say_page("items", batch)
                batch = Batch(batch.seen)
            texts = work.texts(Place(work.repo, found.number))
            marks = found.marks if found.kind is ItemKind.ISSUE else None
            batch.items.append(ListedItem(texts.item(found), found.closed_at, marks))
            batch.new += texts.all
        batch.step = step
        await work.say_page("items", batch)
        # A webhook with fewer details may have been decided before the page, so check each item again.
        for found in filter(self._is_news, page):
            await self._item(found)

    async def bodies(self, numbers: Iterable[int], step: ImportStep | None = None) -> None:
        """Read the known bodies of these items for links."""
        work = self.work
        due = []
        for number in sorted({*numbers}):
            item = work.state.items.get(IssueId(work.repo, number))
            if item is not None and item.body is not None and self._may_read(Origin(item.id)):
                text = ListedText(Origin(item.id), item.body, item.author, item.updated_at)
                words = work.context.words(item.body) or ""
                due.append(_Due(text, most_mentions(words) + most_boxes(words)))
        await self._texts("bodies", due, step)

    async def comments(self, page: Sequence[CommentRead], step: ImportStep | None = None) -> None:
        """Comments of bots, ecos included, prove nothing. An unknown item is gone, or its own webhook will come."""
        work = self.work
        due = []
        for found in page:
            state = work.state
            item = IssueId(work.repo, found.number)
            if item not in state.items or item in work.gone or found.body is None:
                continue
            if await import_commands.answer_comment(work, found):
                continue
            origin = Origin(item, found.id)
            name = f"{found.number}/{found.id}@{found.updated_at}"
            known = state.statements.get(origin)
            if self._concerns_question(found, found.body):
                await self._comment(name, found, found.body)
            elif found.author.bot:
                if found.id == find_maintained_comment(item, state):  # somebody may have edited it
                    await work.say(Piece(name, SweepDue((item,))))
            elif known is None:
                mentions = most_mentions(found.body)
                if mentions or self.states_unknown_blocker(found.body, state.items[item]):
                    texts = work.texts(Place(work.repo, found.number, found.id))
                    text = texts.lay_aside(found.body)
                    listed = ListedText(origin, text, found.author, found.updated_at)
                    due.append(_Due(listed, mentions, texts.all))
            elif known.text is not None and work.context.words(known.text) == found.body:
                if self._may_read(origin):
                    listed = ListedText(origin, known.text, found.author, known.at)
                    due.append(_Due(listed, most_mentions(found.body)))
            elif known.at <= found.updated_at:
                await self._comment(name, found, found.body)
        await self._texts("comments", due, step)

    async def heads(self, page: Sequence[HeadRead], step: ImportStep | None = None) -> None:
        """The list may be older than the last webhook, so each item is shown as it was at that time."""
        work = self.work
        pieces = []
        for found in page:
            item = work.state.items.get(IssueId(work.repo, found.number))
            known = item and (work.state.heads.get(item.id), BRANCHES.of(work.state).get(item.id))
            if item is not None and known != (found.commit, found.branches):
                seen = replace(item, updated_at=min(item.updated_at, found.updated_at))
                written = ItemWritten(
                    work.source(),
                    seen,
                    ItemChange.OTHER,
                    imported=True,
                    head=found.commit,
                    branches=found.branches,
                )
                pieces.append(
                    Piece(f"head/{found.number}@{found.commit}/{found.updated_at}", written)
                )
        await work.say(*pieces)
        await work.say_page("heads", Batch(work.state.applied, step=step))

    async def unknown_rights(self) -> None:
        """Re-read the texts whose writers' rights a scan could not fetch, if they can be fetched now.

        A server also re-reads texts that may name a repository which it removed: that may be public.
        """
        work = self.work
        if work.repo not in SCANS.of(work.state):
            return
        removed = set[str]() if work.scans else _without_the_app(work.state)
        due = [
            ListedText(origin, one.text, Actor(one.provenance.by, one.provenance.login), one.at)
            for origin, one in work.state.statements.items()
            if origin.item.repo == work.repo and one.text is not None
            if one.provenance.right is Permission.UNKNOWN
            or (removed and _contains(work.context.words(one.text) or "", removed))
        ]
        if due and (await self.rights(due[0].by)).others is not Permission.UNKNOWN:
            due.sort(key=lambda one: one.origin)
            counted = (_Due(one, most_mentions(work.context.words(one.text) or "")) for one in due)
            await self._texts("rights", [*counted], None)

    async def rights(self, writer: Actor) -> Rights:
        """The rights in this repository, which its decisions use from now on."""
        work = self.work
        if self._asking is not None:
            answered = Signal(work.context.scheduler)
            self._asking.append(answered)
            await answered.wait()
        if work.repo not in work.around.rights:
            self._asking = waiting = list[Signal]()
            try:
                work.around.rights[work.repo] = await rights_in(work.home, writer, work.ask)
            finally:
                self._asking = None
                for one in waiting:
                    one.set()
        return work.around.rights[work.repo]

    def _concerns_question(self, found: CommentRead, body: str) -> bool:
        """Whether ecos posted a question or its answer in this comment, or it may answer one that is open."""
        state = self.work.state
        item = IssueId(self.work.repo, found.number)
        if self.work.scans or state.items[item].state is not ItemState.OPEN:
            return False
        if found.author.bot:
            is_own = state.app is not None and found.author.id == state.app.user
            return is_own and is_question_or_answer(body)
        question = find_open_question(item, state)
        return question is not None and found.id > (question.comment or 0)

    def _may_read(self, origin: Origin) -> bool:
        """A text is read only once, except in or after a scan, which may not have known all that it names."""
        state = self.work.state
        return (
            origin not in state.statements or self.work.scans or self.work.repo in SCANS.of(state)
        )

    async def _texts(self, what: str, due: list[_Due], step: ImportStep | None) -> None:
        work = self.work
        seen = self.work.state.applied
        for batch in _batches(due, step, seen):
            work.context.words.keep(batch.new)
            if batch.texts:
                texts = (work.context.words(one.text) or "" for one in batch.texts)
                await self.prepare(batch.texts[0].by, texts)
            await work.say_page(what, batch)

    async def prepare(self, writer: Actor, texts: Iterable[str]) -> None:
        """Fetch the rights, and the repositories, that the decisions about ``texts`` need."""
        await self.rights(writer)
        await self.work.way.prepare(self.work.home.snapshot, texts)

    async def _item(self, found: ItemRead) -> None:
        work = self.work
        if found.body and most_mentions(found.body):
            await self.prepare(found.author, [found.body])
        texts = work.texts(Place(work.repo, found.number))
        item = texts.item(found)
        since = found.closed_at
        written = ItemWritten(
            work.source(), item, ItemChange.OTHER, imported=True, since=since, marks=found.marks
        )
        if self._is_news(found):
            await work.say(Piece(f"{found.number}@{found.updated_at}", written, texts.all))

    async def _comment(self, name: str, found: CommentRead, body: str) -> None:
        work = self.work
        item = work.state.items[IssueId(work.repo, found.number)]
        await self.prepare(found.author, [body])
        texts = work.texts(Place(work.repo, found.number, found.id))
        fields = found.author, texts.lay_aside(body), found.created_at, found.updated_at
        written = CommentWritten(
            work.source(), item, CommentSnapshot(found.id, *fields), imported=True
        )
        await work.say(Piece(name, written, texts.all))

    def states_unknown_blocker(self, text: str, item: ItemRead | ItemSnapshot) -> bool:
        """Whether a ``text`` of an open ``item`` that mentions nothing still blocks it, or its merge."""
        state = self.work.state
        if item.state is not ItemState.OPEN or state.app is None:
            return False
        grammar = grammar_of(state, state.app, self.work.home.snapshot)
        has_check = item.kind is ItemKind.PULL_REQUEST and not self.work.scans
        if not has_check and not may_refer(text, grammar):
            return False
        reading = reading_of(text, grammar, plan=False)
        return reading.unread if has_check else bool(reading.unknown_blockers)

    def _is_news(self, found: ItemRead) -> bool:
        item = IssueId(self.work.repo, found.number)
        return item not in self.work.gone and _is_news(found, item, self.work.state)


def _without_the_app(state: State) -> set[str]:
    """The folded names of the repositories that were removed, or of which only single items are known."""
    installed = {repo for repo, one in state.repositories.items() if one.installation is not None}
    names = (*state.former.items(), *state.names.items())
    return {name.name for name, repo in names if repo not in installed}


def _contains(text: str, names: Iterable[str]) -> bool:
    return any(map(text.casefold().__contains__, names))


def _batches(due: Iterable[_Due], step: ImportStep | None, seen: Index) -> Iterator[Batch]:
    batch = Batch(seen)
    mentions = 0
    for one in due:
        full = len(batch.texts) >= TEXTS or mentions + one.mentions > MENTIONS or batch.is_large
        if batch.texts and full:
            yield batch
            batch = Batch(seen)
            mentions = 0
        batch.texts.append(one.text)
        batch.new += one.new
        mentions += one.mentions
    batch.step = step
    yield batch


def _is_news(found: ItemRead, id_: IssueId, state: State) -> bool:
    """Whether ``found`` is newer than the known item, or brings a body, marks, being a draft or the day of its end."""
    known = state.items.get(id_)
    if known is None or known.updated_at < found.updated_at:
        return True
    if found.kind is ItemKind.ISSUE and found.marks != get_stored_marks(id_, state).marks:
        return True
    read = (known.body is None, known.draft) == (found.body is None, found.draft)
    dated = found.closed_at in (None, state.since.get(id_))
    return known.updated_at == found.updated_at and not (read and dated)
