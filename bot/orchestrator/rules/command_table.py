"""Holds the handler of each command, which turns the parsed command into facts and a message.

A refusal reveals nothing: an item that is hidden from the thread is treated as nonexistent.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from bot.basics.record import Record
from bot.basics.registry import Registry, cache_until_registries_change
from bot.basics.vocabulary import IssueId, RepoId
from bot.commands import command as syntax
from bot.commands.arguments import ArgumentSlot
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.inbound import RepositorySnapshot
from bot.record.link import Link
from bot.record.message import (
    GraphShown,
    HelpShown,
    LinkOriginsShown,
    MistakeKind,
    MistakeNoted,
    SetupReportShown,
    StatusShown,
)
from bot.record.observed import MissingAppPermissions
from bot.state.feature_tables.last_commands import NO_ITEM
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.text.mentions import ItemMention


class LinkGuard(Record):
    """Lets a feature refuse commands that would remove a link which must stay.

    All three functions also get the items that the command may regroup.
    """

    check: Callable[[CommandAnswer, Sequence[IssueId], Speaker, Situation], CommandAnswer]
    """Returns the command's answer, or a refusal if the command removes a link that must stay."""
    reads: Callable[[Iterable[Link], Sequence[IssueId], RepoId, State], Iterable[str]]
    """Returns the state keys that the check reads, given the links that a command in a repository may remove."""
    elsewhere: Callable[[Iterable[Link], Sequence[IssueId], RepoId, State], Iterable[RepoId]]
    """Returns the other repositories where the speaker's right is checked, given the links that may be removed."""


LINK_GUARDS = Registry[LinkGuard]()


def execute_command(command: syntax.Command, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Carry out one command that the speaker may give, and let the link guards check the result."""
    answered = _get_handler(command).answer(command, speaker, situation)
    if speaker.origin is None or speaker.repository is None:
        return answered
    regrouped = _list_regrouped_items(command, speaker.origin.item, speaker.repository, situation.known)
    for guard in LINK_GUARDS.rows:
        answered = guard.check(answered, regrouped, speaker, situation)
    return answered


def _list_regrouped_items(
    command: syntax.Command, thread_item: IssueId, where: RepositorySnapshot, state: State
) -> list[IssueId]:
    """Return the visible items whose parts, parents or originals ``command`` may change."""
    mentions = _get_handler(command).regroups(command)
    items = (predict_command_item(mention, thread_item, where, state) for mention in mentions)
    return [item for item in items if item is not None and may_readers_know(state, item.repo, where.id)]


def list_command_keys(
    command: syntax.Command, thread_item: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[str]:
    """Yield the state keys that ``command`` reads in the thread of ``thread_item``.

    The keys of the items that the command names are not included.
    """
    handler = _get_handler(command)
    yield from handler.reads(command, thread_item, state)
    subject = handler.subject(command)
    if subject.matter and not subject.items:
        yield make_item_key(NO_ITEM)
    if thread_item is not None and where is not None:
        regrouped = _list_regrouped_items(command, thread_item, where, state)
        for guard in LINK_GUARDS.rows:
            yield from guard.reads(handler.removes(command, thread_item, where, state), regrouped, where.id, state)


def list_other_affected_repos(
    command: syntax.Command, thread_item: IssueId | None, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """Yield the repositories other than ``where`` in which ``command`` needs a right."""
    handler = _get_handler(command)
    yield from handler.elsewhere(command, where, state)
    if thread_item is not None and where is not None:
        regrouped = _list_regrouped_items(command, thread_item, where, state)
        for guard in LINK_GUARDS.rows:
            yield from guard.elsewhere(handler.removes(command, thread_item, where, state), regrouped, where.id, state)


def list_added_dependencies(command: syntax.Command) -> Iterable[ItemMention]:
    """Return the mentions of the dependencies that ``command`` adds."""
    return _get_handler(command).awaits(command)


def get_command_subject(command: syntax.Command) -> CommandSubject:
    return _get_handler(command).subject(command)


def is_sequence_dependent(command: syntax.Command | syntax.CommandMistake) -> bool:
    """Return whether ``command`` sees the effects of the earlier order-dependent commands in the same text."""
    return isinstance(command, syntax.Command) and _get_handler(command).in_sequence


def _get_handler(command: syntax.Command) -> CommandHandler[Any]:
    return _index_handlers_by_type()[type(command)]


@cache_until_registries_change
def _index_handlers_by_type() -> dict[type[syntax.Command], CommandHandler[Any]]:
    return {row.command: row for row in COMMAND_HANDLERS.rows}


def _handle_help(command: syntax.Help, speaker: Speaker, situation: Situation) -> CommandAnswer:
    return CommandAnswer(HelpShown(command.topic))


def _handle_status(command: syntax.StatusCommand, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    return CommandAnswer(item if isinstance(item, MistakeNoted) else StatusShown(item))


def _handle_graph(command: syntax.Graph, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    return CommandAnswer(item if isinstance(item, MistakeNoted) else GraphShown(item))


def _handle_doctor(command: syntax.Doctor, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="doctor"))
    return CommandAnswer(SetupReportShown(speaker.origin.item, situation.observed.details.get(MissingAppPermissions)))


def _handle_why(command: syntax.Why, speaker: Speaker, situation: Situation) -> CommandAnswer:
    if isinstance(command.subject, str):
        return CommandAnswer(MistakeNoted(MistakeKind.NOTHING_KNOWN, command="why"))
    item = resolve_command_item(command.subject, ArgumentSlot.TARGET, command, speaker, situation)
    return CommandAnswer(item if isinstance(item, MistakeNoted) else LinkOriginsShown(item))


COMMAND_HANDLERS = Registry[CommandHandler[Any]](
    CommandHandler(syntax.Help, _handle_help),
    CommandHandler(syntax.StatusCommand, _handle_status),
    CommandHandler(syntax.Graph, _handle_graph),
    CommandHandler(syntax.Why, _handle_why),
    CommandHandler(syntax.Doctor, _handle_doctor),
)
"""The handlers of all commands: those of the core, and those that features register."""
