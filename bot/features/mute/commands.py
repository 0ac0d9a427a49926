"""The commands ``/ecos mute`` and ``/ecos unmute``, their replies, and the sentences of `ecos why`."""

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_duration_argument
from bot.commands.command import Command
from bot.commands.row import IN_THREADS, CommandGroup, CommandSpec
from bot.features.mute.facts import ThreadMuted, ThreadUnmuted
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import MessageRenderer
from bot.orchestrator.say.log_text import (
    LogDescription,
    LogFormatter,
    format_provenance,
    format_timestamp,
)
from bot.orchestrator.say.wording import format_end_time
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.state.feature_tables.silence import get_silence_end
from bot.text.templates import Texts
from bot.vocabulary import FOREVER, Duration, Instant, Permission


@kind("mute-confirmed")
class MuteConfirmed(Message):
    until: Instant = FOREVER


@kind("unmute-confirmed")
class UnmuteConfirmed(Message):
    """``news`` is false if the thread was not muted."""

    news: bool = True


TEXTS = Texts(__file__)

WORDINGS = (
    MessageRenderer(
        MuteConfirmed,
        lambda message, audience: TEXTS[audience.language].mute_confirmed(
            until=format_end_time(message.until)
        ),
    ),
    MessageRenderer(
        UnmuteConfirmed,
        lambda message, audience: TEXTS[audience.language].unmute_confirmed(news=message.news),
    ),
)


def _muted(fact: ThreadMuted, log: LogFormatter) -> str:
    end = "" if fact.until == FOREVER else f" until {format_timestamp(fact.until)}"
    return f"{format_provenance(fact.provenance)} muted {log.format_item(fact.item)}{end}"


def _unmuted(fact: ThreadUnmuted, log: LogFormatter) -> str:
    return f"{format_provenance(fact.provenance)} unmuted {log.format_item(fact.item)}"


SENTENCES = (LogDescription(ThreadMuted, _muted), LogDescription(ThreadUnmuted, _unmuted))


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
        group=CommandGroup.WRITING,
        permission=Permission.MAINTAIN,
        acting=True,
        slots=(ArgumentSlot.DURATION,),
        build=lambda filled: Mute(filled.duration),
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


def _mute(command: Mute, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="mute"))
    # Count from GitHub's time of the command, since the local clock may be wrong now and corrected later.
    until = FOREVER if command.duration is None else Instant(speaker.at + command.duration)
    muted = ThreadMuted(speaker.origin.item, speaker.provenance, until)
    return CommandAnswer(MuteConfirmed(until), (muted,), in_silence=True)


def _unmute(command: Unmute, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="unmute"))
    item = speaker.origin.item
    news = get_silence_end(item, situation.known) > situation.now
    facts = (ThreadUnmuted(item, speaker.provenance),) if news else ()
    return CommandAnswer(UnmuteConfirmed(news), facts, in_silence=True)


MEANINGS = (
    CommandHandler(
        Mute,
        _mute,
        subject=lambda command: CommandSubject((None,), matter="mute", lasts=command.duration),
    ),
    CommandHandler(
        Unmute, _unmute, subject=lambda _: CommandSubject((None,), matter="mute", undoes=True)
    ),
)
