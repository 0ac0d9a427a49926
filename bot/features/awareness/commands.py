"""The commands ``/ecos silence``, ``unsilence``, ``silenced`` and ``digest``."""

from collections.abc import Iterable

from bot.commands.arguments import (
    ArgumentParser,
    Arguments,
    ArgumentSlot,
    CommandSyntaxError,
    suggest_similar_word,
)
from bot.commands.canonical import format_duration_argument, format_item_argument
from bot.commands.catalogue import get_command_spec
from bot.commands.command import Command, Mistake
from bot.commands.row import CommandGroup, CommandSpec
from bot.features.awareness.digest import next_digest
from bot.features.awareness.facts import DigestPlanned, RuleSilenced
from bot.features.awareness.signal import QUIET, Concern
from bot.features.awareness.texts import DigestConfirmed, SilenceConfirmed, SilencesShown
from bot.frozen import dataclass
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
from bot.text.escape import QUOTE_LIMIT
from bot.text.mentions import Mention
from bot.vocabulary import FOREVER, Duration, Instant, IssueId, Permission, RepoId


@dataclass(frozen=True, slots=True)
class Silence(Command):
    """``target`` None: the thread's item. ``duration`` None: for good."""

    rule: Concern
    target: Mention | None = None
    duration: Duration | None = None


@dataclass(frozen=True, slots=True)
class Unsilence(Command):
    rule: Concern
    target: Mention | None = None


@dataclass(frozen=True, slots=True)
class Silenced(Command):
    """List what is silenced."""


@dataclass(frozen=True, slots=True)
class Digest(Command):
    target: Mention | None = None
    stop: bool = False


def _with_rule(filling: ArgumentParser) -> Arguments:
    """Parse the arguments, of which one must be a rule."""
    filled = filling.parse_arguments()
    rules = [rule.value for rule in Concern]
    if filled.what in rules:
        return filled
    if filled.what and (near := suggest_similar_word(filled.what, rules)):
        word = next(one for one in filling.words if one.text.lower() == filled.what)
        raise filling.build_error(MistakeKind.UNKNOWN_OPTION, word, near)
    start = filling.line.start
    end = filling.line.end
    end = min(end, start + QUOTE_LIMIT)
    raise CommandSyntaxError(
        Mistake(MistakeKind.MISSING_ARGUMENT, start, end, filling.command, "|".join(rules))
    )


def _silence_of(filled: Arguments) -> Silence:
    return Silence(Concern(str(filled.what)), filled.target, filled.duration)


def _unsilence_of(filled: Arguments) -> Unsilence:
    return Unsilence(Concern(str(filled.what)), filled.target)


ROWS = (
    CommandSpec(
        value=Silence,
        group=CommandGroup.WRITING,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.TARGET, ArgumentSlot.DURATION),
        build=_silence_of,
        read=lambda filling: _silence_of(_with_rule(filling)),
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
        build=_unsilence_of,
        read=lambda filling: _unsilence_of(_with_rule(filling)),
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
        build=lambda filled: Digest(filled.target, bool(filled.stop)),
        words=lambda command: (
            *format_item_argument(command.target),
            "--stop" if command.stop else None,
        ),
        usage="/ecos digest [<item>] [--stop]",
        examples=("/ecos digest #29", "/ecos digest #29 --stop"),
    ),
)
Acting = Silence | Unsilence | Digest


def _target(command: Acting, speaker: Speaker, situation: Situation) -> IssueId | MistakeNoted:
    """The item that is meant, if the speaker has the command's right in its repository."""
    meant = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    row = get_command_spec(command)
    if isinstance(meant, MistakeNoted):
        return meant
    if get_speaker_right(meant.repo, speaker, situation).is_at_least(row.permission):
        return meant
    needed = row.permission.name.lower()
    return MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, row.name, needed)


def _silence(command: Silence, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(at := _target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(at)
    until = FOREVER if command.duration is None else Instant(speaker.at + command.duration)
    fact = RuleSilenced(at, command.rule, until, speaker.provenance)
    return CommandAnswer(SilenceConfirmed(at, command.rule, until), (fact,))


def _unsilence(command: Unsilence, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(at := _target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(at)
    quiet = QUIET.of(situation.known).get(at, ())
    news = any(one.rule is command.rule and one.until > situation.now for one in quiet)
    facts = (RuleSilenced(at, command.rule, None, speaker.provenance),) if news else ()
    return CommandAnswer(SilenceConfirmed(at, command.rule, None, news), facts)


def _digest(command: Digest, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(at := _target(command, speaker, situation), MistakeNoted):
        return CommandAnswer(at)
    due = None if command.stop else next_digest(situation.now)
    return CommandAnswer(DigestConfirmed(at, due), (DigestPlanned(at, due),))


def _elsewhere(command: Acting, where: RepositorySnapshot | None, state: State) -> Iterable[RepoId]:
    return find_other_repository(command.target, where, state)


def _describe_subject(command: Silence | Unsilence | Digest) -> CommandSubject:
    items = (command.target,)
    match command:
        case Silence():
            return CommandSubject(
                items, matter=f"silence {command.rule.value}", lasts=command.duration
            )
        case Unsilence():
            return CommandSubject(items, matter=f"silence {command.rule.value}", undoes=True)
        case Digest():
            return CommandSubject(items, matter="digest", undoes=command.stop)


MEANINGS = (
    CommandHandler(
        Silence, _silence, elsewhere=_elsewhere, in_order=True, subject=_describe_subject
    ),
    CommandHandler(
        Unsilence, _unsilence, elsewhere=_elsewhere, in_order=True, subject=_describe_subject
    ),
    CommandHandler(Silenced, lambda command, speaker, situation: CommandAnswer(SilencesShown())),
    CommandHandler(Digest, _digest, elsewhere=_elsewhere, subject=_describe_subject),
)
