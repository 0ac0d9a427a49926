"""The commands ``/ecos track`` and ``/ecos untrack``, which make an issue a master issue or an ordinary one again."""

from collections.abc import Iterator
from enum import StrEnum
from typing import Any

from bot.basics.vocabulary import IssueId, ItemKind, Permission, RepoId
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.orchestrator.inputs import adoption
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
from bot.orchestrator.say.audience import Audience
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS, TrackingChanged
from bot.state.model import State
from bot.state.repo_settings import list_configured_masters
from bot.text.mentions import ItemMention
from bot.text.templates import MessageTemplates
from bot.work.count import count_plan

TEXTS = MessageTemplates(__file__)
REQUIRED_PERMISSION = Permission.TRIAGE


class Track(Command):
    target: ItemMention | None = None


class Untrack(Command):
    target: ItemMention | None = None


class TrackingOutcome(StrEnum):
    """The result of ``/ecos track`` or ``/ecos untrack``."""

    TRACKED = "tracked"
    UNTRACKED = "untracked"
    ALREADY = "already"
    """The issue is a master issue already."""
    NEVER = "never"
    """The issue is not tracked, so there is nothing to untrack."""
    IN_A_FILE = "in-a-file"
    """A file names the issue as a master issue, so a command cannot untrack it."""
    NO_ISSUE = "no-issue"
    """The item is not a known issue of a served repository."""


@kind("tracking-told")
class TrackingReply(Message):
    item: IssueId
    outcome: TrackingOutcome

    def render(self, audience: Audience) -> str:
        adopted = adoption.is_adopted(self.item.repo, audience.state)
        name = audience.render_item_link(self.item)
        return TEXTS[audience.language].tracking(
            name=name,
            outcome=self.outcome.value,
            adopted=adopted,
            idle=not count_plan(self.item, audience.work).pieces,
        )


def _build_command_spec(command_type: Any) -> CommandSpec[Any]:
    command_text = f"/ecos {command_type.__name__.lower()}"
    return CommandSpec(
        value=command_type,
        group=CommandGroup.WORK,
        permission=REQUIRED_PERMISSION,
        acting=True,
        slots=(ArgumentSlot.TARGET,),
        build=lambda filled: command_type(filled.target),
        words=lambda command: item_words(command.target),
        usage=f"{command_text} [<item>]",
        examples=(command_text, f"{command_text} acme/api#29"),
        common=command_type is Track,
    )


def _handle_tracking_command(command: Track | Untrack, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Carry out ``/ecos track`` or ``/ecos untrack``, if the speaker has the right in the item's repository."""
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(REQUIRED_PERMISSION):
        name = type(command).__name__.lower()
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, name, REQUIRED_PERMISSION.name.lower())
        )
    outcome = _decide_outcome(item, situation.known, should_track=isinstance(command, Track))
    has_changed = outcome in (TrackingOutcome.TRACKED, TrackingOutcome.UNTRACKED)
    facts = (TrackingChanged(item, isinstance(command, Track), speaker.provenance),) if has_changed else ()
    failed = outcome in (TrackingOutcome.IN_A_FILE, TrackingOutcome.NO_ISSUE)
    return CommandAnswer(TrackingReply(item, outcome), facts, failed=failed)


def _decide_outcome(item: IssueId, state: State, *, should_track: bool) -> TrackingOutcome:
    """Return the result of tracking ``item``, or of untracking it if ``should_track`` is false."""
    tracked = item in TRACKED_MASTERS.of(state)
    in_a_file = item in list_configured_masters(state)
    if not should_track:
        untracked = TrackingOutcome.UNTRACKED if tracked else TrackingOutcome.NEVER
        return TrackingOutcome.IN_A_FILE if in_a_file else untracked
    if tracked or in_a_file:
        return TrackingOutcome.ALREADY
    snapshot = state.items.get(item)
    is_served = state.repositories[item.repo].installation is not None
    return (
        TrackingOutcome.TRACKED
        if is_served and snapshot and snapshot.kind is ItemKind.ISSUE
        else TrackingOutcome.NO_ISSUE
    )


def _list_other_repositories(
    command: Track | Untrack, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """Yield the repository of the command's target, if it is not the one in which the command was written."""
    return find_other_repository(command.target, where, state)


def _list_regrouped_items(command: Track | Untrack) -> tuple[ItemMention | None]:
    """Return the items whose parts the command may change, which is only its target."""
    return (command.target,)


def _build_command_subject(command: Track | Untrack) -> CommandSubject:
    """Return what the command refers to, which decides whether it still runs if it is read late."""
    if isinstance(command, Untrack):
        return CommandSubject((command.target,), matter="tracking", undoes=True)
    return CommandSubject((command.target,), (LateCommandSkipReason.CLOSED,), matter="tracking", is_lasting=True)


COMMAND_SPECS = (_build_command_spec(Track), _build_command_spec(Untrack))
COMMAND_HANDLERS = (
    CommandHandler(
        Track,
        _handle_tracking_command,
        elsewhere=_list_other_repositories,
        in_sequence=True,
        regroups=_list_regrouped_items,
        subject=_build_command_subject,
    ),
    CommandHandler(
        Untrack,
        _handle_tracking_command,
        elsewhere=_list_other_repositories,
        in_sequence=True,
        regroups=_list_regrouped_items,
        subject=_build_command_subject,
    ),
)
