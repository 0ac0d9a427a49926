"""Parses and carries out the command ``/ecos revert``."""

from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import CanonicalWords, format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.agents.reverts.facts import RevertList, RevertRefusal
from bot.features.agents.reverts.listing import check_rights, fetch_revert_list
from bot.features.agents.reverts.rules import begin_revert
from bot.features.agents.reverts.texts import RevertAnswered
from bot.features.agents.runs.drops.asked_item import fetch_asked_item
from bot.features.agents.runs.drops.commands import YES_OPTION, parse_confirmation
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import EarlierCommandOutcome, LateCommandSkipReason
from bot.record.snapshots import Actor
from bot.text.mentions import ItemMention


class Revert(Command):
    """The command ``/ecos revert``, which lists what it would revert, and with ``--yes`` does that."""

    target: ItemMention | None = None
    is_confirmed: bool = False


def _parse_arguments(filling: ArgumentParser) -> Revert:
    filling.parse_optional_target()
    return Revert(filling.filled.target, is_confirmed=parse_confirmation(filling))


def _format_arguments(command: Revert) -> CanonicalWords:
    options = (f"--{YES_OPTION}",) if command.is_confirmed else ()
    return *format_item_argument(command.target), *options


async def _gather_list(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Fetch the list of a comment's first ``/ecos revert``, if a person has just written it. Raises Outage."""
    command = next((command for command, _ in asked.commands if isinstance(command, Revert)), None)
    named = await fetch_asked_item(command.target, asked, asking) if command else None
    if named is None:
        return (), ()
    if named.item.repo not in asked.state.repositories or not await named.list_writable([named.item.repo]):
        return (), ()  # The list takes many requests, which a stranger must not cause.
    listed = await fetch_revert_list(named.item, asked.state, named.send, named.sees)
    return (await check_rights(listed, named.list_writable),), ()


def _handle_revert(command: Revert, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.WRITE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "revert", "write"))
    if speaker.late is not None and speaker.late.earlier is not EarlierCommandOutcome.NONE:
        # It was answered before a restore, so its plan exists.
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, "revert"))
    listed = situation.observed.details.get(RevertList)
    if listed is None or listed.item != item:
        listed = RevertList(item, RevertRefusal.NO_NEW_COMMENT)
    if listed.refusal or not command.is_confirmed:
        return CommandAnswer(RevertAnswered(listed), failed=True)
    decision = begin_revert(listed, Actor(speaker.provenance.by, speaker.provenance.login), situation)
    if not decision.facts:
        return CommandAnswer(RevertAnswered(RevertList(item, RevertRefusal.UNDERWAY)), failed=True)
    return CommandAnswer(RevertAnswered(listed, has_begun=True), decision.facts, actions=decision.actions)


COMMAND_SPEC = CommandSpec(
    value=Revert,
    group=CommandGroup.WORK,
    permission=Permission.WRITE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda _: Revert(),
    read=_parse_arguments,
    words=_format_arguments,
    usage="/ecos revert [<item>] [--yes]",
    examples=("/ecos revert", "/ecos revert acme/api#12 --yes"),
    places=IN_THREADS,
)
COMMAND_HANDLER = CommandHandler(
    Revert,
    _handle_revert,
    elsewhere=lambda command, *place: find_other_repository(command.target, *place),
    in_sequence=True,
    subject=lambda command: CommandSubject((command.target,)),
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_list)
