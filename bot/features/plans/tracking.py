"""The commands ``/ecos track`` and ``/ecos untrack``."""

from collections.abc import Iterator
from enum import StrEnum
from typing import Any

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command
from bot.commands.row import CommandGroup, CommandSpec
from bot.frozen import dataclass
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
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.record.kind import kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.record.observed import Hindrance
from bot.record.snapshots import RepositorySnapshot
from bot.state.feature_tables.plans import TRACKED_MASTERS, TrackingChanged
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.state.repo_settings import list_configured_masters
from bot.text.mentions import Mention
from bot.text.templates import Texts
from bot.vocabulary import Index, Instant, IssueId, ItemKind, Permission, RepoId
from bot.work.plan import compute_progress

TEXTS = Texts(__file__)
RIGHT = Permission.TRIAGE


@dataclass(frozen=True, slots=True)
class Track(Command):
    target: Mention | None = None


@dataclass(frozen=True, slots=True)
class Untrack(Command):
    target: Mention | None = None


class Outcome(StrEnum):
    TRACKED = "tracked"
    UNTRACKED = "untracked"
    ALREADY = "already"
    NEVER = "never"
    IN_A_FILE = "in-a-file"
    NO_ISSUE = "no-issue"


@kind("tracking-told")
class TrackingReply(Message):
    item: IssueId
    outcome: Outcome


def _row(value: Any) -> CommandSpec[Any]:
    typed = f"/ecos {value.__name__.lower()}"
    return CommandSpec(
        value=value,
        group=CommandGroup.WORK,
        permission=RIGHT,
        acting=True,
        slots=(ArgumentSlot.TARGET,),
        build=lambda filled: value(filled.target),
        words=lambda command: item_words(command.target),
        usage=f"{typed} [<item>]",
        examples=(typed, f"{typed} WAZAA#29"),
        common=value is Track,
    )


def _answer(command: Track | Untrack, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(RIGHT):
        name = type(command).__name__.lower()
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, name, RIGHT.name.lower())
        )
    outcome = _outcome(item, situation.known, wanted=isinstance(command, Track))
    changes = outcome in (Outcome.TRACKED, Outcome.UNTRACKED)
    facts = (
        (TrackingChanged(item, isinstance(command, Track), speaker.provenance),) if changes else ()
    )
    failed = outcome in (Outcome.IN_A_FILE, Outcome.NO_ISSUE)
    return CommandAnswer(TrackingReply(item, outcome), facts, failed=failed)


def _outcome(item: IssueId, state: State, *, wanted: bool) -> Outcome:
    tracked = item in TRACKED_MASTERS.of(state)
    in_a_file = item in list_configured_masters(state)
    if not wanted:
        untracked = Outcome.UNTRACKED if tracked else Outcome.NEVER
        return Outcome.IN_A_FILE if in_a_file else untracked
    if tracked or in_a_file:
        return Outcome.ALREADY
    known = state.items.get(item)
    served = state.repositories[item.repo].installation is not None
    return (
        Outcome.TRACKED if served and known and known.kind is ItemKind.ISSUE else Outcome.NO_ISSUE
    )


def _elsewhere(
    command: Track | Untrack, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    return find_other_repository(command.target, where, state)


def _name_plan(command: Track | Untrack) -> tuple[Mention | None]:
    return (command.target,)


def _fold(branch: State, fact: TrackingChanged, index: Index, now: Instant) -> None:
    if fact.tracked:
        TRACKED_MASTERS.put(branch, fact.item, True, index)
    else:
        TRACKED_MASTERS.drop(branch, fact.item, index)


def _render(message: TrackingReply, audience: Audience) -> str:
    adopted = adoption.is_adopted(message.item.repo, audience.state)
    name = audience.render_item_link(message.item)
    return TEXTS[audience.language].tracking(
        name=name,
        outcome=message.outcome.value,
        adopted=adopted,
        idle=not compute_progress(message.item, audience.work).pieces,
    )


def _sentence(fact: TrackingChanged, log: LogFormatter) -> str:
    role = "a master issue" if fact.tracked else "an ordinary issue again"
    return f"{format_provenance(fact.provenance)} made {log.format_item(fact.item)} {role}"


def _describe_subject(command: Track | Untrack) -> CommandSubject:
    if isinstance(command, Untrack):
        return CommandSubject((command.target,), matter="tracking", undoes=True)
    return CommandSubject(
        (command.target,), (Hindrance.CLOSED,), matter="tracking", is_lasting=True
    )


ROWS = (_row(Track), _row(Untrack))
MEANINGS = (
    CommandHandler(
        Track,
        _answer,
        elsewhere=_elsewhere,
        in_order=True,
        regroups=_name_plan,
        subject=_describe_subject,
    ),
    CommandHandler(
        Untrack,
        _answer,
        elsewhere=_elsewhere,
        in_order=True,
        regroups=_name_plan,
        subject=_describe_subject,
    ),
)
FOLD = Fold(TrackingChanged, _fold)
WORDING = MessageRenderer(TrackingReply, _render)
SENTENCE = LogDescription(TrackingChanged, _sentence)
