"""Parses and carries out the command ``/ecos orders``."""

from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.agents.recurring_changes.facts import RecurringChangeEnded
from bot.features.agents.recurring_changes.texts import RecurringChangeEndAnswered, RecurringChangesShown
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.state.feature_tables.recurring_changes import RECURRING_CHANGES
from bot.text.mentions import ItemMention

END_OPTION = "end"


class Orders(Command):
    """The command ``/ecos orders``, which lists the recurring changes, or ends one."""

    ends: bool = False
    target: ItemMention | None = None
    """The plan of the recurring change to end, or its last occurrence. None stands for the thread's item."""


def _parse_arguments(filling: ArgumentParser) -> Orders:
    words = filling.words
    ends = filling.at < len(words) and words[filling.at].text.lower() == END_OPTION
    if ends:
        filling.at += 1
        filling.parse_optional_target()
    if filling.at < len(words):
        raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, words[filling.at])
    return Orders(ends, filling.filled.target)


def _handle_recurring_changes(command: Orders, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if not command.ends:
        return CommandAnswer(RecurringChangesShown())
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.WRITE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "orders", "write"))
    recurring_changes = RECURRING_CHANGES.of(situation.known)
    plans = sorted(
        plan for plan, recurring_change in recurring_changes.items() if item in (plan, recurring_change.last_round)
    )
    if any(speaker.is_late_and_written_before(recurring_changes[plan].given_at) for plan in plans):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, "orders"))
    facts = tuple(RecurringChangeEnded(plan, speaker.provenance) for plan in plans)
    return CommandAnswer(RecurringChangeEndAnswered(item, was_there=bool(plans)), facts)


COMMAND_SPEC = CommandSpec(
    value=Orders,
    group=CommandGroup.WORK,
    permission=Permission.WRITE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda _: Orders(),
    read=_parse_arguments,
    words=lambda command: (f"--{END_OPTION}" if command.ends else None, *format_item_argument(command.target)),
    usage="/ecos orders [--end [<item>]]",
    examples=("/ecos orders", "/ecos orders --end acme/api#31"),
    has_more=True,
    only_asks=lambda command: not command.ends,
)
COMMAND_HANDLER = CommandHandler(
    Orders,
    _handle_recurring_changes,
    elsewhere=lambda command, *place: find_other_repository(command.target, *place),
    subject=lambda command: CommandSubject((command.target,), is_lasting=True) if command.ends else CommandSubject(),
)
