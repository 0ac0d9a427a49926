"""Defines the commands ``/ecos waive`` and ``/ecos unwaive``. The buttons of a check have the same effect."""

from collections.abc import Iterator

from bot.basics.vocabulary import Instant, IssueId, ItemKind, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_feedback_argument
from bot.commands.command import Command, CommandText
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.pulls.checks.facts import DependenciesWaived, WaiverWithdrawn
from bot.features.pulls.checks.messages import NotAPull, UnwaiveConfirmed, WaiveConfirmed
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, CommandSubject, Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import list_dependencies
from bot.record.link import Provenance
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.text import Span
from bot.state import keys
from bot.state.feature_tables.waivers import WAIVERS
from bot.state.model import State
from bot.text.escape import MAX_QUOTE_CHARS
from bot.work.status_inputs import find_items_to_read_for_merge_dependencies

WAIVE_PERMISSION = Permission.WRITE
"""The permission needed to waive dependencies. It is the same that GitHub requires to merge."""


class Waive(Command):
    """The command ``/ecos waive``, which lets a pull request merge before its dependencies are done."""

    reason: CommandText | None = None


class Unwaive(Command):
    """The command ``/ecos unwaive``, which makes a pull request wait for its dependencies again."""


COMMAND_SPECS = (
    CommandSpec(
        value=Waive,
        opens_gate=True,
        group=CommandGroup.CHECKS,
        permission=WAIVE_PERMISSION,
        acting=True,
        slots=(ArgumentSlot.REASON,),
        build=lambda filled: Waive(filled.reason),
        words=lambda command: format_feedback_argument(command.reason),
        usage="/ecos waive [<reason>]",
        examples=("/ecos waive", "/ecos waive the library stays compatible"),
        places=IN_THREADS,
    ),
    CommandSpec(
        value=Unwaive,
        group=CommandGroup.CHECKS,
        permission=WAIVE_PERMISSION,
        acting=True,
        build=lambda _: Unwaive(),
        usage="/ecos unwaive",
        examples=("/ecos unwaive",),
        places=IN_THREADS,
    ),
)


def build_waiver_fact(
    item: IssueId, by: Provenance, at: Instant, state: State, reason: Span | None = None
) -> DependenciesWaived:
    """Return the fact that ``by`` waives all dependencies that the check of ``item`` shows."""
    pull = state.items.get(item)
    repository = state.repositories[item.repo].snapshot
    dependencies = list_dependencies(item, Audience(state, lambda _: None, "", repository))
    targets = tuple(dependency.item for dependency in dependencies)
    body = pull.body if pull else None
    # a webhook may arrive later than the command, and GitHub's times are whole seconds
    at = max((at, *(dependency.since for dependency in dependencies)))
    return DependenciesWaived(item=item, targets=targets, provenance=by, at=at, reason=reason, body=body)


def list_waiver_read_keys(item: IssueId, state: State) -> Iterator[str]:
    """Return the state keys that ``build_waiver_fact`` reads, besides the key of ``item``."""
    return map(keys.make_item_key, find_items_to_read_for_merge_dependencies(item, state))


def build_withdrawal_facts(item: IssueId, by: Provenance, state: State) -> tuple[WaiverWithdrawn, ...]:
    """Return the fact that ``by`` withdraws the waiver of ``item``, or nothing if it has no waiver."""
    return (WaiverWithdrawn(item, by),) if item in WAIVERS.of(state) else ()


def _handle_waive(command: Waive, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = _find_thread_pull(speaker, situation)
    if not isinstance(item, IssueId):
        return item
    typed_reason = command.reason
    reason = (
        Span(speaker.text, typed_reason.start, min(typed_reason.end, typed_reason.start + MAX_QUOTE_CHARS))
        if typed_reason
        else None
    )
    fact = build_waiver_fact(item, speaker.provenance, speaker.at, situation.known, reason)
    return CommandAnswer(WaiveConfirmed(len(fact.targets)), (fact,))


def _handle_unwaive(command: Unwaive, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = _find_thread_pull(speaker, situation)
    if not isinstance(item, IssueId):
        return item
    facts = build_withdrawal_facts(item, speaker.provenance, situation.known)
    return CommandAnswer(UnwaiveConfirmed(bool(facts)), facts)


def _find_thread_pull(speaker: Speaker, situation: Situation) -> IssueId | CommandAnswer:
    """Return the pull request in whose thread the command was written, or a refusal if it was written elsewhere."""
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="waive"))
    item = speaker.origin.item
    snapshot = situation.known.items.get(item)
    if snapshot is None or snapshot.kind is not ItemKind.PULL_REQUEST:
        return CommandAnswer(NotAPull(), failed=True)
    return item


_WAIVE_SUBJECT = CommandSubject(
    (None,), (LateCommandSkipReason.CLOSED, LateCommandSkipReason.EDITED, LateCommandSkipReason.PUSHED), matter="waiver"
)
_UNWAIVE_SUBJECT = CommandSubject((None,), matter="waiver", undoes=True)
COMMAND_HANDLERS = (
    CommandHandler(
        Waive,
        _handle_waive,
        reads=lambda _, here, state: list_waiver_read_keys(here, state) if here else (),
        subject=lambda _: _WAIVE_SUBJECT,
    ),
    CommandHandler(Unwaive, _handle_unwaive, subject=lambda _: _UNWAIVE_SUBJECT),
)
