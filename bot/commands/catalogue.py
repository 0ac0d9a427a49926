"""The catalogue of commands: one spec for each, which the parser, permissions, help, documentation and terminal use.

The specs of the core's commands are here, and those of features are in their folders. A spec only describes
its command.
"""

from collections.abc import Mapping
from typing import Any

from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import Permission
from bot.commands import command as syntax
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import CanonicalWords, format_item_argument, format_reference
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.text.mentions import ItemMention
from bot.text.relations import strip_accents


def _format_why_arguments(command: syntax.Why) -> CanonicalWords:
    subject = command.subject
    return (format_reference(subject) if isinstance(subject, ItemMention) else subject,)


COMMANDS = Registry[CommandSpec[Any]](
    CommandSpec(
        value=syntax.Help,
        group=CommandGroup.HELP,
        permission=Permission.READ,
        acting=False,
        slots=(ArgumentSlot.TOPIC,),
        build=lambda arguments: syntax.Help(arguments.topic),
        words=lambda command: (command.topic,),
        usage="/ecos help [<command>]",
        examples=("/ecos help", "/ecos help link"),
    ),
    CommandSpec(
        value=syntax.StatusCommand,
        common=True,
        group=CommandGroup.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(ArgumentSlot.TARGET,),
        build=lambda arguments: syntax.StatusCommand(arguments.target),
        words=lambda command: format_item_argument(command.target),
        usage="/ecos status [<item>]",
        examples=("/ecos status", "/ecos status acme/api#29"),
    ),
    CommandSpec(
        value=syntax.Graph,
        group=CommandGroup.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(ArgumentSlot.TARGET,),
        build=lambda arguments: syntax.Graph(arguments.target),
        words=lambda command: format_item_argument(command.target),
        usage="/ecos graph [<item>]",
        examples=("/ecos graph", "/ecos graph acme/api#29"),
    ),
    CommandSpec(
        value=syntax.Why,
        common=True,
        group=CommandGroup.VIEWS,
        permission=Permission.READ,
        acting=False,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.TRACE),
        build=lambda arguments: syntax.Why(arguments.target or arguments.trace),
        words=_format_why_arguments,
        usage="/ecos why [<item>]",
        examples=("/ecos why", "/ecos why acme/web#20"),
    ),
    CommandSpec(
        value=syntax.Doctor,
        group=CommandGroup.SETUP,
        permission=Permission.MAINTAIN,
        acting=False,
        build=lambda _: syntax.Doctor(),
        usage="/ecos doctor",
        examples=("/ecos doctor",),
    ),
)
"""The registry of all command specs: those of the core, and those that features add."""


@cache_until_registries_change
def list_command_specs() -> tuple[CommandSpec[Any], ...]:
    """Return the specs of all commands, including those of features, sorted by group."""
    sequence = [*CommandGroup]
    return tuple(sorted(COMMANDS.rows, key=lambda spec: sequence.index(spec.group)))


@cache_until_registries_change
def map_spellings_to_names() -> Mapping[str, str]:
    """Return a mapping from each command's name, aliases and French names, with and without accents, to its name."""
    return {
        spelling: spec.name
        for spec in list_command_specs()
        for spelling in (spec.name, *spec.aliases, *spec.french_names, *map(strip_accents, spec.french_names))
    }


@cache_until_registries_change
def _index_specs_by_name() -> dict[str, CommandSpec[Any]]:
    return {spec.name: spec for spec in list_command_specs()}


@cache_until_registries_change
def _index_specs_by_class() -> dict[type[syntax.Command], CommandSpec[Any]]:
    return {spec.value: spec for spec in list_command_specs()}


def find_command_spec(name: str) -> CommandSpec[Any] | None:
    """Return the spec of the command called ``name``, ignoring case, or None if there is no such command."""
    return _index_specs_by_name().get(name.lower()) if name.isascii() else None


def get_command_spec(command: syntax.Command) -> CommandSpec[Any]:
    """Return the spec that describes the class of ``command``."""
    return _index_specs_by_class()[type(command)]


def format_canonical_command(command: syntax.Command) -> str:
    """Return the canonical form of ``command``, without ``/ecos``. Parsing that form returns the same command."""
    spec = get_command_spec(command)
    return " ".join(word for word in (spec.name, *spec.words(command)) if word)
