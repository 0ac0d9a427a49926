"""The commands ``/ecos silence``, ``unsilence``, ``silenced`` and ``digest``."""

from collections.abc import Iterable

from bot.basics.vocabulary import FOREVER, Duration, Instant, IssueId, Permission, RepoId
from bot.commands.arguments import (
    ArgumentParser,
    ArgumentSlot,
    CommandSyntaxError,
    ParsedArguments,
    suggest_similar_word,
)
from bot.commands.canonical import format_duration_argument, format_item_argument
from bot.commands.catalogue import get_command_spec
from bot.commands.command import Command, CommandMistake
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.oversight.awareness.digest import compute_next_digest_time
from bot.features.oversight.awareness.facts import DigestScheduled, RuleSilenced
from bot.features.oversight.awareness.signal import SILENCED_RULES, AwarenessRuleId
from bot.features.oversight.awareness.texts import DigestConfirmed, SilenceConfirmed, SilencesShown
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
from bot.record.inbound import RepositorySnapshot
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.model import State
from bot.text.escape import MAX_QUOTE_CHARS
from bot.text.mentions import ItemMention


class Silence(Command):
    """The command ``/ecos silence``, which hides the signals of one rule for an item."""

    rule: AwarenessRuleId
    target: ItemMention | None = None
    """The item to silence, or ``None`` for the thread's item."""
    duration: Duration | None = None
    """How long the silence lasts, or ``None`` for good."""


class Unsilence(Command):
    """The command ``/ecos unsilence``, which ends the silence of one rule for an item."""

    rule: AwarenessRuleId
    target: ItemMention | None = None


class Silenced(Command):
    """The command ``/ecos silenced``, which lists the rules and items that are silenced."""


class Digest(Command):
    """The command ``/ecos digest``, which starts or stops the weekly digest in an item's thread."""

    target: ItemMention | None = None
    stop: bool = False


def _parse_arguments_with_rule(filling: ArgumentParser) -> ParsedArguments:
    """Parse a command's arguments, and raise a Refusal unless one of them names an awareness rule."""
    arguments = filling.parse_arguments()
    rules = [rule.value for rule in AwarenessRuleId]
    if arguments.what in rules:
        return arguments
    if arguments.what and (suggestion := suggest_similar_word(arguments.what, rules)):
        word = next(candidate for candidate in filling.words if candidate.text.lower() == arguments.what)
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, suggestion)
    start = filling.line.start
    end = filling.line.end
    end = min(end, start + MAX_QUOTE_CHARS)
    raise CommandSyntaxError(CommandMistake(MistakeKind.MISSING_ARGUMENT, start, end, filling.command, "|".join(rules)))


def _build_silence(arguments: ParsedArguments) -> Silence:
    return Silence(AwarenessRuleId(str(arguments.what)), arguments.target, arguments.duration)


def _build_unsilence(arguments: ParsedArguments) -> Unsilence:
    return Unsilence(AwarenessRuleId(str(arguments.what)), arguments.target)


COMMAND_SPECS = (
    CommandSpec(
        value=Silence,
        group=CommandGroup.WRITING,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.TARGET, ArgumentSlot.DURATION),
        build=_build_silence,
        read=lambda filling: _build_silence(_parse_arguments_with_rule(filling)),
        words=lambda command: (
            command.rule.value,
            *format_item_argument(command.target),
            *format_duration_argument(command.duration),
        ),
        usage="/ecos silence <rule> [<item>] [for <hours>h|<days>d]",
        examples=("/ecos silence stale #31", "/ecos silence scope #29 for 30d"),
    ),
    CommandSpec(
        value=Unsilence,
        group=CommandGroup.WRITING,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.TARGET),
        build=_build_unsilence,
        read=lambda filling: _build_unsilence(_parse_arguments_with_rule(filling)),
        words=lambda command: (command.rule.value, *format_item_argument(command.target)),
        usage="/ecos unsilence <rule> [<item>]",
        examples=("/ecos unsilence stale #31",),
    ),
    CommandSpec(
        value=Silenced,
        group=CommandGroup.WRITING,
        permission=Permission.READ,
        acting=False,
        build=lambda _: Silenced(),
        usage="/ecos silenced",
        examples=("/ecos silenced",),
    ),
    CommandSpec(
        value=Digest,
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.STOP),
        build=lambda arguments: Digest(arguments.target, bool(arguments.stop)),
        words=lambda command: (*format_item_argument(command.target), "--stop" if command.stop else None),
        usage="/ecos digest [<item>] [--stop]",
        examples=("/ecos digest #29", "/ecos digest #29 --stop"),
    ),
)
TargetedCommand = Silence | Unsilence | Digest
"""The commands of this feature that change something for a target item."""


def _resolve_target(command: TargetedCommand, speaker: Speaker, situation: Situation) -> IssueId | MistakeNoted:
    """Return the item that ``command`` is about, if the speaker has the command's right in that item's repository.

    Otherwise, return the mistake to reply with.
    """
    target = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    spec = get_command_spec(command)
    if isinstance(target, MistakeNoted):
        return target
    if get_speaker_right(target.repo, speaker, situation).is_at_least(spec.permission):
        return target
    needed_permission = spec.permission.name.lower()
    return MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, spec.name, needed_permission)


def _handle_silence(command: Silence, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(target := _resolve_target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(target)
    until = FOREVER if command.duration is None else Instant(speaker.at + command.duration)
    fact = RuleSilenced(target, command.rule, until, speaker.provenance)
    return CommandAnswer(SilenceConfirmed(target, command.rule, until), (fact,))


def _handle_unsilence(command: Unsilence, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(target := _resolve_target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(target)
    silences = SILENCED_RULES.of(situation.known).get(target, ())
    was_silenced = any(silence.rule is command.rule and silence.until > situation.now for silence in silences)
    facts = (RuleSilenced(target, command.rule, None, speaker.provenance),) if was_silenced else ()
    return CommandAnswer(SilenceConfirmed(target, command.rule, None, was_silenced), facts)


def _handle_digest(command: Digest, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(target := _resolve_target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(target)
    due = None if command.stop else compute_next_digest_time(situation.now)
    scheduled = DigestScheduled(target, due, is_for_changed_plans=not command.stop)
    return CommandAnswer(DigestConfirmed(target, due), (scheduled,))


def _find_other_repository(
    command: TargetedCommand, repository: RepositorySnapshot | None, state: State
) -> Iterable[RepoId]:
    """Return the repository of the command's target if that is not the ``repository`` where the command was given."""
    return find_other_repository(command.target, repository, state)


def _describe_subject(command: Silence | Unsilence | Digest) -> CommandSubject:
    """Describe what ``command`` is about: its item, its matter, and whether it undoes an earlier command."""
    items = (command.target,)
    match command:
        case Silence():
            return CommandSubject(items, matter=f"silence {command.rule.value}", lasts=command.duration)
        case Unsilence():
            return CommandSubject(items, matter=f"silence {command.rule.value}", undoes=True)
        case Digest():
            return CommandSubject(items, matter="digest", undoes=command.stop)


COMMAND_HANDLERS = (
    CommandHandler(
        Silence, _handle_silence, elsewhere=_find_other_repository, in_sequence=True, subject=_describe_subject
    ),
    CommandHandler(
        Unsilence, _handle_unsilence, elsewhere=_find_other_repository, in_sequence=True, subject=_describe_subject
    ),
    CommandHandler(Silenced, lambda command, speaker, situation: CommandAnswer(SilencesShown())),
    CommandHandler(Digest, _handle_digest, elsewhere=_find_other_repository, subject=_describe_subject),
)
