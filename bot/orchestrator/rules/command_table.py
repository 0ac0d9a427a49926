"""The handler of each command, which turns the parsed command into facts and a message.

A refusal reveals nothing: an item that is hidden from the thread is treated as nonexistent.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from bot.commands import command as syntax
from bot.commands.arguments import Slot
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import Answer, CommandHandler, Speaker, item_meant
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.message import (
    DoctorShown,
    GraphShown,
    HelpShown,
    MistakeKind,
    MistakeNoted,
    StatusShown,
    WhyShown,
)
from bot.record.observed import Lacks
from bot.registry import Registry, derived
from bot.state.model import State
from bot.text.mentions import Mention
from bot.vocabulary import IssueId, RepoId


@dataclass(frozen=True, slots=True)
class LinkGuard:
    """``check`` returns a command's answer, or a refusal if it removes a link that must stay.

    For the links that a command in a repository may remove, ``reads`` and ``elsewhere`` are as in ``CommandHandler``.
    """

    check: Callable[[Answer, Speaker, Situation], Answer]
    reads: Callable[[Iterable[Link], RepoId, State], Iterable[str]]
    elsewhere: Callable[[Iterable[Link], RepoId, State], Iterable[RepoId]]


LINK_GUARDS = Registry[LinkGuard]()


def answer(command: syntax.Command, speaker: Speaker, situation: Situation) -> Answer:
    """Carry out one command that the speaker may give."""
    answered = _meaning_of(command).answer(command, speaker, situation)
    for guard in LINK_GUARDS.rows:
        answered = guard.check(answered, speaker, situation)
    return answered


def reads(
    command: syntax.Command, here: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[str]:
    """The keys that ``command`` reads in the thread of ``here``, besides those of the items that it names."""
    meaning = _meaning_of(command)
    yield from meaning.reads(command, here, state)
    if here is not None and where is not None:
        for guard in LINK_GUARDS.rows:
            yield from guard.reads(meaning.removes(command, here, where, state), where.id, state)


def elsewhere(
    command: syntax.Command, here: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """The other repositories in which ``command`` needs a right."""
    meaning = _meaning_of(command)
    yield from meaning.elsewhere(command, where, state)
    if here is not None and where is not None:
        for guard in LINK_GUARDS.rows:
            yield from guard.elsewhere(
                meaning.removes(command, here, where, state), where.id, state
            )


def awaited(command: syntax.Command) -> Iterable[Mention]:
    return _meaning_of(command).awaits(command)


def in_order(command: syntax.Command | syntax.Mistake) -> bool:
    return isinstance(command, syntax.Command) and _meaning_of(command).in_order


def _meaning_of(command: syntax.Command) -> CommandHandler[Any]:
    return _meanings()[type(command)]


@derived
def _meanings() -> dict[type[syntax.Command], CommandHandler[Any]]:
    return {row.command: row for row in MEANINGS.rows}


def _help(command: syntax.Help, speaker: Speaker, situation: Situation) -> Answer:
    return Answer(HelpShown(command.topic))


def _status(command: syntax.Status, speaker: Speaker, situation: Situation) -> Answer:
    item = item_meant(command.target, Slot.TARGET, command, speaker, situation)
    return Answer(item if isinstance(item, MistakeNoted) else StatusShown(item))


def _graph(command: syntax.Graph, speaker: Speaker, situation: Situation) -> Answer:
    item = item_meant(command.target, Slot.TARGET, command, speaker, situation)
    return Answer(item if isinstance(item, MistakeNoted) else GraphShown(item))


def _doctor(command: syntax.Doctor, speaker: Speaker, situation: Situation) -> Answer:
    if speaker.origin is None:
        return Answer(MistakeNoted(MistakeKind.NO_THREAD, command="doctor"))
    return Answer(DoctorShown(speaker.origin.item, situation.observed.details.get(Lacks)))


def _why(command: syntax.Why, speaker: Speaker, situation: Situation) -> Answer:
    if isinstance(command.subject, str):
        return Answer(MistakeNoted(MistakeKind.NOTHING_KNOWN, command="why"))
    item = item_meant(command.subject, Slot.TARGET, command, speaker, situation)
    return Answer(item if isinstance(item, MistakeNoted) else WhyShown(item))


MEANINGS = Registry[CommandHandler[Any]](
    CommandHandler(syntax.Help, _help),
    CommandHandler(syntax.Status, _status),
    CommandHandler(syntax.Graph, _graph),
    CommandHandler(syntax.Why, _why),
    CommandHandler(syntax.Doctor, _doctor),
)
