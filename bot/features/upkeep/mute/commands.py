"""The commands ``/ecos mute`` and ``/ecos unmute``: their syntax, and what they do."""

from bot.basics.vocabulary import FOREVER, Duration, Instant, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_duration_argument
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.upkeep.mute.facts import ThreadMuted, ThreadUnmuted
from bot.features.upkeep.mute.texts import MuteConfirmed, UnmuteConfirmed
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, CommandSubject, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.silence import get_silence_end


class Mute(Command):
    """The command ``/ecos mute``, which keeps ecos from writing in this thread."""

    duration: Duration | None = None
    """How long the mute lasts. ``None`` means until somebody unmutes the thread."""


class Unmute(Command):
    """The command ``/ecos unmute``, which lets ecos write in this thread again."""


COMMAND_SPECS = (
    CommandSpec(
        value=Mute,
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(ArgumentSlot.DURATION,),
        build=lambda arguments: Mute(arguments.duration),
        words=lambda command: format_duration_argument(command.duration),
        usage="/ecos mute [for <hours>h|<days>d]",
        examples=("/ecos mute", "/ecos mute for 8h", "/ecos mute for 3d"),
        places=IN_THREADS,
    ),
    CommandSpec(
        value=Unmute,
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        build=lambda _: Unmute(),
        usage="/ecos unmute",
        examples=("/ecos unmute",),
        places=IN_THREADS,
    ),
)


def _handle_mute_command(command: Mute, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Mute the thread in which the command was written."""
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="mute"))
    # Count from GitHub's time of the command, since the local clock may be wrong now and corrected later.
    until = FOREVER if command.duration is None else Instant(speaker.at + command.duration)
    muted = ThreadMuted(speaker.origin.item, speaker.provenance, until)
    return CommandAnswer(MuteConfirmed(until), facts=(muted,), in_silence=True)


def _handle_unmute_command(command: Unmute, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """End the mute of the thread in which the command was written, if it has one."""
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="unmute"))
    item = speaker.origin.item
    was_muted = get_silence_end(item, situation.known) > situation.now
    facts = (ThreadUnmuted(item, speaker.provenance),) if was_muted else ()
    return CommandAnswer(UnmuteConfirmed(news=was_muted), facts=facts, in_silence=True)


_THIS_THREAD = (None,)
"""Among the items of a ``CommandSubject``, ``None`` stands for the thread of the command."""

# By its subject, a command that ecos reads late is skipped if it has expired, or a later command did the opposite.
COMMAND_HANDLERS = (
    CommandHandler(
        Mute,
        _handle_mute_command,
        subject=lambda command: CommandSubject(_THIS_THREAD, matter="mute", lasts=command.duration),
    ),
    CommandHandler(
        Unmute, _handle_unmute_command, subject=lambda _: CommandSubject(_THIS_THREAD, matter="mute", undoes=True)
    ),
)
