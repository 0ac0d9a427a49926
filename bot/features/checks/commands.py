"""The commands ``/ecos waive`` and ``/ecos unwaive``, which the buttons of a check run, too."""

from collections.abc import Iterator

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_remark_argument
from bot.commands.command import Command, Remark
from bot.commands.row import IN_THREADS, CommandGroup, CommandSpec
from bot.features.checks.facts import DependenciesWaived, WaiverWithdrawn
from bot.features.checks.messages import NotAPull, UnwaiveConfirmed, WaiveConfirmed
from bot.frozen import dataclass
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
)
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.findings import list_dependencies
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.observed import Hindrance
from bot.record.text import Span
from bot.state import keys
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.model import State
from bot.text.escape import QUOTE_LIMIT
from bot.vocabulary import Instant, IssueId, ItemKind, Permission
from bot.work.grounds import find_merge_inputs

RIGHT = Permission.WRITE
"""The right to waive: the same that GitHub requires to merge."""


@dataclass(frozen=True, slots=True)
class Waive(Command):
    """Let the pull request merge before what it depends on."""

    reason: Remark | None = None


@dataclass(frozen=True, slots=True)
class Unwaive(Command):
    """Let it wait again."""


ROWS = (
    CommandSpec(
        value=Waive,
        group=CommandGroup.CHECKS,
        permission=RIGHT,
        acting=True,
        slots=(ArgumentSlot.REASON,),
        build=lambda filled: Waive(filled.reason),
        words=lambda command: format_remark_argument(command.reason),
        usage="/ecos waive [<reason>]",
        examples=("/ecos waive", "/ecos waive the library stays compatible"),
        places=IN_THREADS,
    ),
    CommandSpec(
        value=Unwaive,
        group=CommandGroup.CHECKS,
        permission=RIGHT,
        acting=True,
        build=lambda _: Unwaive(),
        usage="/ecos unwaive",
        examples=("/ecos unwaive",),
        places=IN_THREADS,
    ),
)


def waived(
    item: IssueId, by: Provenance, at: Instant, known: State, reason: Span | None = None
) -> DependenciesWaived:
    """The fact that ``by`` waives all that the check of ``item`` shows."""
    pull = known.items.get(item)
    home = known.repositories[item.repo].snapshot
    found = list_dependencies(item, Audience(known, lambda _: None, "", home))
    targets = tuple(one.item for one in found)
    body = pull.body if pull else None
    # a webhook may arrive later than the command, and GitHub's times are whole seconds
    at = max((at, *(one.since for one in found)))
    return DependenciesWaived(
        item=item, targets=targets, provenance=by, at=at, reason=reason, body=body
    )


def reads(item: IssueId, state: State) -> Iterator[str]:
    """The keys that :func:`waived` reads besides that of ``item``."""
    return map(keys.make_item_key, find_merge_inputs(item, state))


def withdrawn(item: IssueId, by: Provenance, known: State) -> tuple[WaiverWithdrawn, ...]:
    return (WaiverWithdrawn(item, by),) if item in WAIVERS.of(known) else ()


def _waive(command: Waive, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = _pull(speaker, situation)
    if not isinstance(item, IssueId):
        return item
    why = command.reason
    reason = Span(speaker.text, why.start, min(why.end, why.start + QUOTE_LIMIT)) if why else None
    fact = waived(item, speaker.provenance, speaker.at, situation.known, reason)
    return CommandAnswer(WaiveConfirmed(len(fact.targets)), (fact,))


def _unwaive(command: Unwaive, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = _pull(speaker, situation)
    if not isinstance(item, IssueId):
        return item
    facts = withdrawn(item, speaker.provenance, situation.known)
    return CommandAnswer(UnwaiveConfirmed(bool(facts)), facts)


def _pull(speaker: Speaker, situation: Situation) -> IssueId | CommandAnswer:
    """The pull request in whose thread the command is, or what to answer elsewhere."""
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="waive"))
    item = speaker.origin.item
    known = situation.known.items.get(item)
    if known is None or known.kind is not ItemKind.PULL_REQUEST:
        return CommandAnswer(NotAPull(), failed=True)
    return item


_WAIVING = CommandSubject(
    (None,), (Hindrance.CLOSED, Hindrance.EDITED, Hindrance.PUSHED), matter="waiver"
)
_UNWAIVING = CommandSubject((None,), matter="waiver", undoes=True)
MEANINGS = (
    CommandHandler(
        Waive,
        _waive,
        reads=lambda _, here, state: reads(here, state) if here else (),
        subject=lambda _: _WAIVING,
    ),
    CommandHandler(Unwaive, _unwaive, subject=lambda _: _UNWAIVING),
)
