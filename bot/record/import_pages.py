"""Defines the pages that an import reads from GitHub's lists, one for each log entry, and the import's progress."""

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, IssueRef, RepoId, TextId
from bot.record.kind import Fact, kind
from bot.record.link import Link, Origin
from bot.record.log_text import LogFormatter, format_timestamp
from bot.record.snapshots import Actor, Branches, ItemSnapshot, Marks, RepositorySnapshot, Source

Query = tuple[tuple[str, str], ...]


class ListedItem(Record):
    """An item that an import listed and that ecos did not know yet.

    Its body is not read for links yet. The fields are those of ``ItemWritten``.
    """

    item: ItemSnapshot
    since: Instant | None = None
    marks: Marks | None = None


class ListedText(Record):
    """A body or a comment that an import listed, to be read for links. The fields are those of ``TextRereadDue``."""

    origin: Origin
    text: TextId
    by: Actor
    at: Instant


class ListedRelation(Record):
    """One of GitHub's own relations that an import listed. The fields are those of ``RelationChanged``."""

    link: Link
    ends: tuple[ItemSnapshot, ItemSnapshot]
    other: RepositorySnapshot


class ListedPull(Record):
    """A known pull request whose title and branches are to be read."""

    item: IssueId
    branches: Branches | None = None
    """The pull request's branches; for a merged one, where its change is now. ``None`` if they were not listed."""


class RelationSummary(Record):
    """What GitHub's list says about the relations of the issue ``number``: its parent, and counts of parts
    and blockers.

    A count is ``None`` if this GitHub server does not support such relations.
    """

    number: int
    parent: IssueRef | None = None
    parts: int | None = None
    blockers: int | None = None

    @property
    def has_relations(self) -> bool:
        return bool(self.parent or self.parts or self.blockers)


class ImportProgressAfterPage(Record):
    """The progress of an import after it has read one page of a list.

    A page of items leaves work for later, in ``bodies`` and ``relatives``.
    """

    what: str
    """The name of the list."""
    onward: Query | None = None
    """The query for the next page; ``None`` after the last page."""
    bodies: tuple[int, ...] = ()
    """The numbers of the items whose text may mention others."""
    relatives: tuple[RelationSummary, ...] = ()


@kind("page-listed")
class PageListed(Record):
    """The event that holds one page of what an import listed.

    Each part is decided like an inbound of its own, and nobody is answered.
    """

    source: Source
    since: Index
    """The index of the log entry that began the import."""
    seen: Index
    """The index of the newest log entry when the import chose the parts."""
    items: tuple[ListedItem, ...] = ()
    texts: tuple[ListedText, ...] = ()
    relations: tuple[ListedRelation, ...] = ()
    step: ImportProgressAfterPage | None = None
    pulls: tuple[ListedPull, ...] = ()
    """Pull requests, which are decided together in a page without other parts."""


@kind("import-advanced")
class ImportAdvanced(Fact):
    """The fact that the import of ``repo``, which the log entry ``since`` began, has made one more ``step``."""

    repo: RepoId
    since: Index
    step: ImportProgressAfterPage

    def describe(self, log: LogFormatter) -> str:
        page = "the last page" if self.step.onward is None else "a page"
        return f"{page} of {self.step.what} of {log.format_repository(self.repo)} is read"


@kind("import-begun")
class ImportBegun(Fact):
    """The fact that begins a new import of all changes in ``repo`` since the time ``changed``."""

    repo: RepoId
    changed: Instant

    def describe(self, log: LogFormatter) -> str:
        return f"{log.format_repository(self.repo)} is read again from {format_timestamp(self.changed)}"
