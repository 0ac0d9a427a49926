"""Defines the content of ecos's replies as values. The text is rendered from them and the state when it is posted."""

from enum import StrEnum
from typing import Any, ClassVar

from bot.basics.record import Record
from bot.basics.vocabulary import Instant, IssueId
from bot.record.kind import kind
from bot.record.observed import LateCommandSkipReason, MissingAppPermissions
from bot.record.session import SessionId
from bot.record.text import Span


class MistakeKind(StrEnum):
    """The kinds of mistakes that people make in commands. ``replies`` has one sentence for each."""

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


class Message(Record):
    """The base class for the content of a reply."""

    waits: ClassVar[bool] = False
    """Whether the message is posted later if the thread has reached its hourly limit. Other messages are dropped."""
    failed: ClassVar[bool] = False
    """Whether the message says why a command did nothing."""
    omits_hidden_items: ClassVar[bool] = False
    """Whether its renderer leaves out hidden items. Any other message that has one is not shown at all."""

    @property
    def answered_question_key(self) -> str:
        """The key of the question that this message answers. A newer answer with the same key makes this one
        outdated.
        """
        return ""

    @property
    def session_to_read(self) -> tuple[SessionId, Instant | None] | None:
        """The session to read before this message is rendered, and the time as of which to read it."""
        return None

    def render(self, audience: Any) -> str:
        """Return the text of this message for ``audience``, an ``Audience``.

        Callers use ``render_message``, which also knows the messages that cannot import their texts.
        """
        raise NotImplementedError(f"{type(self).__name__} cannot be rendered")


@kind("help-shown")
class HelpShown(Message):
    """The message that shows the list of commands, or the help for the command ``topic``."""

    topic: str | None = None


@kind("status-shown")
class StatusShown(Message):
    """The message that shows the status of ``item``."""

    item: IssueId

    @property
    def answered_question_key(self) -> str:
        return f"status {self.item.repo}/{self.item.number}"


@kind("graph-shown")
class GraphShown(Message):
    """The message that shows the graph of links around ``item``."""

    item: IssueId


@kind("why-shown")
class LinkOriginsShown(Message):
    """The message that explains where each link of ``item`` comes from."""

    item: IssueId

    @property
    def answered_question_key(self) -> str:
        return f"why {self.item.repo}/{self.item.number}"


@kind("doctor-shown")
class SetupReportShown(Message):
    """The message that shows how ecos is set up in the repository of ``item``, and in its thread."""

    item: IssueId
    lacks: MissingAppPermissions | None = None
    """The permissions and events that the installation does not grant; ``None`` if they are unknown."""


@kind("limit-reached")
class HourlyReplyLimitReached(Message):
    """The notice that the thread has reached its hourly limit of replies. It is posted once an hour."""


@kind("mistake-noted")
class MistakeNoted(Message):
    """The message that tells a person about a mistake in their command."""

    failed: ClassVar[bool] = True

    kind: MistakeKind
    words: Span | None = None
    """A reference to the person's own words."""
    command: str | None = None
    suggestion: str | None = None
    """What ecos suggests instead. It may be the name of a permission."""


@kind("not-run")
class LateCommandSkipped(Message):
    """The message that says why a ``command`` that ecos read late did not run."""

    failed: ClassVar[bool] = True

    why: LateCommandSkipReason
    command: str = ""
    item: IssueId | None = None
    """The item that changed after the command was written."""
