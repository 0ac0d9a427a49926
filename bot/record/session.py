"""What the log and the documents of sessions have in common."""

from enum import StrEnum
from hashlib import sha256
from typing import NewType

from bot.frozen import dataclass
from bot.vocabulary import Instant

SessionId = NewType("SessionId", str)
"""Eight hexadecimal digits."""


class Strategy(StrEnum):
    EVENTUAL = "eventual-consistency"
    STRONG = "strong"


class NoteKind(StrEnum):
    """For the last three kinds, the note's text names a task."""

    NOTE = "note"
    FINDING = "finding"
    DECISION = "decision"
    TODO = "todo"
    DOING = "doing"
    DONE = "done"


TASK_KINDS = frozenset({NoteKind.TODO, NoteKind.DOING, NoteKind.DONE})


@dataclass(frozen=True, slots=True, order=True)
class Note:
    """A note with its words; it is never in the log. ``by``: an agent's name, or ``@login``."""

    at: Instant
    key: str
    by: str
    kind: NoteKind
    text: str

    @property
    def id(self) -> str:
        return sha256(f"{self.key} {self.text}".encode()).hexdigest()[:10]


@dataclass(frozen=True, slots=True, order=True)
class Erasure:
    """Erases what the Yjs ``client`` wrote in the clock range [``start``, ``end``): notes, or the ``pad``."""

    client: int
    start: int
    end: int
    pad: bool = False
