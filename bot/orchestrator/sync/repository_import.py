"""Holds what all steps of an import share: the repository, and the access to GitHub and to the log."""

from collections.abc import Awaitable, Callable, Iterable
from hashlib import sha256
from typing import Protocol

from msgspec import Struct, field

from bot.basics.errors import Outage
from bot.basics.record import Record
from bot.basics.vocabulary import DeliveryId, Index, InstallationId, Instant, IssueId, IssueRef, RepoId, TextId
from bot.github.objects import NOBODY, FetchedItem
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.page_parts import is_overtaken, split_page, was_removed_after
from bot.orchestrator.runtime.context import WorkerContext
from bot.record import codec
from bot.record.import_pages import (
    ImportProgressAfterPage,
    ListedItem,
    ListedPull,
    ListedRelation,
    ListedText,
    PageListed,
)
from bot.record.inbound import Actor, Inbound, ItemSnapshot, RepositorySnapshot, Source
from bot.record.payload import Received, UnparkChoice, Unparked
from bot.record.text import Place, Text, make_salted_text
from bot.state.imports import is_scan_installation, make_scan_installation_id
from bot.state.model import Repository, State

IMPORT_CAUSE_PREFIX = "import:"
"""The prefix of the cause of each log entry that an import writes."""
MAX_BATCH_CHARACTERS = 200_000
"""A batch takes no more parts once its new texts have more characters than this.

The reason is that a PBFT group refuses an entry of 4 MiB.
"""
ImportTask = Callable[[], Awaitable[None]]


