"""Defines a link between two items, the evidence for it, and how it is mirrored as one of GitHub's own relations."""

from enum import StrEnum

from msgspec.structs import force_setattr

from bot.basics.record import Record
from bot.basics.vocabulary import OPERATOR, OPERATOR_LOGIN, CommentId, IssueId, Permission, Relation, UserId
from bot.record.text import Span


class Link(Record, order=True):
    """A directed link: the item ``source`` has the ``relation`` to the item ``target``. Invariant: source ≠ target."""

    source: IssueId
    relation: Relation
    target: IssueId


class Origin(Record, order=True):
    """The location of a text: one of the comments of ``item``, or its body.

    The body has the comment id 0, which is free because GitHub counts from 1.
    """

    item: IssueId
    comment: CommentId = CommentId(0)


class GuessedRelation(Record):
    """The relation that a plain mention of an item may be meant to express."""

    relation: Relation
    inverse: bool = False
    """Whether the mentioned item is the source of the link."""

    def make_link(self, item: IssueId, mentioned: IssueId) -> Link:
        """Return the guessed link between ``item``, whose text has the mention, and the ``mentioned`` item."""
        return Link(mentioned, self.relation, item) if self.inverse else Link(item, self.relation, mentioned)


class Evidence(Record):
    """The words in a text that prove ``link``.

    They may be in a text of either end: ``Needed-By``, for example, is written in the target.
    """

    link: Link
    words: Span
    guess: GuessedRelation | None = None
    either: int = 0
    """The number of a group of alternative dependencies in one text, of which one is enough; 0 for all others."""
    keyword: bool | None = None
    """Whether GitHub itself reads the words as closing the target; ``None`` in older entries, and for other
    relations.
    """


MAX_BLOCKERS_PER_TEXT = 200
"""The maximum number of blockers that are logged for one text. The rest count as a single unresolved blocker."""


class StatedBlocker(Record):
    """The ``words`` with which a text names something that its item waits for."""

    words: Span
    either: int = 0
    """The number of a group of alternative blockers in one text, of which one is enough; 0 for all others."""
    evidence_end: int = 0
    """The offset at which the words of the blocker's :class:`Evidence` end; 0 if it led to no item."""


class Provenance(Record):
    """Who stated something, and which permission they had. For an edited text this is the editor, not the author."""

    by: UserId
    login: str
    """The account's name at that time, for people to read. Nothing is ever looked up by it."""
    right: Permission

    def __post_init__(self) -> None:
        # Earlier releases stored the name of the machine's account, which a stranger may have on GitHub.
        if self.by == OPERATOR and self.right is Permission.ADMIN:
            force_setattr(self, "login", OPERATOR_LOGIN)


class InferredLinkClue(StrEnum):
    """What shows that a pull request implements an issue, although nobody stated it."""

    TITLE = "title"
    BRANCH = "branch"
    """The name of the pull request's branch has the issue's number, and its description mentions the issue."""


class InferredLink(Record):
    """An inferred link, with the words of the title or description that name its target."""

    link: Link
    words: Span
    clue: InferredLinkClue


class MirrorEnd(StrEnum):
    """The outcome of an attempt to mirror a link as one of GitHub's own relations."""

    MADE = "made"
    THEIRS = "theirs"
    """Somebody else made the relation, so it stays."""
    GONE = "gone"
    OTHER_PARENT = "other-parent"
    REFUSED = "refused"
    CIRCLE = "circle"
    FULL = "full"
    """An issue already has as many relations as GitHub allows."""
