"""Defines the syntax of ``/ecos run`` and ``/ecos close``, and finds the items that a person gives them for."""

from bot.basics.vocabulary import IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument, format_together_option
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.pulls.merging.command_lookups import is_new_comment_by_person
from bot.orchestrator.inputs.command_answer import predict_command_item
from bot.orchestrator.inputs.decision_needs import GatherRequest, GatherSources
from bot.record.inbound import CommentWritten
from bot.text.mentions import ItemMention


class RunCommand(Command):
    """The command ``/ecos run``, which gives an issue, or the issues of a plan, to the runners."""

    target: ItemMention | None = None
    together: bool | None = None
    """Whether the issues of a plan run together, or None for the default."""


class CloseCommand(Command):
    """The command ``/ecos close``, which closes a merged plan, or an issue that needs no change."""

    target: ItemMention | None = None


async def list_targets_of_person(
    command_type: type[RunCommand | CloseCommand], asked: GatherRequest, asking: GatherSources
) -> list[IssueId]:
    """List the items that a comment's commands of this type are for, if a person has just written that comment."""
    written = asked.inbound
    mentions = [command.target for command, _ in asked.commands if isinstance(command, command_type)]
    if not mentions or not isinstance(written, CommentWritten) or written.source.repository is None:
        return []
    if not await is_new_comment_by_person(written, asked, asking):
        return []
    where = written.source.repository
    items = {predict_command_item(mention, written.item.id, where, asked.state) for mention in mentions}
    return sorted(filter(None, items))


COMMAND_SPECS = (
    CommandSpec(
        value=RunCommand,
        group=CommandGroup.WORK,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.TOGETHER),
        build=lambda filled: RunCommand(filled.target, filled.together),
        words=lambda command: (*format_item_argument(command.target), format_together_option(command.together)),
        usage="/ecos run [<item>] [--together|--no-together]",
        examples=("/ecos run", "/ecos run acme/api#29 --together"),
        places=IN_THREADS,
    ),
    CommandSpec(
        value=CloseCommand,
        closes_items=True,
        group=CommandGroup.WORK,
        permission=Permission.WRITE,
        acting=True,
        slots=(ArgumentSlot.TARGET,),
        build=lambda filled: CloseCommand(filled.target),
        words=lambda command: format_item_argument(command.target),
        usage="/ecos close [<item>]",
        examples=("/ecos close", "/ecos close acme/api#31"),
        places=IN_THREADS,
    ),
)
