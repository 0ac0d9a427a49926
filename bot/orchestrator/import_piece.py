"""What an import proposes, and how: shared by all that it reads."""

from collections.abc import Callable
from typing import Protocol

from bot.frozen import dataclass
from bot.github.port import Call, Outcome
from bot.github.reader import ItemRead
from bot.record.inbound import (
    Actor,
    CommentDeleted,
    CommentWritten,
    ImportEnded,
    ItemDeleted,
    ItemSnapshot,
    ItemTransferred,
    ItemWritten,
    RelationChanged,
    Source,
    SweepDue,
    TextDue,
)
from bot.record.text import Place, Text, salted
from bot.state.model import Repository
from bot.vocabulary import DeliveryId, IssueId, TextId

IMPORTED = "import:"
"""Begins the cause of each piece."""

Listed = (
    ItemWritten
    | CommentWritten
    | TextDue
    | RelationChanged
    | SweepDue
    | ImportEnded
    | ItemDeleted
    | ItemTransferred
    | CommentDeleted
)


@dataclass(frozen=True, slots=True)
class Piece:
    """What the import found, to be received under ``cause`` with its texts."""

    cause: str
    inbound: Listed
    texts: tuple[Text, ...] = ()


class Way(Protocol):
    """How an import sends and proposes. Each method waits while much else is to be decided."""

    async def send(self, call: Call) -> Outcome: ...

    async def say(self, *pieces: Piece) -> None:
        """Return when all ``pieces`` are decided."""

    async def let_others_go(self) -> None: ...

    def believes(self, what: str) -> bool:
        """Whether to go on without a list that GitHub does not show. Else it is asked again soon."""


@dataclass(slots=True)
class Texts:
    """The new texts of one piece, which are at ``place``."""

    salt: Callable[[], bytes]
    place: Place
    all: tuple[Text, ...] = ()

    def lay_aside(self, content: str) -> TextId:
        text = salted(content, self.salt(), self.place)
        self.all += (text,)
        return text.id

    def item(self, found: ItemRead) -> ItemSnapshot:
        """``found``, which is at ``place``."""
        return ItemSnapshot(
            IssueId(self.place.repo, found.number),
            found.kind,
            found.state,
            self.lay_aside(found.title),
            self.lay_aside(found.body) if found.body else None,
            found.author,
            found.created_at,
            found.updated_at,
        )


def source_at(repository: Repository, sender: Actor) -> Source:
    """The envelope of what was found in ``repository``, where no webhook names one."""
    return Source(DeliveryId("import"), repository.installation, repository.snapshot, sender)
