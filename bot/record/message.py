"""What ecos says, as values. The text is made from them, and from the state, when it is posted."""

from enum import StrEnum
from typing import ClassVar

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.record.observed import Hindrance, Lacks
from bot.record.text import Span
from bot.vocabulary import IssueId


class MistakeKind(StrEnum):
    """The kinds of mistakes in commands; each has one sentence in ``replies``."""

    HIDDEN_CHARACTERS = "hidden-characters"
    UNKNOWN_COMMAND = "unknown-command"
    UNKNOWN_OPTION = "unknown-option"
    UNKNOWN_RELATION = "unknown-relation"
    MISSING_ARGUMENT = "missing-argument"
    TOO_MANY_ARGUMENTS = "too-many-arguments"
    UNCLOSED_QUOTE = "unclosed-quote"
    BAD_REFERENCE = "bad-reference"
    BAD_DURATION = "bad-duration"
    TOO_LONG = "too-long"
    TOO_MANY_COMMANDS = "too-many-commands"
    NOT_ADDED = "not-added"
    EDITED_UNREAD = "edited-unread"
    NOT_PERMITTED = "not-permitted"
    NO_SUCH_ITEM = "no-such-item"
    NO_SUCH_LINK = "no-such-link"
    NOTHING_UNCONFIRMED = "nothing-unconfirmed"
    SELF_LINK = "self-link"
    LINK_ELSEWHERE = "link-elsewhere"
    NOTHING_KNOWN = "nothing-known"
    NO_THREAD = "no-thread"
    NO_SUCH_DRAFT = "no-such-draft"
    DRAFT_UNDERWAY = "draft-underway"
    NOT_PERMITTED_THERE = "not-permitted-there"
    BAD_DRAFT = "bad-draft"
    DRAFT_NOT_SHOWN = "draft-not-shown"
    DRAFT_EDITED_SINCE = "draft-edited-since"
    DRAFT_TOO_LONG = "draft-too-long"
    DRAFT_UNPLACEABLE = "draft-unplaceable"
    DRAFT_HIDES = "draft-hides"
    READ_IN_PART = "read-in-part"
    TOO_MANY_ITEMS = "too-many-items"


@dataclass(frozen=True, slots=True)
class Message:
    """The content of a reply. The ``MessageRenderer`` for its class makes the text.

    ``waits``: if the thread reached its hourly limit, this message is posted later; other messages are dropped.
    ``failed``: it says why a command did nothing.
    """

    waits: ClassVar[bool] = False
    failed: ClassVar[bool] = False

    @property
    def question(self) -> str:
        """The key of the question that this answers. A newer answer with the same key outdates it."""
        return ""


@kind("help-shown")
class HelpShown(Message):
    """The command list, or one command's help."""

    topic: str | None = None


@kind("status-shown")
class StatusShown(Message):
    item: IssueId

    @property
    def question(self) -> str:
        return f"status {self.item.repo}/{self.item.number}"


@kind("graph-shown")
class GraphShown(Message):
    item: IssueId


@kind("why-shown")
class WhyShown(Message):
    """Where each link of ``item`` comes from."""

    item: IssueId

    @property
    def question(self) -> str:
        return f"why {self.item.repo}/{self.item.number}"


@kind("doctor-shown")
class DoctorShown(Message):
    """How ecos is set up in the repository of ``item``, and in its thread. ``lacks`` is ``None`` if unknown."""

    item: IssueId
    lacks: Lacks | None = None


@kind("limit-reached")
class LimitReached(Message):
    """The thread reached its hourly limit of replies. This notice is posted once an hour."""


@kind("mistake-noted")
class MistakeNoted(Message):
    """``words`` is the person's own text, by reference; ``suggestion`` is by ecos, and may be a permission."""

    failed: ClassVar[bool] = True

    kind: MistakeKind
    words: Span | None = None
    command: str | None = None
    suggestion: str | None = None


@kind("not-run")
class NotRun(Message):
    """A late ``command`` did not run. ``item``: the one that changed."""

    failed: ClassVar[bool] = True

    why: Hindrance
    command: str = ""
    item: IssueId | None = None
