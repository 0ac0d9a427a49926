"""The catalogue: one row for each command, which the parser, permissions, help, documentation and terminal use.

The core's rows are here, those of features in their folders. A row only describes its command.
"""

from collections.abc import Mapping
from typing import Any

from bot.commands import command as syntax
from bot.commands.arguments import Slot
from bot.commands.canonical import Words, item, reference
from bot.commands.row import CommandSpec, Group
from bot.registry import Registry, cache_until_registries_change
from bot.text.mentions import Mention
from bot.vocabulary import Permission


def _why_words(command: syntax.Why) -> Words:
    subject = command.subject
    return (reference(subject) if isinstance(subject, Mention) else subject,)


ROWS = Registry[CommandSpec[Any]](
    CommandSpec(
        value=syntax.Help,
        group=Group.HELP,
        permission=Permission.READ,
        acting=False,
        slots=(Slot.TOPIC,),
        build=lambda filled: syntax.Help(filled.topic),
        words=lambda command: (command.topic,),
        usage="/ecos help [<command>]",
        examples=("/ecos help", "/ecos help link"),
    ),
    CommandSpec(
        value=syntax.Status,
        common=True,
        group=Group.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(Slot.TARGET,),
        build=lambda filled: syntax.Status(filled.target),
        words=lambda command: item(command.target),
        usage="/ecos status [<item>]",
        examples=("/ecos status", "/ecos status WAZAA#29"),
    ),
    CommandSpec(
        value=syntax.Graph,
        group=Group.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(Slot.TARGET,),
        build=lambda filled: syntax.Graph(filled.target),
        words=lambda command: item(command.target),
        usage="/ecos graph [<item>]",
        examples=("/ecos graph", "/ecos graph WAZAA#29"),
    ),
    CommandSpec(
        value=syntax.Why,
        common=True,
        group=Group.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(Slot.TARGET, Slot.TRACE),
        build=lambda filled: syntax.Why(filled.target or filled.trace),
        words=_why_words,
        usage="/ecos why [<item>]",
        examples=("/ecos why", "/ecos why FLUENCE#20"),
    ),
    CommandSpec(
        value=syntax.Doctor,
        group=Group.SETUP,
        permission=Permission.MAINTAIN,
        acting=False,
        build=lambda _: syntax.Doctor(),
        usage="/ecos doctor",
        examples=("/ecos doctor",),
    ),
)


@cache_until_registries_change
def catalogue() -> tuple[CommandSpec[Any], ...]:
    """The rows of all commands, including those of features, by group."""
    order = [*Group]
    return tuple(sorted(ROWS.rows, key=lambda row: order.index(row.group)))


@cache_until_registries_change
def names() -> tuple[str, ...]:
    return tuple(row.name for row in catalogue())


@cache_until_registries_change
def spellings() -> Mapping[str, str]:
    """The name of each command, by that name and by its aliases."""
    return {one: row.name for row in catalogue() for one in (row.name, *row.aliases)}


@cache_until_registries_change
def _by_name() -> dict[str, CommandSpec[Any]]:
    return {row.name: row for row in catalogue()}


@cache_until_registries_change
def _by_value() -> dict[type[syntax.Command], CommandSpec[Any]]:
    return {row.value: row for row in catalogue()}


def row_named(name: str) -> CommandSpec[Any] | None:
    """The row of the command with this name, in any case."""
    return _by_name().get(name.lower()) if name.isascii() else None


def row_of(command: syntax.Command) -> CommandSpec[Any]:
    """The row of a command's value."""
    return _by_value()[type(command)]


def canonical(command: syntax.Command) -> str:
    """The canonical form of a command, without ``/ecos``: parsing it returns the same command."""
    row = row_of(command)
    return " ".join(word for word in (row.name, *row.words(command)) if word)
