"""Defines the comment commands ``/ecos ready``, ``claim``, ``release``, ``done`` and ``agent``.

A comment carries no claim token, since its author is known.
"""

from collections.abc import Iterator
from typing import Any

from bot.basics.record import replace
from bot.basics.vocabulary import Duration, IssueId, Permission, RepoId
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_duration_argument, format_label_options
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command
from bot.commands.command_spec import IN_THREADS, CommandGroup, CommandSpec
from bot.features.agents.claims.barriers import BarrierChecker, WorkBarred
from bot.features.agents.claims.capacity import list_claims_out_of_reach
from bot.features.agents.claims.facts import ConsentChanged
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import (
    ClaimedEarly,
    ConsentNoted,
    PlanStillStopped,
    ReadyShown,
    WorkRefusalReason,
    WorkRefused,
)
from bot.features.agents.claims.rules import (
    MAX_CLAIM_DURATION,
    evaluate_work_call,
    find_capacity_refusal,
    find_status_refusal,
    identify_wait_for_person,
    list_reasons_not_ready,
)
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    build_claim_holder,
    find_other_repository,
    get_speaker_right,
    predict_command_item,
    resolve_command_item,
)
from bot.orchestrator.inputs.situation import Situation
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.snapshots import Actor, RepositorySnapshot
from bot.state.feature_tables.agents import AgentConsent, find_agent_by_name, find_agent_repositories
from bot.state.feature_tables.claims import CLAIMS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.text.mentions import ItemMention
from bot.text.skills import hash_label_as_skill
from bot.work.status import build_work_for_readers
from bot.work.status_inputs import find_items_to_read_for_status
from bot.work.stops import find_stopped_plan


class Ready(Command):
    """The command ``/ecos ready``, which lists the issues that can be started."""

    target: ItemMention | None = None
    labels: tuple[str, ...] = ()
    without: tuple[str, ...] = ()


class Claim(Command):
    """The command ``/ecos claim``, which takes an issue or renews the claim on it."""

    target: ItemMention | None = None
    duration: Duration | None = None


class Release(Command):
    """The command ``/ecos release``, which gives up the claim on an issue."""

    target: ItemMention | None = None


class Done(Command):
    """The command ``/ecos done``, which says that a claimed issue is finished."""

    target: ItemMention | None = None


class Agent(Command):
    """The command ``/ecos agent``, which gives or withdraws consent that an agent acts with the speaker's rights."""

    name: str
    stop: bool = False


IssueCommand = Claim | Release | Done


def _build_command_spec(command_class: Any, *aliases: str) -> CommandSpec[Any]:
    """Build the spec of a command whose only argument is an optional item."""
    invocation = f"/ecos {command_class.__name__.lower()}"
    return CommandSpec(
        value=command_class,
        group=CommandGroup.WORK,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET,),
        build=lambda filled: command_class(filled.target),
        words=lambda command: item_words(command.target),
        usage=f"{invocation} [<item>]",
        examples=(invocation, f"{invocation} acme/api#31"),
        has_more=command_class is Release,
        closes_items=command_class is Done,
        aliases=aliases,
        natural=tuple(f"/ecos {alias}" for alias in aliases[:1]),
    )


