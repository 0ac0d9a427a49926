"""What the parts of an import share: the repository, and how they reach GitHub and the log."""

from collections.abc import Awaitable, Callable, Iterable
from hashlib import sha256
from typing import Protocol

from bot.errors import Outage
from bot.frozen import dataclass, field
from bot.github.objects import NOBODY, ItemRead
from bot.github.port import Call, NoToken, Outcome
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.page_parts import is_overtaken, parts, removed_after
from bot.orchestrator.runtime.context import Context
from bot.record import codec
from bot.record.inbound import Actor, Inbound, ItemSnapshot, RepositorySnapshot, Source
from bot.record.listed import (
    ImportStep,
    ListedItem,
    ListedPull,
    ListedRelation,
    ListedText,
    PageListed,
)
from bot.record.payload import ParkedChoice, Received, Unparked
from bot.record.text import Place, Text, make_salted_text
from bot.state.imports import is_scan_installation, make_scan_installation_id
from bot.state.model import Repository, State
from bot.vocabulary import (
    DeliveryId,
    Index,
    InstallationId,
    Instant,
    IssueId,
    IssueRef,
    RepoId,
    TextId,
)

IMPORTED = "import:"
"""The prefix of the cause of each piece."""
LARGE = 200_000
"""Characters of new texts after which a batch takes no more: a PBFT group refuses an entry with 4 MiB."""
Job = Callable[[], Awaitable[None]]


class ImportPacing(Protocol):
    """How an import shares GitHub and the replica with other work."""

    async def send(self, call: Call) -> Outcome: ...

    async def turn(self) -> None:
        """Wait while many other causes are undecided."""

    async def run_all(self, *jobs: Job) -> None:
        """Run ``jobs``, in their order or at the same time."""

    async def prepare(self, home: RepositorySnapshot, texts: Iterable[str]) -> None:
        """Called before ``texts`` of ``home`` are read for links."""

    def believes(self, what: str) -> bool:
        """Whether to continue without a list that GitHub refuses. Otherwise it is retried soon."""


@dataclass(frozen=True, slots=True)
class Piece:
    """An inbound that the import found, with its new texts. ``name``: the suffix of its cause."""

    name: str
    inbound: Inbound
    texts: tuple[Text, ...] = ()


@dataclass(slots=True)
class Texts:
    """The new texts of one piece, which are at ``place``."""

    salt: Callable[[], bytes]
    place: Place
    all: tuple[Text, ...] = ()

    def lay_aside(self, content: str) -> TextId:
        text = make_salted_text(content, self.salt(), self.place)
        self.all += (text,)
        return text.id

    def item(self, found: ItemRead) -> ItemSnapshot:
        """The snapshot of ``found``, which is at ``place``."""
        title = self.lay_aside(found.title)
        body = self.lay_aside(found.body) if found.body else None
        return found.snapshot(self.place.repo, title, body)


@dataclass(slots=True)
class Batch:
    """The parts of one ``PageListed``, and their new texts. ``seen``: the newest entry before the first was chosen."""

    seen: Index
    items: list[ListedItem] = field(default_factory=list)
    texts: list[ListedText] = field(default_factory=list)
    relations: list[ListedRelation] = field(default_factory=list)
    step: ImportStep | None = None
    new: list[Text] = field(default_factory=list)
    pulls: list[ListedPull] = field(default_factory=list)

    @property
    def is_large(self) -> bool:
        return sum(len(one.content) for one in self.new) > LARGE

    def name(self) -> str:
        """A digest of the parts, which tells this batch from others."""
        parts = (
            [(one.item.id, one.item.updated_at) for one in self.items],
            [(one.origin, one.at) for one in self.texts],
            [one.link for one in self.relations],
            self.step,
            *(pull.item for pull in self.pulls),
        )
        return sha256(codec.dump(parts)).hexdigest()[:8]


