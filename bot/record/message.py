"""What ecos says, as values. The text is made from them, and from the state, when it is posted."""

from typing import ClassVar

from bot.frozen import dataclass
from bot.record.kind import kind
from bot.record.link import Link
from bot.record.mistake import MistakeKind
from bot.record.observed import Lacks
from bot.record.text import Span
from bot.vocabulary import IssueId


@dataclass(frozen=True, slots=True)
class Message:
    """Something that ecos says. The row of ``Wording`` for its class makes its text.

    ``waits``: if the thread had its replies for the hour, it is written later; other messages are left out.
    ``failed``: it says why a command did nothing.
    """

    waits: ClassVar[bool] = False
    failed: ClassVar[bool] = False

    @property
    def question(self) -> str:
        """Identifies what it answers, if a newer answer to the same makes it outdated."""
        return ""


@kind("help-shown")
@dataclass(frozen=True, slots=True)
class HelpShown(Message):
    """The command list, or one command's help."""

    topic: str | None = None


@kind("status-shown")
@dataclass(frozen=True, slots=True)
class StatusShown(Message):
    item: IssueId

    @property
    def question(self) -> str:
        return f"status {self.item.repo}/{self.item.number}"


@kind("graph-shown")
@dataclass(frozen=True, slots=True)
class GraphShown(Message):
    item: IssueId


@kind("why-shown")
@dataclass(frozen=True, slots=True)
class WhyShown(Message):
    """Where each link of ``item`` comes from."""

    item: IssueId

    @property
    def question(self) -> str:
        return f"why {self.item.repo}/{self.item.number}"


@kind("doctor-shown")
@dataclass(frozen=True, slots=True)
class DoctorShown(Message):
    """How ecos is set up in the repository of ``item``, and in its thread. ``lacks`` is ``None`` if unknown."""

    item: IssueId
    lacks: Lacks | None = None


@kind("dependency-kept")
@dataclass(frozen=True, slots=True)
class DependencyKept(Message):
    """``link`` stays: ``pull`` waits because of it, and the speaker may not waive that."""

    failed: ClassVar[bool] = True

    link: Link
    pull: IssueId


@kind("limit-reached")
@dataclass(frozen=True, slots=True)
class LimitReached(Message):
    """The thread had all the replies that it gets within an hour; said once an hour instead of more."""


@kind("mistake-noted")
@dataclass(frozen=True, slots=True)
class MistakeNoted(Message):
    """``words`` is the person's own text, by reference; ``suggestion`` is by ecos, and may be a permission."""

    failed: ClassVar[bool] = True

    kind: MistakeKind
    words: Span | None = None
    command: str | None = None
    suggestion: str | None = None
