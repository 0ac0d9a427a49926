"""The commands in comments. A comment carries no token: its author is known."""

from collections.abc import Iterator
from typing import Any

from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_duration_argument, format_label_options
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command
from bot.commands.row import IN_THREADS, CommandGroup, CommandSpec
from bot.features.claims.barriers import Barrier, Barriers, WorkBarred
from bot.features.claims.facts import ConsentChanged
from bot.features.claims.inbounds import Verb, WorkCalled
from bot.features.claims.messages import ClaimedEarly, ConsentNoted, ReadyShown, Reason, WorkRefused
from bot.features.claims.rules import LONGEST, act, forbidden, hindrances, wait_version
from bot.frozen import dataclass, replace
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
from bot.record.message import MistakeKind, MistakeNoted, NotRun
from bot.record.observed import Hindrance
from bot.record.snapshots import Actor, RepositorySnapshot
from bot.state.feature_tables.agents import Consent, find_agent_by_name
from bot.state.feature_tables.claims import CLAIMS
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.text.mentions import Mention
from bot.text.skills import label_digest
from bot.vocabulary import Duration, IssueId, Permission, RepoId
from bot.work.grounds import find_status_inputs
from bot.work.status import build_work_for_readers


@dataclass(frozen=True, slots=True)
class Ready(Command):
    target: Mention | None = None
    labels: tuple[str, ...] = ()
    without: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Claim(Command):
    target: Mention | None = None
    duration: Duration | None = None


@dataclass(frozen=True, slots=True)
class Release(Command):
    target: Mention | None = None


@dataclass(frozen=True, slots=True)
class Done(Command):
    target: Mention | None = None


@dataclass(frozen=True, slots=True)
class Agent(Command):
    name: str
    stop: bool = False


OnIssue = Claim | Release | Done


def _row(value: Any, *aliases: str) -> CommandSpec[Any]:
    typed = f"/ecos {value.__name__.lower()}"
    return CommandSpec(
        value=value,
        group=CommandGroup.WORK,
        permission=Permission.TRIAGE,
        acting=True,
        slots=(ArgumentSlot.TARGET,),
        build=lambda filled: value(filled.target),
        words=lambda command: item_words(command.target),
        usage=f"{typed} [<item>]",
        examples=(typed, f"{typed} WAZAA#31"),
        has_more=value is Release,
        aliases=aliases,
        natural=tuple(f"/ecos {one}" for one in aliases[:1]),
    )


ROWS = (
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
        examples=("/ecos ready", "/ecos ready WAZAA#29", "/ecos ready --without-label docs"),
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
        words=lambda command: (
            *item_words(command.target),
            *format_duration_argument(command.duration),
        ),
        usage="/ecos claim [<item>] [for <hours>h|<days>d]",
        examples=("/ecos claim", "/ecos claim WAZAA#31 for 2d"),
        aliases=("assign me", "assign @me", "assign me to", "assign to me"),
        natural=("/ecos assign me",),
    ),
    _row(Release, "unassign me", "unassign @me"),
    _row(Done),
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


def _ready(command: Ready, speaker: Speaker, situation: Situation) -> CommandAnswer:
    plan = (
        resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
        if command.target
        else None
    )
    worker = str(build_claim_holder(speaker, situation.known))
    if isinstance(plan, MistakeNoted):
        return CommandAnswer(plan)
    required_labels = tuple(map(label_digest, command.labels))
    excluded_labels = tuple(map(label_digest, command.without))
    return CommandAnswer(ReadyShown(plan, worker, required_labels, excluded_labels))


