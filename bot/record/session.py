"""Defines the types that the log and the shared documents of sessions both use."""

from enum import StrEnum
from hashlib import sha256
from typing import NewType

from bot.basics.record import Record
from bot.basics.vocabulary import Instant

SessionId = NewType("SessionId", str)
"""The id of a session: eight hexadecimal digits."""


class NoteConsistencyStrategy(StrEnum):
    """How the notes of a session are kept consistent between replicas."""

    EVENTUAL = "eventual-consistency"
    STRONG = "strong"


class NoteKind(StrEnum):
    """The kind of a note in a session. For ``TODO``, ``DOING`` and ``DONE``, the note's text names a task."""

    NOTE = "note"
    FINDING = "finding"
    DECISION = "decision"
    TODO = "todo"
    DOING = "doing"
    DONE = "done"


TASK_KINDS = frozenset({NoteKind.TODO, NoteKind.DOING, NoteKind.DONE})


class Note(Record, order=True):
    """A note in a session, including its text. This value is never written to the log."""

    at: Instant
    key: str
    by: str
    """The author: an agent's name, or ``@login``."""
    kind: NoteKind
    text: str

    @property
    def id(self) -> str:
        return sha256(f"{self.key} {self.text}".encode()).hexdigest()[:10]


class YjsRangeErasure(Record, order=True):
    """A command to erase what the Yjs ``client`` wrote in the clock range [``start``, ``end``)."""

    client: int
    start: int
    end: int
    pad: bool = False
    """Whether the range is in the session's pad instead of its notes."""
