"""Pages that an import read from GitHub's lists, one per entry, and the import's progress."""

from bot.frozen import dataclass
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin
from bot.record.snapshots import Actor, Branches, ItemSnapshot, Marks, RepositorySnapshot, Source
from bot.vocabulary import Index, Instant, IssueId, IssueRef, RepoId, TextId

Query = tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class ListedItem:
    """An item that ecos did not know. Its body is not read for links yet. Fields as in ``ItemWritten``."""

    item: ItemSnapshot
    since: Instant | None = None
    marks: Marks | None = None


@dataclass(frozen=True, slots=True)
class ListedText:
    """A body or a comment to read for links. Fields as in ``TextDue``."""

    origin: Origin
    text: TextId
    by: Actor
    at: Instant


@dataclass(frozen=True, slots=True)
class ListedRelation:
    """One of GitHub's own relations. Fields as in ``RelationChanged``."""

    link: Link
    ends: tuple[ItemSnapshot, ItemSnapshot]
    other: RepositorySnapshot


@dataclass(frozen=True, slots=True)
class ListedPull:
    """A known pull request whose title and branches are to be read."""

    item: IssueId
    branches: Branches | None = None
    """For a merged one, where its change is now. ``None`` if they were not listed."""


@dataclass(frozen=True, slots=True)
class Relatives:
    """What a list says of the relations of the issue ``number``: its parent, and how many ``parts`` and ``blockers``
    it has. A count is ``None`` if this GitHub has no such relations.
    """

    number: int
    parent: IssueRef | None = None
    parts: int | None = None
    blockers: int | None = None

    @property
    def related(self) -> bool:
        return bool(self.parent or self.parts or self.blockers)


@dataclass(frozen=True, slots=True)
class ImportStep:
    """A page of the list ``what`` was read. ``onward``: the query of the next page; ``None`` after the last.

    A page of items leaves work for later: ``bodies``, the items whose text may mention others, and ``relatives``.
    """

    what: str
    onward: Query | None = None
    bodies: tuple[int, ...] = ()
    relatives: tuple[Relatives, ...] = ()


@kind("page-listed")
class PageListed:
    """Each part is decided like an inbound of its own, and nobody is answered.

    ``since``: the entry that began the import. ``seen``: the newest entry when the import chose the parts.
    """

    source: Source
    since: Index
    seen: Index
    items: tuple[ListedItem, ...] = ()
    texts: tuple[ListedText, ...] = ()
    relations: tuple[ListedRelation, ...] = ()
    step: ImportStep | None = None
    pulls: tuple[ListedPull, ...] = ()
    """These are decided together, in a page without other parts."""


@kind("import-advanced")
class ImportAdvanced(Fact):
    repo: RepoId
    since: Index
    step: ImportStep


@kind("import-begun")
class ImportBegun(Fact):
    """Begins a new import of ``repo``, of all changes since the time ``changed``."""

    repo: RepoId
    changed: Instant