def _act(command: OnIssue, speaker: Speaker, situation: Situation) -> CommandAnswer:
    state = situation.known
    verb = Verb(type(command).__name__.lower())
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    right = get_speaker_right(item.repo, speaker, situation)
    if not right.is_at_least(Permission.TRIAGE):
        return CommandAnswer(
            MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, verb.value, "triage")
        )
    if speaker.shown not in (None, wait_version(item, state)):
        return CommandAnswer(MistakeNoted(MistakeKind.NO_SUCH_ITEM))
    by = build_claim_holder(speaker, state)
    claim = CLAIMS.of(state).get(item)
    if (
        verb is Verb.RELEASE
        and claim
        and claim.holder.agent
        and speaker.is_late_and_written_before(claim.began)
    ):
        return CommandAnswer(NotRun(Hindrance.OVERRULED, verb.value))
    if claim and claim.holder.is_same_agent_or_person(
        by
    ):  # A comment does not name the agent's instance.
        by = replace(by, instance=claim.holder.instance)
    token = claim.token if claim and claim.holder.is_same(by) else None
    duration = command.duration if isinstance(command, Claim) else None
    if duration and duration > LONGEST:
        return CommandAnswer(WorkRefused(item, Reason.TOO_LONG))
    call = WorkCalled(
        item, Verb.RENEW if verb is Verb.CLAIM and token else verb, by, token, duration
    )
    its_user = claim is not None and claim.holder.has_login(by.login)
    done = act(
        call, state, situation.now, maintainer=its_user or right.is_at_least(Permission.MAINTAIN)
    )
    if isinstance(done, WorkRefused):
        return CommandAnswer(done)
    state = (
        situation.with_facts_applied(done).known
        if call.verb is Verb.CLAIM and not by.agent
        else state
    )
    work = build_work_for_readers(
        state, speaker.repository.id if speaker.repository else None, situation.now
    )
    if refused := forbidden(call, work):
        return CommandAnswer(refused)
    if call.verb is Verb.CLAIM and (barrier := _barrier(call, situation)):
        return CommandAnswer(WorkBarred(item, barrier, by.agent))
    early = call.verb is Verb.CLAIM and hindrances(item, work)
    return CommandAnswer(ClaimedEarly(item) if early else None, done)


def _barrier(call: WorkCalled, situation: Situation) -> Barrier | None:
    """For an agent's bot account. A decision sees only the claims of its item, so other capacities are not checked."""
    state = situation.known.create_branch()
    state.app = situation.observed.app  # A slice of the state does not include the App.
    barriers = Barriers(call.by, state)
    return Barrier.PAUSED if barriers.capacity == 0 else barriers.at(call.item)


def _reads(command: OnIssue, here: IssueId | None, state: State) -> Iterator[str]:
    home = state.repositories.get(here.repo) if here else None
    item = (
        predict_command_item(command.target, here, home.snapshot, state) if here and home else None
    )
    return map(make_item_key, find_status_inputs(item, state) if item else ())


def _elsewhere(
    command: OnIssue, where: RepositorySnapshot | None, state: State
) -> Iterator[RepoId]:
    return find_other_repository(command.target, where, state)


def _describe_subject(command: OnIssue) -> CommandSubject:
    items = (command.target,)
    match command:
        case Claim():
            return CommandSubject(items, (Hindrance.CLOSED,), matter="work", lasts=command.duration)
        case Release():
            return CommandSubject(items, matter="work", undoes=True)
        case Done():
            return CommandSubject(
                items, (Hindrance.CLOSED, Hindrance.REOPENED, Hindrance.EDITED), matter="work"
            )


def _describe_consent(command: Agent) -> CommandSubject:
    return CommandSubject(matter=f"agent {command.name.casefold()}", undoes=command.stop)


def _consent(command: Agent, speaker: Speaker, situation: Situation) -> CommandAnswer:
    agent = find_agent_by_name(command.name, situation.known)
    by = speaker.provenance
    if speaker.origin is None:
        return CommandAnswer(MistakeNoted(MistakeKind.NO_THREAD, command="agent"))
    if agent is None or (agent.user or "").casefold() != by.login.casefold():
        return CommandAnswer(ConsentNoted(), failed=True)
    consent = None if command.stop else Consent(agent, Actor(by.by, by.login))
    return CommandAnswer(
        ConsentNoted(agent.name, not command.stop), (ConsentChanged(agent.name, consent),)
    )


MEANINGS = (
    CommandHandler(Ready, _ready),
    CommandHandler(Claim, _act, _reads, _elsewhere, subject=_describe_subject),
    CommandHandler(Release, _act, _reads, _elsewhere, subject=_describe_subject),
    CommandHandler(Done, _act, _reads, _elsewhere, subject=_describe_subject),
    CommandHandler(Agent, _consent, subject=_describe_consent),
)
