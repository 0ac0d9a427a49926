"""Defines the core's commands as values. A command's position in a text does not affect equality."""

import dataclasses
from collections.abc import Iterator

from bot.basics.record import Record, get_field_values
from bot.record.message import MistakeKind
from bot.text.mentions import ItemMention


class Command(Record):
    """The base class of all commands to the bot. Each subclass is described by a spec in the catalogue."""


@dataclasses.dataclass(frozen=True, slots=True)
class CommandText:
    """A piece of a command's text, which is written at ``source[start:end]``.

    It holds the free text at the end of a command, the value of an option, or the whole line that is being
    parsed.
    """

    words: str
    start: int = dataclasses.field(compare=False)
    end: int = dataclasses.field(compare=False)


class Help(Command):
    topic: str | None = None
    """The name of the command to explain, or None for the list of commands."""


class StatusCommand(Command):
    target: ItemMention | None = None
    """The item to show, or None for the item on which the command is written."""


class Graph(Command):
    target: ItemMention | None = None
    """The item to show, or None for the item on which the command is written."""


class Why(Command):
    subject: ItemMention | str | None = None
    """An item, the id of a delivery or action, or None for the item on which the command is written."""


class Doctor(Command):
    """The command that asks what is wrong with the set-up of ecos here."""


class CommandMistake(Record):
    """A line to the bot that is not a valid command. ``source[start:end]`` are the words that are wrong."""

    kind: MistakeKind
    start: int
    end: int
    command: str | None = None
    """The command that was meant, if that is known. It may be one that only the terminal has."""
    suggestion: str | None = None
    """What was perhaps meant instead, or what is missing, in the form in which it would be typed."""


def list_command_mentions(command: Command | CommandMistake) -> Iterator[ItemMention]:
    """Yield the mentions of items in ``command``, in the order of its fields."""
    return (argument for argument in _list_arguments(command) if isinstance(argument, ItemMention))


def has_free_text(command: Command | CommandMistake) -> bool:
    """Return whether ``command`` passes on words as they were typed, such as a reason or feedback."""
    return any(isinstance(argument, CommandText) for argument in _list_arguments(command))


def _list_arguments(command: Command | CommandMistake) -> Iterator[object]:
    for value in get_field_values(command).values():
        yield from value if isinstance(value, tuple) else (value,)
