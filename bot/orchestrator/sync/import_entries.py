"""Turns the items and comments that an import lists into log entries.

The new parts of a page share one entry, and a comment that cannot name an item gets no entry. A changed part
is decided alone, like a late webhook. Commands that were written before ecos was installed are not answered,
since they were not meant for it.
"""

from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct

from bot.basics.record import Record, replace
from bot.basics.vocabulary import Index, IssueId, ItemKind, ItemState, Permission
from bot.github.listing import FetchedComment, FetchedPullHead
from bot.github.objects import FetchedItem
from bot.github.own.question_comment import is_question_or_answer
from bot.orchestrator.decide.github_lookups import MAX_TARGETS
from bot.orchestrator.decide.writer_rights import PermissionCache, fetch_permissions
from bot.orchestrator.inputs.name_lookup import get_thread_grammar
from bot.orchestrator.inputs.text_parsing import parse_content
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync import import_commands
from bot.orchestrator.sync.repository_import import Batch, ImportedInbound, RepositoryImport
from bot.record.import_pages import ImportProgressAfterPage, ListedItem, ListedText
from bot.record.inbound import (
    Actor,
    CommentSnapshot,
    CommentWritten,
    ItemChange,
    ItemRefreshSweepDue,
    ItemSnapshot,
    ItemWritten,
)
from bot.record.link import Origin
from bot.record.text import Place, Text
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.holds import find_open_question
from bot.state.imports import SCANS
from bot.state.maintained_aspects import find_maintained_comment
from bot.state.model import State
from bot.text.mentions import count_possible_mentions
from bot.text.outline import count_possible_checkboxes
from bot.text.sentences.lookalikes import may_contain_reference

MAX_TEXTS_PER_ENTRY = 100
"""The maximum number of texts that share one log entry."""
MAX_MENTIONS_PER_ENTRY = MAX_TARGETS * 4 // 5
"""The maximum number of items that the texts of one log entry may name together."""


class _PendingText(Record):
    """A text that the import still has to read for links."""

    text: ListedText
    mentions: int
    """An upper bound on the number of item mentions and checkboxes in the text."""
    new: tuple[Text, ...] = ()
    """The content of the text, if the log does not have it yet."""


