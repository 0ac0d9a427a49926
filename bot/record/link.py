"""A link between two items, its evidence, and how GitHub itself shows it."""

from enum import StrEnum

from bot.frozen import dataclass
from bot.record.kind import Fact, kind
from bot.record.text import Span
from bot.vocabulary import CommentId, Instant, IssueId, Permission, Relation, TextId, UserId


@dataclass(frozen=True, slots=True, order=True)
class Link:
    """``source`` has the ``relation`` to ``target``. Invariant: source ≠ target."""

    source: IssueId
    relation: Relation
    target: IssueId


@dataclass(frozen=True, slots=True, order=True)
class Origin:
    """The place of a text: one of the comments of ``item``, or its body (comment 0: GitHub counts from 1)."""

    item: IssueId
    comment: CommentId = CommentId(0)


@dataclass(frozen=True, slots=True)
class Guess:
    """The relation that a plain mention may mean. ``inverse``: the mentioned item is the source."""

    relation: Relation
    inverse: bool = False

    def link(self, item: IssueId, named: IssueId) -> Link:
        return (
            Link(named, self.relation, item) if self.inverse else Link(item, self.relation, named)
        )


@dataclass(frozen=True, slots=True)
class Evidence:
    """The words that prove ``link``; they may be at either end (``Needed-By`` is said by the target).

    ``either``: of the dependencies with this number in one text, one is enough; 0 for all others. ``keyword``: whether
    GitHub itself reads the words as closing the target; ``None`` in older entries, and for other relations.
    """

    link: Link
    words: Span
    guess: Guess | None = None
    either: int = 0
    keyword: bool | None = None


@dataclass(frozen=True, slots=True)
class StatedBlocker:
    """The ``words`` with which a text names something that its item waits for."""

    words: Span
    either: int = 0
    """As in :class:`Evidence`."""
    evidence_end: int = 0
    """Where the words of its :class:`Evidence` end; 0 if it led to no item."""


@dataclass(frozen=True, slots=True)
class Provenance:
    """Who said so, and with what right; for an edited text the editor, not the author.

    ``login`` is the account's name at that time, for people to read; nothing is ever looked up by it.
    """

    by: UserId
    login: str
    right: Permission


class Clue(StrEnum):
    """What shows that a pull request implements an issue, although nobody stated it."""

    TITLE = "title"
    BRANCH = "branch"
    """The name of its branch has the issue's number, and its description mentions the issue."""


@dataclass(frozen=True, slots=True)
class Inference:
    """An inferred link, with the words of the title or description that name its target."""

    link: Link
    words: Span
    clue: Clue


@kind("links-inferred")
class LinksInferred(Fact):
    """All links that the title and the branch of ``pull`` imply. They replace the earlier ones."""

    pull: IssueId
    provenance: Provenance
    """The author of the pull request."""
    at: Instant
    inferences: tuple[Inference, ...]


@kind("link-declared")
class LinkDeclared(Fact):
    """A person linked two items by command; this lasts until somebody unlinks them."""

    link: Link
    origin: Origin | None
    provenance: Provenance
    at: Instant = Instant(0)


@kind("link-declined")
class LinkDeclined(Fact):
    """A person unlinked two items: the texts that state the link do not count until they change.

    ``native_stays``: a person's relation on GitHub still counts.
    """

    link: Link
    provenance: Provenance
    native_stays: bool = False


@kind("link-vouched")
class LinkVouched(Fact):
    """Somebody with triage rights confirms a mention in ``texts``. An edit of these needs a new confirmation."""

    link: Link
    provenance: Provenance
    texts: tuple[TextId, ...]


@kind("link-restored")
class LinkRestored(Fact):
    """Both ends of ``link`` are known again, so the texts that had been overruled are overruled again."""

    link: Link


class MirrorEnd(StrEnum):
    """How an attempt to mirror a link on GitHub ended. ``THEIRS``: somebody else made the relation, so it stays.

    ``FULL``: an issue has as many relations as GitHub allows.
    """

    MADE = "made"
    THEIRS = "theirs"
    GONE = "gone"
    OTHER_PARENT = "other-parent"
    REFUSED = "refused"
    CIRCLE = "circle"
    FULL = "full"
