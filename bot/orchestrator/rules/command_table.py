"""The handler of each command, which turns the parsed command into facts and a message.

A refusal reveals nothing: an item that is hidden from the thread is treated as nonexistent.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from bot.commands import command as syntax
from bot.commands.arguments import Slot
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import (
    Answer,
    CommandHandler,
    Speaker,
    Subject,
    item_meant,
    item_named,
)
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
from bot.state.feature_tables.last_commands import NO_ITEM
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.mentions import Mention
from bot.vocabulary import IssueId, RepoId


@dataclass(frozen=True, slots=True)
class LinkGuard:
    """``check`` returns a command's answer, or a refusal if it removes a link that must stay.

    ``reads`` and ``elsewhere`` are as in ``CommandHandler``, for the links that a command in a repository may remove.
    All three also get the items that it may regroup.
    """

    check: Callable[[Answer, Sequence[IssueId], Speaker, Situation], Answer]
    reads: Callable[[Iterable[Link], Sequence[IssueId], RepoId, State], Iterable[str]]
    elsewhere: Callable[[Iterable[Link], Sequence[IssueId], RepoId, State], Iterable[RepoId]]


LINK_GUARDS = Registry[LinkGuard]()


def answer(command: syntax.Command, speaker: Speaker, situation: Situation) -> Answer:
    """Carry out one command that the speaker may give."""
    answered = _meaning_of(command).answer(command, speaker, situation)
    if speaker.origin is None or speaker.repository is None:
        return answered
    regrouped = _list_regrouped(command, speaker.origin.item, speaker.repository, situation.known)
    for guard in LINK_GUARDS.rows:
        answered = guard.check(answered, regrouped, speaker, situation)
    return answered


def _list_regrouped(
    command: syntax.Command, here: IssueId, where: RepositorySnapshot, state: State
) -> list[IssueId]:
    mentions = _meaning_of(command).regroups(command)
    items = (item_named(mention, here, where, state) for mention in mentions)
    return [
        item for item in items if item is not None and may_readers_know(state, item.repo, where.id)
    ]


def reads(
    command: syntax.Command, here: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[str]:
    """The keys that ``command`` reads in the thread of ``here``, besides those of the items that it names."""
    meaning = _meaning_of(command)
    yield from meaning.reads(command, here, state)
    subject = meaning.subject(command)
    if subject.matter and not subject.items:
        yield make_item_key(NO_ITEM)
    if here is not None and where is not None:
        regrouped = _list_regrouped(command, here, where, state)
        for guard in LINK_GUARDS.rows:
            yield from guard.reads(
                meaning.removes(command, here, where, state), regrouped, where.id, state
            )


def elsewhere(
    command: syntax.Command, here: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """The other repositories in which ``command`` needs a right."""
    meaning = _meaning_of(command)
    yield from meaning.elsewhere(command, where, state)
    if here is not None and where is not None:
        regrouped = _list_regrouped(command, here, where, state)
        for guard in LINK_GUARDS.rows:
            yield from guard.elsewhere(
                meaning.removes(command, here, where, state), regrouped, where.id, state
            )


def awaited(command: syntax.Command) -> Iterable[Mention]:
    return _meaning_of(command).awaits(command)


def subject_of(command: syntax.Command) -> Subject:
    return _meaning_of(command).subject(command)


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
