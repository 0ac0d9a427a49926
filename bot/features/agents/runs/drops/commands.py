"""Parses and carries out the command ``/ecos drop``."""

from bot.basics.vocabulary import Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import CanonicalWords, format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.agents.runs.drops.asked_item import fetch_asked_item
from bot.features.agents.runs.drops.effects import fetch_drop_effects
from bot.features.agents.runs.drops.facts import DropEffects, DropRefusal
from bot.features.agents.runs.drops.plan_effects import check_rights
from bot.features.agents.runs.drops.rules import begin_drop, list_drop_read_keys, list_effect_read_keys
from bot.features.agents.runs.drops.texts import DropAnswered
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

YES_OPTION = "yes"


class Drop(Command):
    """The command ``/ecos drop``, which closes an issue as not planned, and takes its work out."""

    target: ItemMention | None = None
    is_confirmed: bool = False
    """Whether to drop the issue even if it is a plan, or other work builds on it."""


def _parse_drop_arguments(filling: ArgumentParser) -> Drop:
    filling.parse_optional_target()
    return Drop(filling.filled.target, is_confirmed=parse_confirmation(filling))


def parse_confirmation(filling: ArgumentParser) -> bool:
    """Parse ``--yes``. Any other word is a mistake, since "drop the index" must drop nothing."""
    words = filling.words[filling.at :]
    for word in words:
        if word.text.lower() != YES_OPTION:
            raise filling.build_error(MistakeKind.TOO_MANY_ARGUMENTS, word)
    filling.at = len(filling.words)
    return bool(words)


def _format_arguments(command: Drop) -> CanonicalWords:
    options = (f"--{YES_OPTION}",) if command.is_confirmed else ()
    return *format_item_argument(command.target), *options


async def _gather_effects(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Fetch the effects of a comment's first ``/ecos drop``, if a person has just written it. Raises Outage."""
    command = next((command for command, _ in asked.commands if isinstance(command, Drop)), None)
    named = await fetch_asked_item(command.target, asked, asking) if command else None
    if named is None:
        return (), ()
    state = asked.state
    effects = await fetch_drop_effects(named.item, state, named.send, named.sees)
    effects = await check_rights(effects, state, named.list_writable)
    asked.wanted.update(list_drop_read_keys(named.item, state), list_effect_read_keys(effects))
    return (effects,), ()


def _handle_drop(command: Drop, speaker: Speaker, situation: Situation) -> CommandAnswer:
    issue = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(issue, MistakeNoted):
        return CommandAnswer(issue)
    if not get_speaker_right(issue.repo, speaker, situation).is_at_least(Permission.WRITE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "drop", "write"))
    if speaker.late is not None and speaker.late.earlier is not EarlierCommandOutcome.NONE:
        # It was answered before a restore, and the issue may have been reopened since.
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, "drop"))
    effects = situation.observed.details.get(DropEffects)
    if effects is None or effects.item != issue:
        effects = DropEffects(issue, DropRefusal.NO_NEW_COMMENT)
    if effects.is_refused or ((effects.built_on_it or effects.plan) and not command.is_confirmed):
        has_failed = effects.refusal is not DropRefusal.DROPPED
        return CommandAnswer(DropAnswered(effects), failed=has_failed)
    person = Actor(speaker.provenance.by, speaker.provenance.login)
    facts = tuple(begin_drop(effects, person, situation.known, situation.now))
    return CommandAnswer(DropAnswered(effects, has_begun=True), facts)


COMMAND_SPEC = CommandSpec(
    value=Drop,
    closes_items=True,
    group=CommandGroup.WORK,
    permission=Permission.WRITE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda _: Drop(),
    read=_parse_drop_arguments,
    words=_format_arguments,
    usage="/ecos drop [<item>] [--yes]",
    examples=("/ecos drop", "/ecos drop acme/api#31 --yes"),
    places=IN_THREADS,
)
COMMAND_HANDLER = CommandHandler(
    Drop,
    _handle_drop,
    elsewhere=lambda command, *place: find_other_repository(command.target, *place),
    subject=lambda command: CommandSubject((command.target,)),
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_effects)
