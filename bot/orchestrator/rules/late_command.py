"""Decides whether a command that ecos reads late still runs, whether a poll, a missed webhook or an import brought it.

All functions are pure. ``decide/late_lookups.py`` asks GitHub what has changed.
"""

from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.commands.arguments import ArgumentSlot
from bot.commands.catalogue import get_command_spec
from bot.commands.command import Command, CommandMistake
from bot.orchestrator.inputs.command_answer import CommandSubject, Speaker, resolve_command_item
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import get_command_subject
from bot.record.fact import CommandSetOrUndidSomething
from bot.record.message import LateCommandSkipped
from bot.record.observed import MAX_COMMAND_AGE, EarlierCommandOutcome, LateCommandSkipReason
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.last_commands import NO_ITEM, is_overruled_by_later_command
from bot.state.model import State


def apply_earlier_outcome(command: Command | CommandMistake, digest: str, speaker: Speaker) -> Speaker:
    """Return ``speaker``, marked so that ``command`` counts as run if an earlier reply says that it did not fail.

    Such a reply exempts the command from the 😕 reaction on its text. A reply of another installation cannot
    be verified, so this holds only for commands about links and tracking.
    """
    late = speaker.late
    if late is None or digest not in late.counted or isinstance(command, CommandMistake):
        return speaker
    if not get_command_subject(command).is_lasting:
        return speaker
    return replace(speaker, late=replace(late, earlier=EarlierCommandOutcome.RAN))


def find_refusal(command: Command, speaker: Speaker, situation: Situation) -> LateCommandSkipped | None:
    """Return the message that says why ``command`` does not run, if it is late and no longer fits; otherwise None.

    A command that ran before a restore runs again whatever its age, even at an item that was closed since, so
    that its links return.
    """
    late = speaker.late
    subject = get_command_subject(command)
    name = get_command_spec(command).name
    if late is None:
        return None
    if late.earlier is EarlierCommandOutcome.FAILED and get_command_spec(command).acting:
        return LateCommandSkipped(LateCommandSkipReason.OVERRULED, name)  # by the answer that it got
    if late.age >= MAX_COMMAND_AGE and not speaker.has_run:
        return LateCommandSkipped(LateCommandSkipReason.TOO_OLD, name)
    if subject.lasts is not None and late.age >= subject.lasts:
        return LateCommandSkipped(LateCommandSkipReason.TIME_OVER, name)
    if any(
        is_overruled_by_later_command(run_fact, situation.known)
        for run_fact in record_command_ran(command, speaker, situation)
    ):
        return LateCommandSkipped(LateCommandSkipReason.OVERRULED, name)
    hindrances = set(subject.hindered_by)
    if speaker.has_run and subject.is_lasting:
        hindrances.discard(LateCommandSkipReason.CLOSED)
    if subject.revoked_by is not None:
        hindrances.add(LateCommandSkipReason.OVERRULED)
    items = _resolve_subject_items(command, speaker, situation) or []
    watched = [other for item in items for other in list_watched_items(item, subject, situation.known)]
    for change in late.changes:
        if change.item in watched and change.what in hindrances:
            return LateCommandSkipped(change.what, name, change.item)
    return None


def record_command_ran(
    command: Command, speaker: Speaker, situation: Situation
) -> tuple[CommandSetOrUndidSomething, ...]:
    """Return the fact that ``command`` ran, if another command can do the opposite."""
    subject = get_command_subject(command)
    items = _resolve_subject_items(command, speaker, situation) if subject.matter else None
    if items is None:
        return ()
    first_item, *others = sorted(items) or [NO_ITEM]
    words = [subject.matter, *(f"{other.repo}/{other.number}" for other in others)]
    matter = sha256(" ".join(words).encode("utf-8", "replace")).hexdigest()[:16]
    return (CommandSetOrUndidSomething(first_item, matter, subject.undoes, speaker.at),)


def list_watched_items(item: IssueId, subject: CommandSubject, state: State) -> list[IssueId]:
    """Return the items whose changes can stop a late command about ``item``.

    If new commits can stop the command, the open pull requests that close ``item`` are included.
    """
    if LateCommandSkipReason.PUSHED not in subject.hindered_by:
        return [item]
    pulls = (pull for pull in find_closing_items(item, state) if pull.repo == item.repo)
    return [item, *sorted(pull for pull in pulls if pull in state.head_commits)]


def _resolve_subject_items(command: Command, speaker: Speaker, situation: Situation) -> list[IssueId] | None:
    """Return the items that ``command`` refers to, or None if one of them is unknown or hidden.

    The command's handler reports such an item.
    """
    items = []
    for mention in get_command_subject(command).items:
        item = resolve_command_item(mention, ArgumentSlot.TARGET, command, speaker, situation)
        if not isinstance(item, IssueId):
            return None
        items.append(item)
    return items
