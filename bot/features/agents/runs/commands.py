"""Defines the command ``/ecos stop``, which ends a runner's work on an issue.

Runners then stay away from the issue until ``/ecos release``.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.agents.claims.facts import ClaimEnded, End
from bot.features.agents.claims.hold_facts import QuestionSettled, StopLifted
from bot.features.agents.claims.messages import WorkRefusalReason, WorkRefused
from bot.features.agents.claims.of_repairs.rules import withdraw_push_requests
from bot.features.agents.runs.facts import RunLeftToPerson
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    find_other_repository,
    get_speaker_right,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.kind import Fact, kind
from bot.record.message import Message, MistakeKind, MistakeNoted
from bot.state.feature_tables.attempts import (
    AGENT_RUNS,
    InterventionReason,
    find_intervention_reason,
    is_claimed_by_runner,
)
from bot.state.feature_tables.claims import find_closing_items, list_issues_closed_by
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import is_push_allowed
from bot.state.feature_tables.shared_runs import find_first_member
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.text.mentions import ItemMention
from bot.work.status import can_work_go_on


class Stop(Command):
    """The command ``/ecos stop``, which ends a runner's work on an issue."""

    target: ItemMention | None = None


@kind("run-stopped")
class RunStopped(Message):
    """The reply that confirms that runners no longer work on ``item``."""

    item: IssueId


@kind("repair-withdrawn")
class RepairWithdrawn(Message):
    """The reply that confirms that the repair of the person's pull request ``item`` is called off."""

    item: IssueId


COMMAND_SPEC = CommandSpec(
    value=Stop,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda filled: Stop(filled.target),
    words=lambda command: item_words(command.target),
    usage="/ecos stop [<item>]",
    examples=("/ecos stop", "/ecos stop acme/api#31"),
)


def _resolve_issue_to_stop(item: IssueId, state: State) -> IssueId:
    """Return the issue of ``item`` if that is a runner's pull request, and otherwise ``item`` itself."""
    if first_member := find_first_member(item, state):
        return find_issue_for_repair(item, state) or first_member
    agent_runs = AGENT_RUNS.of(state)
    issues = (issue for issue in list_issues_closed_by(item, state) if issue.repo == item.repo)
    return next((issue for issue in issues if issue in agent_runs and agent_runs[issue].pull == item), item)


def _handle_stop(command: Stop, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.TRIAGE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "stop", "triage"))
    item = _resolve_issue_to_stop(item, state)
    withdrawn = [pull for pull in (item, *find_closing_items(item, state)) if pull.repo == item.repo]
    facts = tuple(fact for pull in withdrawn if is_push_allowed(pull, state) for fact in _call_off_repair(pull, state))
    if not can_work_go_on(item, state):
        return CommandAnswer(RepairWithdrawn(item) if facts else WorkRefused(item, WorkRefusalReason.NO_WORK), facts)
    facts += _end_claim_of_runner(item, state)
    return CommandAnswer(RunStopped(item), (*facts, RunLeftToPerson(item, InterventionReason.STOPPED)))


def _end_claim_of_runner(item: IssueId, state: State) -> tuple[Fact, ...]:
    return (ClaimEnded(item, End.REMOVED),) if is_claimed_by_runner(item, state) else ()


def _call_off_repair(pull: IssueId, state: State) -> Iterator[Fact]:
    """Yield the facts that give ``pull`` back to its person, without a hold that they would have to end."""
    yield from _end_claim_of_runner(pull, state)
    yield withdraw_push_requests(pull, state)
    if find_intervention_reason(pull, state):
        yield StopLifted(pull)
    if find_open_question(pull, state):
        yield QuestionSettled(pull)


def _list_read_keys(command: Stop, thread: IssueId | None, state: State) -> Iterator[str]:
    repository = state.repositories.get(thread.repo) if thread else None
    item = predict_command_item(command.target, thread, repository.snapshot, state) if thread and repository else None
    items = (item, _resolve_issue_to_stop(item, state), *find_closing_items(item, state)) if item else ()
    return map(make_item_key, items)


COMMAND_HANDLER = CommandHandler(
    Stop,
    _handle_stop,
    _list_read_keys,
    lambda command, *place: find_other_repository(command.target, *place),
    subject=lambda command: CommandSubject((command.target,), matter="work"),
)
