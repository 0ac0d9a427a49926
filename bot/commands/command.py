"""The commands, as values. Their position in a text does not affect equality."""

import dataclasses
from collections.abc import Iterator
from dataclasses import fields

from bot.frozen import dataclass
from bot.record.message import MistakeKind
from bot.text.mentions import Mention


@dataclass(frozen=True, slots=True)
class Command:
    """A command to the bot. The row of the catalogue for its class describes it."""


@dataclasses.dataclass(frozen=True, slots=True)
class Remark:
    """Free words at the end of a command, written at ``source[start:end]``."""

    words: str
    start: int = dataclasses.field(compare=False)
    end: int = dataclasses.field(compare=False)


@dataclass(frozen=True, slots=True)
class Help(Command):
    topic: str | None = None
    """Name of a command."""


@dataclass(frozen=True, slots=True)
class Status(Command):
    target: Mention | None = None
    """None: the item that it is written on."""


@dataclass(frozen=True, slots=True)
class Graph(Command):
    target: Mention | None = None
    """None: the item that it is written on."""


@dataclass(frozen=True, slots=True)
class Why(Command):
    subject: Mention | str | None = None
    """An item, the id of a delivery or action, or None: the item that it is written on."""


@dataclass(frozen=True, slots=True)
class Doctor(Command):
    """What is wrong with the set-up of ecos here."""


@dataclass(frozen=True, slots=True)
class Mistake:
    """A line to the bot that is not a valid command. ``source[start:end]`` are the words that are wrong."""

    kind: MistakeKind
    start: int
    end: int
    command: str | None = None
    """The command that was meant, if that is known."""
    suggestion: str | None = None
    """What was perhaps meant instead, or what is missing; as it would be typed."""


def mentions_of(command: Command | Mistake) -> Iterator[Mention]:
    """The items that are named in ``command``, in the order of its fields."""
    for one in fields(command):
        value = getattr(command, one.name)
        if isinstance(value, Mention):
            yield value
