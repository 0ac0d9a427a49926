"""The syntax of ``/ecos link``, ``/ecos unlink`` and ``/ecos confirm``."""

from bot.basics.vocabulary import Permission, Relation
from bot.commands.arguments import ArgumentSlot, ParsedArguments
from bot.commands.canonical import (
    CanonicalWords,
    format_item_argument,
    format_relation_argument,
    format_source_argument,
)
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.text.mentions import ItemMention


class Link(Command):
    """The command ``/ecos link``, which states that ``source`` has ``relation`` to ``target``."""

    target: ItemMention
    relation: Relation = Relation.RELATES
    inverse: bool = False
    """Whether the relation goes the other way, from ``target`` to ``source``."""
    source: ItemMention | None = None
    """``None`` means the item in whose thread the command is."""


class Unlink(Command):
    """The command ``/ecos unlink``, which removes what :class:`Link` with the same arguments states."""

    target: ItemMention
    relation: Relation | None = None
    """``None`` means all relations."""
    inverse: bool = False
    source: ItemMention | None = None


class Confirm(Command):
    """The command ``/ecos confirm``, which turns a suggestion or somebody else's mention into a confirmed link."""

    target: ItemMention | None = None
    """``None`` means all suggestions that were listed for the plan ``source``."""
    relation: Relation | None = None
    """``None`` means all relations, and then ``inverse`` is ignored."""
    inverse: bool = False
    source: ItemMention | None = None


def _build_link_command(arguments: ParsedArguments) -> Link:
    relation = arguments.relation
    return Link(
        _require_target(arguments),
        relation.relation if relation else Relation.RELATES,
        bool(relation and relation.inverse),
        arguments.source,
    )


def _build_unlink_command(arguments: ParsedArguments) -> Unlink:
    relation = arguments.relation
    return Unlink(
        _require_target(arguments),
        relation.relation if relation else None,
        bool(relation and relation.inverse),
        arguments.source,
    )


def _build_confirm_command(arguments: ParsedArguments) -> Confirm:
    relation = arguments.relation
    return Confirm(
        arguments.target, relation.relation if relation else None, bool(relation and relation.inverse), arguments.source
    )


def _format_arguments(command: Link | Unlink | Confirm) -> CanonicalWords:
    relation = format_relation_argument(command.relation, command.inverse)
    return (*format_item_argument(command.target), *relation, *format_source_argument(command.source))


def _require_target(arguments: ParsedArguments) -> ItemMention:
    assert arguments.target is not None, "TARGET is among the needs"
    return arguments.target


COMMAND_SPECS = (
    CommandSpec(
        value=Link,
        common=True,
        group=CommandGroup.LINKS,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.RELATION, ArgumentSlot.SOURCE),
        needs=(ArgumentSlot.TARGET,),
        takes_lists=True,
        build=_build_link_command,
        words=_format_arguments,
        usage="/ecos link <item> [as <relation>] [from <item>]",
        examples=(
            "/ecos link acme/web#20 as depends-on",
            "/ecos link https://github.com/octo/docs/issues/3 as part-of",
            "/ecos link #12 as needed-by from octo/docs#3",
        ),
        nameless=True,
        natural=(
            "/ecos blocked by #12",
            "/ecos blocked by #12, #13 and acme/web#20",
            "/ecos part of acme/api#29",
            "/ecos link #12 depends-on acme/web#20",
        ),
    ),
    CommandSpec(
        value=Unlink,
        common=True,
        group=CommandGroup.LINKS,
        permission=Permission.TRIAGE,
        acting=True,
        opens_gate=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.RELATION, ArgumentSlot.SOURCE),
        needs=(ArgumentSlot.TARGET,),
        takes_lists=True,
        build=_build_unlink_command,
        words=_format_arguments,
        usage="/ecos unlink <item> [as <relation>] [from <item>]",
        has_more=True,
        examples=(
            "/ecos unlink acme/web#20",
            "/ecos unlink #12 as depends-on",
            "/ecos unlink #12 as needed-by from octo/docs#3",
        ),
        natural=("/ecos unlink #12 depends-on #3",),
    ),
    CommandSpec(
        value=Confirm,
        group=CommandGroup.LINKS,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.RELATION, ArgumentSlot.SOURCE),
        takes_lists=True,
        build=_build_confirm_command,
        words=_format_arguments,
        usage="/ecos confirm [<item>] [as <relation>] [from <item>]",
        examples=("/ecos confirm #31", "/ecos confirm acme/web#20 as depends-on from acme/api#29"),
        aliases=("confirm all",),
        natural=("/ecos confirm all", "/ecos confirm #31, #32 and acme/web#20"),
    ),
)
