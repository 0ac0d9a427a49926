"""Decides whether a command still runs that ecos reads late, whether a poll, a missed webhook or an import brought it.

Pure. ``decide/late_lookups.py`` asks GitHub what has changed.
"""

from hashlib import sha256

from bot.commands.arguments import Slot
from bot.commands.catalogue import row_of
from bot.commands.command import Command, Mistake
from bot.frozen import replace
from bot.orchestrator.inputs.command_answer import Speaker, Subject, item_meant
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.rules.command_table import subject_of
from bot.record.fact import CommandRan
from bot.record.message import NotRun
from bot.record.observed import MAX_COMMAND_AGE, EarlierAnswer, Hindrance
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.last_commands import NO_ITEM, is_overruled_by_later_command
from bot.state.model import State
from bot.vocabulary import IssueId


def recall_outcome(command: Command | Mistake, digest: str, speaker: Speaker) -> Speaker:
    """Let ``command`` count as run if the earlier reply exempts it from the 😕 of its text.

    A reply of another installation cannot be verified, so this holds only for links and tracking.
    """
    late = speaker.late
    if late is None or digest not in late.counted or isinstance(command, Mistake):
        return speaker
    if not subject_of(command).is_lasting:
        return speaker
    return replace(speaker, late=replace(late, earlier=EarlierAnswer.RAN))


def refuse(command: Command, speaker: Speaker, situation: Situation) -> NotRun | None:
    """Say why ``command`` does not run, if it is late and no longer fits.

    One that ran before a restore runs again whatever its age, also at an item that was closed since: its links return.
    """
    late = speaker.late
    subject = subject_of(command)
    name = row_of(command).name
    if late is None:
        return None
    if late.earlier is EarlierAnswer.FAILED and row_of(command).acting:
        return NotRun(Hindrance.OVERRULED, name)  # by the answer that it got
    if late.age >= MAX_COMMAND_AGE and not speaker.has_run:
        return NotRun(Hindrance.TOO_OLD, name)
    if subject.lasts is not None and late.age >= subject.lasts:
        return NotRun(Hindrance.TIME_OVER, name)
    if any(
        is_overruled_by_later_command(ran, situation.known)
        for ran in record(command, speaker, situation)
    ):
        return NotRun(Hindrance.OVERRULED, name)
    hindrances = set(subject.hindered_by)
    if speaker.has_run and subject.is_lasting:
        hindrances.discard(Hindrance.CLOSED)
    if subject.revoked_by is not None:
        hindrances.add(Hindrance.OVERRULED)
    items = _find_items(command, speaker, situation) or []
    watched = [other for item in items for other in list_watched(item, subject, situation.known)]
    for change in late.changes:
        if change.item in watched and change.what in hindrances:
            return NotRun(change.what, name, change.item)
    return None


def record(command: Command, speaker: Speaker, situation: Situation) -> tuple[CommandRan, ...]:
    """Return the fact that ``command`` ran, if another command can do the opposite."""
    subject = subject_of(command)
    items = _find_items(command, speaker, situation) if subject.matter else None
    if items is None:
        return ()
    home, *others = sorted(items) or [NO_ITEM]
    words = [subject.matter, *(f"{other.repo}/{other.number}" for other in others)]
    matter = sha256(" ".join(words).encode("utf-8", "replace")).hexdigest()[:16]
    return (CommandRan(home, matter, subject.undoes, speaker.at),)


def list_watched(item: IssueId, subject: Subject, state: State) -> list[IssueId]:
    """List the items whose changes count. If commits do, an issue stands for its open pull requests too."""
    if Hindrance.PUSHED not in subject.hindered_by:
        return [item]
    pulls = (pull for pull in find_closing_items(item, state) if pull.repo == item.repo)
    return [item, *sorted(pull for pull in pulls if pull in state.heads)]


def _find_items(command: Command, speaker: Speaker, situation: Situation) -> list[IssueId] | None:
    """Return ``None`` if an item is unknown or hidden: the command's handler says that."""
    items = []
    for mention in subject_of(command).items:
        item = item_meant(mention, Slot.TARGET, command, speaker, situation)
        if not isinstance(item, IssueId):
            return None
        items.append(item)
    return items