COMMAND_SPECS = (
    CommandSpec(
        value=Ready,
        common=True,
        group=CommandGroup.WORK,
        permission=Permission.READ,
        acting=False,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.LABEL, ArgumentSlot.WITHOUT_LABEL),
        build=lambda filled: Ready(filled.target, filled.label or (), filled.without_label or ()),
        words=lambda command: (
            *item_words(command.target),
            *format_label_options("--label", command.labels),
            *format_label_options("--without-label", command.without),
        ),
        usage="/ecos ready [<item>] [--label <name>] [--without-label <name>]",
        examples=("/ecos ready", "/ecos ready acme/api#29", "/ecos ready --without-label docs"),
        aliases=("next",),
        natural=("/ecos next",),
    ),
    CommandSpec(
        value=Claim,
        common=True,
        group=CommandGroup.WORK,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET, ArgumentSlot.DURATION),
        build=lambda filled: Claim(filled.target, filled.duration),
        words=lambda command: (*item_words(command.target), *format_duration_argument(command.duration)),
        usage="/ecos claim [<item>] [for <hours>h|<days>d]",
        examples=("/ecos claim", "/ecos claim acme/api#31 for 2d"),
        aliases=("assign me", "assign @me", "assign me to", "assign to me"),
        natural=("/ecos assign me",),
    ),
    _build_command_spec(Release, "unassign me", "unassign @me"),
    _build_command_spec(Done),
    CommandSpec(
        value=Agent,
        group=CommandGroup.WORK,
        permission=Permission.READ,
        acting=True,
        slots=(ArgumentSlot.WHAT, ArgumentSlot.STOP),
        needs=(ArgumentSlot.WHAT,),
        build=lambda filled: Agent(filled.what or "", bool(filled.stop)),
        words=lambda command: (command.name, "--stop" if command.stop else None),
        usage="/ecos agent <name> [--stop]",
        examples=("/ecos agent builder", "/ecos agent builder --stop"),
        places=IN_THREADS,
    ),
)


def _handle_ready(command: Ready, speaker: Speaker, situation: Situation) -> CommandAnswer:
    plan = (
        resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
        if command.target
        else None
    )
    worker = str(build_claim_holder(speaker, situation.known))
    if isinstance(plan, MistakeNoted):
        return CommandAnswer(plan)
    required_labels = tuple(map(hash_label_as_skill, command.labels))
    excluded_labels = tuple(map(hash_label_as_skill, command.without))
    return CommandAnswer(ReadyShown(plan, worker, required_labels, excluded_labels))