class ImportPacing(Protocol):
    """Controls how an import shares GitHub and the replica with other work."""

    async def send(self, call: Call) -> Outcome: ...

    async def yield_to_other_work(self) -> None:
        """Wait while many other causes are undecided."""

    async def run_import_tasks(self, *tasks: ImportTask) -> None:
        """Run all ``tasks``, either in their order or concurrently."""

    async def prefetch_named_repositories(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Fetch the repositories that ``texts`` may name. It is called before these texts of ``home`` are
        read for links.
        """

    def should_skip_refused_list(self, what: str) -> bool:
        """Return whether the import goes on without the list ``what``, which GitHub refuses.

        Otherwise the list is retried soon.
        """


class ImportedInbound(Record):
    """An inbound event that the import found, together with its new texts."""

    name: str
    """The suffix of the cause under which the inbound is logged."""
    inbound: Inbound
    texts: tuple[Text, ...] = ()


class Texts(Struct):
    """Collects the new texts of one item or comment, to be stored beside its log entry."""

    salt: Callable[[], bytes]
    place: Place
    """The item or comment that the texts belong to."""
    all: tuple[Text, ...] = ()
    """The texts that were collected so far."""

    def add_text(self, content: str) -> TextId:
        """Salt ``content``, add it to the collected texts, and return its id."""
        text = make_salted_text(content, self.salt(), self.place)
        self.all += (text,)
        return text.id

    def build_item_snapshot(self, listed_item: FetchedItem) -> ItemSnapshot:
        """Collect the title and body of ``listed_item``, which is at ``place``, and return the item's snapshot."""
        title = self.add_text(listed_item.title)
        body = self.add_text(listed_item.body) if listed_item.body else None
        return listed_item.to_snapshot(self.place.repo, title, body)


class Batch(Struct):
    """Collects the parts of one ``PageListed`` log entry, and their new texts."""

    seen: Index
    """The index of the newest log entry before the first part was chosen."""
    items: list[ListedItem] = field(default_factory=list)
    texts: list[ListedText] = field(default_factory=list)
    relations: list[ListedRelation] = field(default_factory=list)
    step: ImportProgressAfterPage | None = None
    new: list[Text] = field(default_factory=list)
    """The contents of the texts that the log does not have yet."""
    pulls: list[ListedPull] = field(default_factory=list)

    @property
    def is_large(self) -> bool:
        """Whether the new texts are so long that the batch must take no more parts."""
        return sum(len(text.content) for text in self.new) > MAX_BATCH_CHARACTERS

    def compute_digest(self) -> str:
        """Return a short digest of the parts, which tells this batch from others."""
        parts = (
            [(listed_item.item.id, listed_item.item.updated_at) for listed_item in self.items],
            [(text.origin, text.at) for text in self.texts],
            [relation.link for relation in self.relations],
            self.step,
            *(pull.item for pull in self.pulls),
        )
        return sha256(codec.encode_document(parts)).hexdigest()[:8]


class RepositoryImport(Record):
    """One import of a repository, with the methods by which it calls GitHub and writes to the log.

    The state must know the repository whenever the import continues.
    """

    repo: RepoId
    since: Index
    """The index of the log entry that began this import."""
    changed: Instant | None
    """If set, the import reads only what changed since this time."""
    context: WorkerContext
    around: GatherDependencies
    """What decisions need to gather their inputs, such as the cached rights and the salt for texts."""
    way: ImportPacing
    """Controls how the import shares GitHub and the replica with other work."""
    gone: set[IssueId] = field(default_factory=set)
    """The items that were deleted or transferred while the import ran."""

    @property
    def state(self) -> State:
        return self.context.state

    @property
    def repository(self) -> Repository:
        return self.state.repositories[self.repo]

    @property
    def installation(self) -> InstallationId:
        """The installation whose token the import's requests use.

        A scan has one token, which it also uses for repositories that it does not import.
        """
        return self.repository.installation or make_scan_installation_id(self.repository.snapshot.owner)

    @property
    def is_scan(self) -> bool:
        """Whether this import belongs to a scan, and not to a server."""
        return is_scan_installation(self.repository.installation)

    def build_issue_ref(self, number: int) -> IssueRef:
        return IssueRef(self.repository.snapshot.name, number)

    def build_source(self, sender: Actor = NOBODY) -> Source:
        return build_import_source(self.repository, sender)

    def create_text_collector(self, place: Place) -> Texts:
        return Texts(self.around.salt, place)

    async def send_request(self, call: Call) -> Outcome:
        """Send ``call`` to GitHub and return the outcome. Raises Outage if GitHub gives no token."""
        outcome = await self.way.send(call)
        if isinstance(outcome, NoToken):
            raise Outage(outcome.reason)
        return outcome

    async def log_inbounds(self, *inbounds: ImportedInbound) -> None:
        """Log ``inbounds``, and wait until all are decided or parked. This is idempotent."""
        context = self.context
        by_cause = {self._build_cause(imported.name): imported for imported in inbounds}
        proposals = [
            context.payload_cache.encode(Received(imported.inbound), cause, imported.texts)
            for cause, imported in by_cause.items()
            if not context.history.find_entries_by_key(cause)
        ]
        if proposals:
            await context.commit(*proposals)
        for cause in by_cause:
            await context.wait_for_decision(cause)
        await self.way.yield_to_other_work()

    async def log_batch(self, list_name: str, batch: Batch, sender: Actor = NOBODY) -> None:
        """Log ``batch`` as one entry.

        If that entry is parked, each part is logged alone, so that only the bad part stays parked.
        """
        batch = self._drop_deleted_items(batch)
        if not (batch.items or batch.texts or batch.relations or batch.pulls or batch.step):
            return
        cause_suffix = f"{list_name}/{self.state.applied_index}/{batch.compute_digest()}"
        head = self.build_source(sender), self.since, batch.seen
        listed = tuple(batch.items), tuple(batch.texts), tuple(batch.relations)
        page = PageListed(*head, *listed, batch.step, tuple(batch.pulls))
        await self.log_inbounds(ImportedInbound(cause_suffix, page, tuple(batch.new)))
        await self._split_page_if_parked(self._build_cause(cause_suffix))

    async def split_parked_pages(self) -> None:
        """Split up the pages that were parked just before a restart, as :meth:`log_batch` does."""
        for cause in [
            waiting_cause for waiting_cause in self.context.inbounds if waiting_cause.startswith(self._build_cause(""))
        ]:
            await self._split_page_if_parked(cause)

    async def _split_page_if_parked(self, cause: str) -> None:
        """If the page of ``cause`` is parked, log each of its parts alone and drop the parked page."""
        page = self.context.inbounds.get(cause)
        waiting = self.state.waiting_causes.get(cause)
        if not isinstance(page, PageListed) or waiting is None or waiting.parked is None:
            return
        inbounds: list[Inbound] = [
            page_part for page_part in split_page(page) if not is_overtaken(page_part, page, self.state)
        ]
        if page.step is not None and split_page(page):
            inbounds.append(PageListed(page.source, page.since, page.seen, step=page.step))
        for part in inbounds:
            digest = sha256(codec.to_bytes(part)).hexdigest()[:16]
            await self.log_inbounds(ImportedInbound(f"part/{digest}", part))
        if inbounds:
            await self.context.propose(Unparked(cause, UnparkChoice.DROP, "the import"), cause)

    def _drop_deleted_items(self, batch: Batch) -> Batch:
        """Return ``batch`` without the items that were deleted meanwhile, since they and their texts must not
        come back.
        """
        state = self.state

        def still_exists(item: IssueId) -> bool:
            return not was_removed_after(batch.seen, item, state) and item not in self.gone

        return Batch(
            seen=batch.seen,
            items=[listed_item for listed_item in batch.items if still_exists(listed_item.item.id)],
            texts=[listed_text for listed_text in batch.texts if still_exists(listed_text.origin.item)],
            relations=[relation for relation in batch.relations if all(still_exists(end.id) for end in relation.ends)],
            step=batch.step,
            new=[
                text for text in batch.new if text.place and still_exists(IssueId(text.place.repo, text.place.number))
            ],
            pulls=[pull for pull in batch.pulls if still_exists(pull.item)],
        )

    def _build_cause(self, suffix: str) -> str:
        return f"{IMPORT_CAUSE_PREFIX}{self.since}:{self.repo}/{suffix}"


def build_import_source(repository: Repository, sender: Actor) -> Source:
    """Return the ``Source`` for something that was found in ``repository`` without a webhook to supply one."""
    return Source(DeliveryId("import"), repository.installation, repository.snapshot, sender)
