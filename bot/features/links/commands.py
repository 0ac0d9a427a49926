"""How ``/ecos link``, ``/ecos unlink`` and ``/ecos confirm`` are written."""

from typing import TypeVar

from bot.commands.arguments import Arguments, ArgumentSlot
from bot.commands.canonical import (
    CanonicalWords,
    format_reference,
    format_relation_argument,
    format_source_argument,
)
from bot.commands.command import Command
from bot.commands.row import CommandGroup, CommandSpec
from bot.frozen import dataclass
from bot.text.mentions import Mention
from bot.vocabulary import Permission, Relation


@dataclass(frozen=True, slots=True)
class Link(Command):
    """``source`` (None: the thread's item) has ``relation`` to ``target``; the other way round if ``inverse``."""

    target: Mention
    relation: Relation = Relation.RELATES
    inverse: bool = False
    source: Mention | None = None


@dataclass(frozen=True, slots=True)
class Unlink(Command):
    """Remove what :class:`Link` with the same words states; ``relation`` None: all relations."""

    target: Mention
    relation: Relation | None = None
    inverse: bool = False
    source: Mention | None = None


@dataclass(frozen=True, slots=True)
class Confirm(Command):
    """Confirm a mention by others; ``relation`` None: all relations, and ``inverse`` is ignored."""

    target: Mention
    relation: Relation | None = None
    inverse: bool = False
    source: Mention | None = None


Among = TypeVar("Among", Unlink, Confirm)


def _link(filled: Arguments) -> Link:
    relation = filled.relation
    return Link(
        _target(filled),
        relation.relation if relation else Relation.RELATES,
        bool(relation and relation.inverse),
        filled.source,
    )


def _among(value: type[Among], filled: Arguments) -> Among:
    """A command about existing links: all relations, unless one is named."""
    relation = filled.relation
    return value(
        _target(filled),
        relation.relation if relation else None,
        bool(relation and relation.inverse),
        filled.source,
    )


def _words(command: Link | Unlink | Confirm) -> CanonicalWords:
    relation = format_relation_argument(command.relation, command.inverse)
    return (format_reference(command.target), *relation, *format_source_argument(command.source))


def _target(filled: Arguments) -> Mention:
    assert filled.target is not None, "TARGET is among the needs"
    return filled.target


ROWS = (
    CommandSpec(
        value=Link,
        common=True,
        group=CommandGroup.LINKS,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.RELATION, ArgumentSlot.SOURCE),
        needs=(ArgumentSlot.TARGET,),
        build=_link,
        words=_words,
        usage="/ecos link <item> [as <relation>] [from <item>]",
        examples=(
            "/ecos link FLUENCE#20 as depends-on",
            "/ecos link https://github.com/octo/docs/issues/3 as part-of",
            "/ecos link #12 as needed-by from octo/docs#3",
        ),
        nameless=True,
        natural=(
            "/ecos blocked by #12",
            "/ecos part of WAZAA#29",
            "/ecos link #12 depends-on FLUENCE#20",
        ),
    ),
    CommandSpec(
        value=Unlink,
        common=True,
        group=CommandGroup.LINKS,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.RELATION, ArgumentSlot.SOURCE),
        needs=(ArgumentSlot.TARGET,),
        build=lambda filled: _among(Unlink, filled),
        words=_words,
        usage="/ecos unlink <item> [as <relation>] [from <item>]",
        has_more=True,
        examples=(
            "/ecos unlink FLUENCE#20",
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
        needs=(ArgumentSlot.TARGET,),
        build=lambda filled: _among(Confirm, filled),
        words=_words,
        usage="/ecos confirm <item> [as <relation>] [from <item>]",
        examples=("/ecos confirm #31", "/ecos confirm FLUENCE#20 as depends-on from WAZAA#29"),
    ),
)
