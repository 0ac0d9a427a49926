"""The commands ``/ecos mute`` and ``/ecos unmute``."""

from bot.commands.arguments import Slot
from bot.commands.canonical import duration_words
from bot.commands.command import Command
from bot.commands.row import IN_THREADS, CommandSpec, Group
from bot.features.mute.facts import ThreadMuted, ThreadUnmuted
from bot.features.mute.texts import MuteConfirmed, UnmuteConfirmed
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import Answer, CommandHandler, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import MistakeKind, MistakeNoted
from bot.state.feature_tables.silence import silent_until
from bot.vocabulary import FOREVER, Duration, Instant, Permission


@dataclass(frozen=True, slots=True)
class Mute(Command):
    """Write nothing in this thread; ``duration`` None: until it is unmuted."""

    duration: Duration | None = None


@dataclass(frozen=True, slots=True)
class Unmute(Command):
    """Write in this thread again."""


ROWS = (
    CommandSpec(
        value=Mute,
        group=Group.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(Slot.DURATION,),
        build=lambda filled: Mute(filled.duration),
        words=lambda command: duration_words(command.duration),
        usage="/ecos mute [for <hours>h|<days>d]",
        examples=("/ecos mute", "/ecos mute for 8h", "/ecos mute for 3d"),
        places=IN_THREADS,
    ),
    CommandSpec(
        value=Unmute,
        group=Group.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        build=lambda _: Unmute(),
        usage="/ecos unmute",
        examples=("/ecos unmute",),
        places=IN_THREADS,
    ),
)


def _mute(command: Mute, speaker: Speaker, situation: Situation) -> Answer:
    if speaker.origin is None:
        return Answer(MistakeNoted(MistakeKind.NO_THREAD, command="mute"))
    # counted from GitHub's time of the command: the local clock may be wrong, and corrected long before the end
    until = FOREVER if command.duration is None else Instant(speaker.at + command.duration)
    muted = ThreadMuted(speaker.origin.item, speaker.provenance, until)
    return Answer(MuteConfirmed(until), (muted,), in_silence=True)


def _unmute(command: Unmute, speaker: Speaker, situation: Situation) -> Answer:
    if speaker.origin is None:
        return Answer(MistakeNoted(MistakeKind.NO_THREAD, command="unmute"))
    item = speaker.origin.item
    news = silent_until(item, situation.known) > situation.now
    facts = (ThreadUnmuted(item, speaker.provenance),) if news else ()
    return Answer(UnmuteConfirmed(news), facts, in_silence=True)


MEANINGS = (CommandHandler(Mute, _mute), CommandHandler(Unmute, _unmute))