@dataclass(frozen=True, slots=True)
class Import:
    """One import of ``repo``, which entry ``since`` began. ``changed``: it reads only what changed since then.

    ``gone``: items that were deleted or transferred meanwhile. The repository must be known whenever it continues.
    """

    repo: RepoId
    since: Index
    changed: Instant | None
    context: Context
    around: GatherDependencies
    way: ImportPacing
    gone: set[IssueId] = field(default_factory=set)

    @property
    def state(self) -> State:
        return self.context.state

    @property
    def home(self) -> Repository:
        return self.state.repositories[self.repo]

    @property
    def access(self) -> InstallationId:
        """The installation for requests. A scan has one token, also for repositories that it does not import."""
        return self.home.installation or make_scan_installation_id(self.home.snapshot.owner)

    @property
    def scans(self) -> bool:
        return is_scan_installation(self.home.installation)

    def ref(self, number: int) -> IssueRef:
        return IssueRef(self.home.snapshot.name, number)

    def source(self, sender: Actor = NOBODY) -> Source:
        return source_at(self.home, sender)

    def texts(self, place: Place) -> Texts:
        return Texts(self.around.salt, place)

    async def ask(self, call: Call) -> Outcome:
        """Raises Outage if GitHub gives no token."""
        outcome = await self.way.send(call)
        if isinstance(outcome, NoToken):
            raise Outage(outcome.reason)
        return outcome

    async def say(self, *pieces: Piece) -> None:
        """Log ``pieces``, and wait until all are decided or parked. Idempotent."""
        context = self.context
        causes = {self._cause(one.name): one for one in pieces}
        new = [
            context.own.encode(Received(one.inbound), cause, one.texts)
            for cause, one in causes.items()
            if not context.history.by_key(cause)
        ]
        if new:
            await context.commit(*new)
        for cause in causes:
            await context.decided(cause)
        await self.way.turn()

    async def say_page(self, what: str, batch: Batch, sender: Actor = NOBODY) -> None:
        """Log ``batch`` as one entry. If that is parked, log each part alone, so that only the bad one is."""
        batch = self._without_gone(batch)
        if not (batch.items or batch.texts or batch.relations or batch.pulls or batch.step):
            return
        name = f"{what}/{self.state.applied}/{batch.name()}"
        head = self.source(sender), self.since, batch.seen
        listed = tuple(batch.items), tuple(batch.texts), tuple(batch.relations)
        page = PageListed(*head, *listed, batch.step, tuple(batch.pulls))
        await self.say(Piece(name, page, tuple(batch.new)))
        await self._take_apart(self._cause(name))

    async def finish_parked(self) -> None:
        """Split up the pages that were parked just before a restart, as :meth:`say_page` does."""
        for cause in [one for one in self.context.inbounds if one.startswith(self._cause(""))]:
            await self._take_apart(cause)

    async def _take_apart(self, cause: str) -> None:
        page = self.context.inbounds.get(cause)
        waiting = self.state.waiting.get(cause)
        if not isinstance(page, PageListed) or waiting is None or waiting.parked is None:
            return
        each: list[Inbound] = [
            one for one in parts(page) if not is_overtaken(one, page, self.state)
        ]
        if page.step is not None and parts(page):
            each.append(PageListed(page.source, page.since, page.seen, step=page.step))
        for part in each:
            name = sha256(codec.to_bytes(part)).hexdigest()[:16]
            await self.say(Piece(f"part/{name}", part))
        if each:
            await self.context.propose(Unparked(cause, ParkedChoice.DROP, "the import"), cause)

    def _without_gone(self, batch: Batch) -> Batch:
        """``batch`` without the items that were deleted meanwhile: they and their texts must not come back."""
        state = self.state

        def stays(item: IssueId) -> bool:
            return not removed_after(batch.seen, item, state) and item not in self.gone

        return Batch(
            seen=batch.seen,
            items=[one for one in batch.items if stays(one.item.id)],
            texts=[one for one in batch.texts if stays(one.origin.item)],
            relations=[one for one in batch.relations if all(stays(end.id) for end in one.ends)],
            step=batch.step,
            new=[
                one
                for one in batch.new
                if one.place and stays(IssueId(one.place.repo, one.place.number))
            ],
            pulls=[pull for pull in batch.pulls if stays(pull.item)],
        )

    def _cause(self, name: str) -> str:
        return f"{IMPORTED}{self.since}:{self.repo}/{name}"


def source_at(repository: Repository, sender: Actor) -> Source:
    """The envelope of what was found in ``repository``, where no webhook names one."""
    return Source(DeliveryId("import"), repository.installation, repository.snapshot, sender)