class ImportEntryWriter(Struct):
    """Writes the log entries for the items, comments and pull requests that an import has listed.

    Each method returns once its entries are decided, and raises Outage if GitHub cannot answer. A method's
    ``step``, which records the progress of the import, is stored in its last entry.
    """

    work: RepositoryImport
    """The import that the entries belong to."""
    _rights_waiters: list[WakeSignal] | None = None
    """One signal for each coroutine that waits while the rights are being fetched; None if no fetch is running."""

    async def log_items(self, page: Sequence[FetchedItem], step: ImportProgressAfterPage | None = None) -> None:
        """Log a page of items. The bodies of new items are read later, by :meth:`log_bodies`.

        After lost webhooks, a new open pull request's body is read now, since its check may be written at
        once.
        """
        repo_import = self.work
        batch = Batch(self.work.state.applied_index)
        for listed_item in filter(self._needs_logging, page):
            await import_commands.log_description_with_commands(repo_import, listed_item)
            is_open_pull = listed_item.kind is ItemKind.PULL_REQUEST and listed_item.state is ItemState.OPEN
            is_known = IssueId(repo_import.repo, listed_item.number) in repo_import.state.items
            if is_known or (is_open_pull and repo_import.changed is not None and not repo_import.is_scan):
                await self._log_single_item(listed_item)
                continue
            if batch.is_large:
                await repo_import.log_batch("items", batch)
                batch = Batch(batch.seen)
            texts = repo_import.create_text_collector(Place(repo_import.repo, listed_item.number))
            marks = listed_item.marks if listed_item.kind is ItemKind.ISSUE else None
            batch.items.append(ListedItem(texts.build_item_snapshot(listed_item), listed_item.closed_at, marks))
            batch.new += texts.all
        batch.step = step
        await repo_import.log_batch("items", batch)
        # A webhook with fewer details may have been decided before the page, so check each item again.
        for listed_item in filter(self._needs_logging, page):
            await self._log_single_item(listed_item)

    async def log_bodies(self, numbers: Iterable[int], step: ImportProgressAfterPage | None = None) -> None:
        """Log the stored bodies of the items with these numbers, so that they are read for links."""
        repo_import = self.work
        pending = []
        for number in sorted({*numbers}):
            item = repo_import.state.items.get(IssueId(repo_import.repo, number))
            if item is not None and item.body is not None and self._may_read_text(Origin(item.id)):
                text = ListedText(Origin(item.id), item.body, item.author, item.updated_at)
                body = repo_import.context.words(item.body) or ""
                pending.append(_PendingText(text, count_possible_mentions(body) + count_possible_checkboxes(body)))
        await self._log_texts("bodies", pending, step)

    async def log_comments(self, page: Sequence[FetchedComment], step: ImportProgressAfterPage | None = None) -> None:
        """Log the comments of a page that may state a link or concern a question, and answer new commands.

        Comments of bots, including ecos, are no proof of a link. A comment on an unknown item is skipped:
        that item is gone, or its own webhook will come.
        """
        repo_import = self.work
        pending = []
        for comment in page:
            state = repo_import.state
            item = IssueId(repo_import.repo, comment.number)
            if item not in state.items or item in repo_import.gone or comment.body is None:
                continue
            if await import_commands.log_comment_with_commands(repo_import, comment):
                continue
            origin = Origin(item, comment.id)
            cause_suffix = f"{comment.number}/{comment.id}@{comment.updated_at}"
            statement = state.statements.get(origin)
            if self._is_about_question(comment, comment.body):
                await self._log_single_comment(cause_suffix, comment, comment.body)
            elif comment.author.bot:
                if comment.id == find_maintained_comment(item, state):  # somebody may have edited it
                    await repo_import.log_inbounds(ImportedInbound(cause_suffix, ItemRefreshSweepDue((item,))))
            elif statement is None:
                mentions = count_possible_mentions(comment.body)
                if mentions or self.has_unknown_blocker(comment.body, state.items[item]):
                    texts = repo_import.create_text_collector(Place(repo_import.repo, comment.number, comment.id))
                    text = texts.add_text(comment.body)
                    listed_text = ListedText(origin, text, comment.author, comment.updated_at)
                    pending.append(_PendingText(listed_text, mentions, texts.all))
            elif statement.text is not None and repo_import.context.words(statement.text) == comment.body:
                if self._may_read_text(origin):
                    listed_text = ListedText(origin, statement.text, comment.author, statement.written_at)
                    pending.append(_PendingText(listed_text, count_possible_mentions(comment.body)))
            elif statement.written_at <= comment.updated_at:
                await self._log_single_comment(cause_suffix, comment, comment.body)
        await self._log_texts("comments", pending, step)

    async def log_pull_heads(
        self, page: Sequence[FetchedPullHead], step: ImportProgressAfterPage | None = None
    ) -> None:
        """Log the head commit and the branches of each listed pull request, if they differ from the stored ones.

        The list may be older than the last webhook, so each item is logged with the earlier of the two update
        times.
        """
        repo_import = self.work
        pieces = []
        for pull in page:
            item = repo_import.state.items.get(IssueId(repo_import.repo, pull.number))
            stored_head = item and (
                repo_import.state.head_commits.get(item.id),
                BRANCHES.of(repo_import.state).get(item.id),
            )
            if item is not None and stored_head != (pull.commit, pull.branches):
                snapshot = replace(item, updated_at=min(item.updated_at, pull.updated_at))
                written = ItemWritten(
                    repo_import.build_source(),
                    snapshot,
                    ItemChange.OTHER,
                    imported=True,
                    head=pull.commit,
                    branches=pull.branches,
                )
                pieces.append(ImportedInbound(f"head/{pull.number}@{pull.commit}/{pull.updated_at}", written))
        await repo_import.log_inbounds(*pieces)
        await repo_import.log_batch("heads", Batch(repo_import.state.applied_index, step=step))

    async def reread_texts_with_unknown_rights(self) -> None:
        """Re-read the texts whose authors' rights a scan could not fetch, if the rights can be fetched now.

        A server also re-reads the texts that may name a repository which it removed, since that repository
        may be public.
        """
        repo_import = self.work
        if repo_import.repo not in SCANS.of(repo_import.state):
            return
        removed_names = set[str]() if repo_import.is_scan else _find_uninstalled_repo_names(repo_import.state)
        texts = [
            ListedText(
                origin, statement.text, Actor(statement.provenance.by, statement.provenance.login), statement.written_at
            )
            for origin, statement in repo_import.state.statements.items()
            if origin.item.repo == repo_import.repo and statement.text is not None
            if statement.provenance.right is Permission.UNKNOWN
            or (removed_names and _contains_any_name(repo_import.context.words(statement.text) or "", removed_names))
        ]
        if texts and (await self.fetch_rights(texts[0].by)).others is not Permission.UNKNOWN:
            texts.sort(key=lambda text: text.origin)
            pending = (
                _PendingText(text, count_possible_mentions(repo_import.context.words(text.text) or ""))
                for text in texts
            )
            await self._log_texts("rights", [*pending], None)

    async def fetch_rights(self, writer: Actor) -> PermissionCache:
        """Return the users' rights in this repository, and fetch them unless they are cached.

        The repository's decisions use the cached rights from now on.
        """
        repo_import = self.work
        if self._rights_waiters is not None:
            fetch_ended = WakeSignal(repo_import.context.scheduler)
            self._rights_waiters.append(fetch_ended)
            await fetch_ended.wait()
        if repo_import.repo not in repo_import.around.rights:
            self._rights_waiters = waiters = list[WakeSignal]()
            try:
                repo_import.around.rights[repo_import.repo] = await fetch_permissions(
                    repo_import.repository, writer, repo_import.send_request
                )
            finally:
                self._rights_waiters = None
                for waiter in waiters:
                    waiter.set()
        return repo_import.around.rights[repo_import.repo]

    def _is_about_question(self, comment: FetchedComment, body: str) -> bool:
        """Return whether ecos posted a question or its answer in ``comment``, or it may answer an open question."""
        state = self.work.state
        item = IssueId(self.work.repo, comment.number)
        if self.work.is_scan or state.items[item].state is not ItemState.OPEN:
            return False
        if comment.author.bot:
            is_own = state.app is not None and comment.author.id == state.app.user
            return is_own and is_question_or_answer(body)
        question = find_open_question(item, state)
        return question is not None and comment.id > (question.comment or 0)

    def _may_read_text(self, origin: Origin) -> bool:
        """Return whether the text at ``origin`` may be read for links now.

        A text is read only once, except in or after a scan, which may not have known all the items that the
        text names.
        """
        state = self.work.state
        return origin not in state.statements or self.work.is_scan or self.work.repo in SCANS.of(state)

    async def _log_texts(
        self, list_name: str, pending: list[_PendingText], step: ImportProgressAfterPage | None
    ) -> None:
        """Log the ``pending`` texts in batches, and fetch first what the decision about each batch needs."""
        repo_import = self.work
        applied_index = self.work.state.applied_index
        for batch in _split_into_batches(pending, step, applied_index):
            repo_import.context.words.add_texts(batch.new)
            if batch.texts:
                texts = (repo_import.context.words(listed_text.text) or "" for listed_text in batch.texts)
                await self.prefetch_for_texts(batch.texts[0].by, texts)
            await repo_import.log_batch(list_name, batch)

    async def prefetch_for_texts(self, writer: Actor, texts: Iterable[str]) -> None:
        """Fetch the rights and the repositories that the decisions about ``texts`` need."""
        await self.fetch_rights(writer)
        await self.work.way.prefetch_named_repositories(self.work.repository.snapshot, texts)

    async def _log_single_item(self, listed_item: FetchedItem) -> None:
        """Log one item with its body in an entry of its own, if it has information that the state lacks."""
        repo_import = self.work
        if listed_item.body and count_possible_mentions(listed_item.body):
            await self.prefetch_for_texts(listed_item.author, [listed_item.body])
        texts = repo_import.create_text_collector(Place(repo_import.repo, listed_item.number))
        item = texts.build_item_snapshot(listed_item)
        closed_at = listed_item.closed_at
        written = ItemWritten(
            repo_import.build_source(), item, ItemChange.OTHER, imported=True, since=closed_at, marks=listed_item.marks
        )
        if self._needs_logging(listed_item):
            await repo_import.log_inbounds(
                ImportedInbound(f"{listed_item.number}@{listed_item.updated_at}", written, texts.all)
            )

    async def _log_single_comment(self, cause_suffix: str, comment: FetchedComment, body: str) -> None:
        """Log one comment in an entry of its own, like a late webhook."""
        repo_import = self.work
        item = repo_import.state.items[IssueId(repo_import.repo, comment.number)]
        await self.prefetch_for_texts(comment.author, [body])
        texts = repo_import.create_text_collector(Place(repo_import.repo, comment.number, comment.id))
        fields = comment.author, texts.add_text(body), comment.created_at, comment.updated_at
        written = CommentWritten(repo_import.build_source(), item, CommentSnapshot(comment.id, *fields), imported=True)
        await repo_import.log_inbounds(ImportedInbound(cause_suffix, written, texts.all))

    def has_unknown_blocker(self, text: str, item: FetchedItem | ItemSnapshot) -> bool:
        """Return whether a ``text`` of an open ``item`` blocks the item or its merge although it mentions no item."""
        state = self.work.state
        if item.state is not ItemState.OPEN or state.app is None:
            return False
        grammar = get_thread_grammar(state, state.app, self.work.repository.snapshot)
        has_check = item.kind is ItemKind.PULL_REQUEST and not self.work.is_scan
        if not has_check and not may_contain_reference(text, grammar):
            return False
        parsed = parse_content(text, grammar, plan=False)
        return parsed.unread if has_check else bool(parsed.unknown_blockers)

    def _needs_logging(self, listed_item: FetchedItem) -> bool:
        """Return whether ``listed_item`` still exists and has information that the state lacks."""
        item = IssueId(self.work.repo, listed_item.number)
        return item not in self.work.gone and _has_new_information(listed_item, item, self.work.state)