def _handle_issue_command(command: IssueCommand, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Carry out ``/ecos claim``, ``/ecos release`` or ``/ecos done``, or answer with a refusal."""
    state = situation.known
    verb = WorkCallVerb(type(command).__name__.lower())
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    right = get_speaker_right(item.repo, speaker, situation)
    if not right.is_at_least(Permission.TRIAGE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, verb.value, "triage"))
    if speaker.shown not in (None, identify_wait_for_person(item, state)):
        return CommandAnswer(MistakeNoted(MistakeKind.NO_SUCH_ITEM))
    caller = build_claim_holder(speaker, state)
    claim = CLAIMS.of(state).get(item)
    if (
        verb is WorkCallVerb.RELEASE
        and claim
        and claim.holder.agent
        and speaker.is_late_and_written_before(claim.began)
    ):
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.OVERRULED, verb.value))
    if claim and claim.holder.is_same_agent_or_person(caller):  # A comment does not name the agent's instance.
        caller = replace(caller, instance=claim.holder.instance)
    token = claim.token if claim and claim.holder.is_same(caller) else None
    duration = command.duration if isinstance(command, Claim) else None
    if duration and duration > MAX_CLAIM_DURATION:
        return CommandAnswer(WorkRefused(item, WorkRefusalReason.TOO_LONG))
    call = WorkCalled(
        item, WorkCallVerb.RENEW if verb is WorkCallVerb.CLAIM and token else verb, caller, token, duration
    )
    is_holders_account = claim is not None and claim.holder.has_login(caller.login)
    outcome = evaluate_work_call(
        call, state, situation.now, is_maintainer=is_holders_account or right.is_at_least(Permission.MAINTAIN)
    )
    if isinstance(outcome, WorkRefused):
        return CommandAnswer(outcome)
    state = (
        situation.with_facts_applied(outcome).known if call.verb is WorkCallVerb.CLAIM and not caller.agent else state
    )
    work = build_work_for_readers(state, speaker.repository.id if speaker.repository else None, situation.now)
    if refusal := find_status_refusal(call, work):
        return CommandAnswer(refusal)
    if call.verb is WorkCallVerb.CLAIM and (barred := _find_agent_refusal(call, situation)):
        return CommandAnswer(barred)
    if call.verb is WorkCallVerb.RELEASE and find_stopped_plan(item, work):
        return CommandAnswer(PlanStillStopped(item), outcome)
    is_unready = call.verb is WorkCallVerb.CLAIM and list_reasons_not_ready(item, work)
    return CommandAnswer(ClaimedEarly(item) if is_unready else None, outcome)


def _find_agent_refusal(call: WorkCalled, situation: Situation) -> WorkBarred | None:
    """Return the refusal if a barrier keeps an agent's bot account from claiming the issue by a comment."""
    state = situation.known.create_branch()
    state.app = situation.observed.app  # A slice of the state does not include the App.
    agent = find_agent_by_name(call.by.agent, state)
    if agent is None:
        return None
    repositories = find_agent_repositories(agent, state)
    call = replace(call, out_of_reach=list_claims_out_of_reach(agent.name, repositories, state))
    if barred := find_capacity_refusal(call, state):
        return barred
    barrier = BarrierChecker(call.by, state).find_barrier(call.item)
    return WorkBarred(call.item, barrier, agent.name) if barrier else None


def _list_read_keys(command: IssueCommand, thread: IssueId | None, state: State) -> Iterator[str]:
    repository = state.repositories.get(thread.repo) if thread else None
    item = predict_command_item(command.target, thread, repository.snapshot, state) if thread and repository else None
    return map(make_item_key, find_items_to_read_for_status(item, state) if item else ())


def _list_other_repositories(
    command: IssueCommand, repository: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    """Yield the repository of the command's target if it is not the one in which the command was written."""
    return find_other_repository(command.target, repository, state)


def _build_issue_command_subject(command: IssueCommand) -> CommandSubject:
    """Return what the command refers to, and which changes keep it from running if it is read late."""
    items = (command.target,)
    match command:
        case Claim():
            return CommandSubject(items, (LateCommandSkipReason.CLOSED,), matter="work", lasts=command.duration)
        case Release():
            return CommandSubject(items, matter="work", undoes=True)
        case Done():
            return CommandSubject(
                items,
                (LateCommandSkipReason.CLOSED, LateCommandSkipReason.REOPENED, LateCommandSkipReason.EDITED),
                matter="work",
            )


def _build_agent_command_subject(command: Agent) -> CommandSubject:
    return CommandSubject(matter=f"agent {command.name.casefold()}", undoes=command.stop)


def _handle_agent_consent(command: Agent, speaker: Speaker, situation: Situation) -> CommandAnswer:
    agent = find_agent_by_name(command.name, situation.known)
    provenance = speaker.provenance
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="agent"))
    if agent is None or (agent.user or "").casefold() != provenance.login.casefold():
        return CommandAnswer(ConsentNoted(), failed=True)
    consent = None if command.stop else AgentConsent(agent, Actor(provenance.by, provenance.login))
    return CommandAnswer(ConsentNoted(agent.name, not command.stop), (ConsentChanged(agent.name, consent),))


COMMAND_HANDLERS = (
    CommandHandler(Ready, _handle_ready),
    CommandHandler(
        Claim,
        _handle_issue_command,
        _list_read_keys,
        _list_other_repositories,
        subject=_build_issue_command_subject,
        in_sequence=True,
    ),
    CommandHandler(
        Release,
        _handle_issue_command,
        _list_read_keys,
        _list_other_repositories,
        subject=_build_issue_command_subject,
        in_sequence=True,
    ),
    CommandHandler(
        Done,
        _handle_issue_command,
        _list_read_keys,
        _list_other_repositories,
        subject=_build_issue_command_subject,
        in_sequence=True,
    ),
    CommandHandler(Agent, _handle_agent_consent, subject=_build_agent_command_subject),
)