def _find_uninstalled_repo_names(state: State) -> set[str]:
    """Return the case-folded names of the repositories that were removed, or of which only single items are known."""
    installed = {repo for repo, repository in state.repositories.items() if repository.installation is not None}
    names = (*state.repos_by_former_name.items(), *state.repos_by_name.items())
    return {name.name for name, repo in names if repo not in installed}


def _contains_any_name(text: str, names: Iterable[str]) -> bool:
    return any(map(text.casefold().__contains__, names))


def _split_into_batches(
    pending: Iterable[_PendingText], step: ImportProgressAfterPage | None, applied_index: Index
) -> Iterator[Batch]:
    """Split the ``pending`` texts into batches that each fit into one log entry. The last batch carries ``step``."""
    batch = Batch(applied_index)
    mentions = 0
    for pending_text in pending:
        is_full = (
            len(batch.texts) >= MAX_TEXTS_PER_ENTRY
            or mentions + pending_text.mentions > MAX_MENTIONS_PER_ENTRY
            or batch.is_large
        )
        if batch.texts and is_full:
            yield batch
            batch = Batch(applied_index)
            mentions = 0
        batch.texts.append(pending_text.text)
        batch.new += pending_text.new
        mentions += pending_text.mentions
    batch.step = step
    yield batch


def _has_new_information(listed_item: FetchedItem, item_id: IssueId, state: State) -> bool:
    """Return whether ``listed_item`` is newer than the stored item, or adds a body, marks, draft flag or close time."""
    stored = state.items.get(item_id)
    if stored is None or stored.updated_at < listed_item.updated_at:
        return True
    if listed_item.kind is ItemKind.ISSUE and listed_item.marks != get_stored_marks(item_id, state).marks:
        return True
    has_same_details = (stored.body is None, stored.draft) == (listed_item.body is None, listed_item.draft)
    has_same_close_time = listed_item.closed_at in (None, state.in_state_since.get(item_id))
    return stored.updated_at == listed_item.updated_at and not (has_same_details and has_same_close_time)
