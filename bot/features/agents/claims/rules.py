"""Decides who may claim, renew, release and finish an issue.

The rules are pure, and the same for comments, agents and the terminal. A claim lasts until an entry of the
log ends it. So a late call is refused only if somebody else could have taken over.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import DAY, FOREVER, HOUR, Duration, Instant, IssueId, Permission, Relation, TextId
from bot.features.agents.claims.barriers import WorkBarred
from bot.features.agents.claims.capacity import find_capacity_barrier
from bot.features.agents.claims.discoveries import filing
from bot.features.agents.claims.facts import (
    EXPIRED_CLAIMS,
    NOTES,
    AgentRegistered,
    ClaimEnded,
    ClaimRenewed,
    ClaimStaged,
    End,
    ItemClaimed,
    LapsesCleared,
    NoteAdded,
    has_lapses,
)
from bot.features.agents.claims.hold_facts import QuestionAnswered, StopLifted
from bot.features.agents.claims.inbounds import AgentChanged, WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefusalReason, WorkRefused
from bot.features.agents.claims.of_repairs import rules as repairs
from bot.features.agents.claims.of_repairs.facts import RepairBegun
from bot.features.agents.claims.of_repairs.second_run import doubt_failures
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.link import Link, Provenance
from bot.record.link_facts import LinkAddedByCommand
from bot.record.snapshots import Actor
from bot.state.feature_tables.attempts import InterventionReason, find_intervention_reason
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    ClaimStage,
    find_closing_pull,
    find_pull_that_lost_work,
)
from bot.state.feature_tables.consent import RequestKind, RequestNoted, WorkRequest
from bot.state.feature_tables.holds import QuestionAnswer, find_open_question, list_excess_release_times
from bot.state.feature_tables.repairs import is_open_same_repo_pull, is_persons_pull
from bot.state.feature_tables.shared_runs import find_last_dependency_merge_time
from bot.state.feature_tables.taken import find_taken_reason
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.work.manual_steps import is_manual_step
from bot.work.reasons import ReasonKind, WorkStatus
from bot.work.reasons import StatusReason as WorkReason
from bot.work.status import WorkModel, is_open_issue_in_served_repo

DEFAULT_AGENT_CLAIM_DURATION = HOUR
"""How long an agent's claim lasts without a sign of life, by default."""
DEFAULT_PERSON_CLAIM_DURATION = Duration(7 * DAY)
"""How long a person's claim lasts without a sign of life, by default."""
MAX_CLAIM_DURATION = Duration(30 * DAY)
"""The longest time that any claim may last without a sign of life."""
MAX_NOTES_PER_ISSUE = 200
"""The maximum number of notes that one issue can have."""


def decide_work_call(inbound: Inbound, situation: Situation) -> Decision:
    """Decide a call about an issue, or the registration of an agent. An answer without a message means success."""
    if isinstance(inbound, AgentChanged):
        return Decision((AgentRegistered(inbound.name, inbound.agent), TerminalCommandAnswered(())))
    if not isinstance(inbound, WorkCalled):
        return EMPTY_DECISION
    outcome = evaluate_work_call(inbound, situation.known, situation.now, is_maintainer=inbound.by == TERMINAL_HOLDER)
    if isinstance(outcome, WorkRefused):
        return Decision((TerminalCommandAnswered((outcome,)),))
    if barred := find_capacity_refusal(inbound, situation.known):
        return Decision((TerminalCommandAnswered((barred,)),))
    actions = (filing.build_file_issue_action(inbound),) if inbound.verb is WorkCallVerb.FILE else ()
    return Decision((*outcome, TerminalCommandAnswered(())), actions)


def evaluate_work_call(
    call: WorkCalled, state: State, now: Instant, *, is_maintainer: bool = False
) -> tuple[Fact, ...] | WorkRefused:
    """Return the facts that follow from ``call``, or its refusal.

    With ``is_maintainer``, the caller may also release the claims of others.
    """
    outcome = _evaluate_verb(call, state, now, is_maintainer) if call.item in state.items else WorkRefusalReason.NO_WORK
    if isinstance(outcome, WorkRefusalReason):
        return WorkRefused(call.item, outcome, find_taken_reason(call.item, state))
    if call.verb is WorkCallVerb.DONE:
        outcome += (*repairs.finish_repair(call, state), *doubt_failures(call.item, state, now))
    if call.waits:
        outcome += repairs.uncount_postponed_repair(call.item, state)
    if call.text and call.verb is not WorkCallVerb.FILE:
        if len(NOTES.of(state).get(call.item, ())) >= MAX_NOTES_PER_ISSUE:
            return WorkRefused(call.item, WorkRefusalReason.NOTES_FULL, find_taken_reason(call.item, state))
        return (NoteAdded(call.item, call.by, call.text), *outcome)
    return outcome


def find_capacity_refusal(call: WorkCalled, state: State) -> WorkBarred | None:
    """Return a refusal if ``call`` claims one more issue for an agent that has no room for it, else ``None``.

    The claims of a runner do not come here, since its slots limit them.
    """
    claim = CLAIMS.of(state).get(call.item)
    is_held_already = claim and claim.expires_at and claim.holder.is_same(call.by)
    if call.verb is not WorkCallVerb.CLAIM or is_held_already:
        return None
    barrier = find_capacity_barrier(call.by, call.out_of_reach, state)
    return WorkBarred(call.item, barrier, call.by.agent) if barrier else None


def find_status_refusal(call: WorkCalled, work: WorkModel, *, is_runner: bool = False) -> WorkRefused | None:
    """Return a refusal if the item's status, as the caller sees it, forbids the call, else ``None``.

    People may claim items that are not ready.
    """
    item = call.item
    claim = CLAIMS.of(work.state).get(call.item)
    if call.verb is WorkCallVerb.DONE:
        would_close_issue = claim is not None and claim.pull is None and call.pull is None
        is_unfinished = (
            would_close_issue
            and find_closing_pull(item, work.state) is None
            and work.find_reasons_against_closing(item)
        )
        return WorkRefused(item, WorkRefusalReason.UNFINISHED) if is_unfinished else None
    is_agents_claim = call.verb is WorkCallVerb.CLAIM and not _is_called_by_person(call)
    if is_agents_claim and not is_runner and call.pull and _is_only_for_runners(call.pull, work.state):
        return WorkRefused(item, WorkRefusalReason.NOT_READY)
    in_review = call.pull or (call.token and find_closing_pull(item, work.state))
    required_status = WorkStatus.IN_REVIEW if in_review else WorkStatus.READY
    if call.verb is not WorkCallVerb.CLAIM or _is_called_by_person(call) or work.get_status(item) is required_status:
        return None
    return WorkRefused(
        item, WorkRefusalReason.BLOCKED if work.find_reasons_against_closing(item) else WorkRefusalReason.NOT_READY
    )


def _is_only_for_runners(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` is a person's, or builds on an unmerged pull request of its shared run.

    Only a runner is sure to push one tested commit, and has the unmerged code.
    """
    return is_persons_pull(pull, state) or find_last_dependency_merge_time(pull, state) == FOREVER


def list_reasons_not_ready(item: IssueId, work: WorkModel) -> list[WorkReason]:
    """Return the reasons why ``item`` is not ready, other than that it is taken or is a master issue."""
    return [
        reason
        for reason in work.explain_status(item).reasons
        if reason.taken is None and reason.why is not ReasonKind.MASTER
    ]


def _is_called_by_person(call: WorkCalled) -> bool:
    return not call.by.agent or call.by == TERMINAL_HOLDER


def is_called_by_holder(call: WorkCalled, claim: Claim | None) -> bool:
    """Return whether ``call`` comes from the holder of ``claim``, in any instance, and has the claim's token."""
    return claim is not None and claim.holder.is_same_agent_or_person(call.by) and claim.token == call.token


def find_expired_claim(call: WorkCalled, state: State) -> Claim | None:
    """Return the expired claim that has the call's token, if nobody has claimed the issue since."""
    claim = EXPIRED_CLAIMS.of(state).get(call.item)
    return claim if is_called_by_holder(call, claim) else None


def find_resumable_claim(call: WorkCalled, state: State) -> Claim | None:
    """Return the caller's expired claim if the caller may take it back, else ``None``.

    That is allowed if the issue is free, or is in review with a pull request that may be the holder's own
    work.
    """
    claim = find_expired_claim(call, state)
    if claim is None or (obstacle := _find_claim_refusal_reason(call, state, is_person=False)) is None:
        return claim
    pull = find_closing_pull(call.item, state)
    if obstacle is not WorkRefusalReason.TAKEN or pull is None or not is_open_same_repo_pull(pull.id, state):
        return None
    may_be_own_pull = claim.was_made_by_time(pull.created_at) and claim.holder.may_be_author(pull.author)
    return claim if may_be_own_pull or pull.id == claim.pull else None


def _resume_expired_claim(call: WorkCalled, state: State) -> tuple[Fact, ...] | WorkRefusalReason:
    """Return the facts that give the caller its expired claim back, or the reason for refusing that.

    The token stays valid, since nobody had another one in between. The expiry still counts against the issue.
    """
    if (claim := find_resumable_claim(call, state)) is None:
        return WorkRefusalReason.NOT_HOLDER
    claimed = ItemClaimed(call.item, call.by, call.lasting or claim.lasting, claim.token)
    return (claimed, RepairBegun(call.item, call.pull)) if call.pull else (claimed,)


def _evaluate_verb(
    call: WorkCalled, state: State, now: Instant, is_maintainer: bool
) -> tuple[Fact, ...] | WorkRefusalReason:
    """Return the facts that the verb of ``call`` causes, or the reason for refusing it."""
    item = call.item
    claim = CLAIMS.of(state).get(call.item)
    is_holder = is_called_by_holder(call, claim)
    is_person = _is_called_by_person(call)
    hold_endings = tuple(_end_waits_for_person(call, state, now)) if is_person else ()
    if call.token is not None and not is_holder:
        return _resume_expired_claim(call, state) if call.verb is WorkCallVerb.CLAIM else WorkRefusalReason.NOT_HOLDER
    match call.verb:
        case WorkCallVerb.CLAIM if call.pull is not None:
            return repairs.begin_repair(call, call.lasting or DEFAULT_AGENT_CLAIM_DURATION, state, now)
        case WorkCallVerb.CLAIM:
            lasting = call.lasting or (DEFAULT_PERSON_CLAIM_DURATION if is_person else DEFAULT_AGENT_CLAIM_DURATION)
            return _find_claim_refusal_reason(call, state, is_person) or (
                *hold_endings,
                ItemClaimed(item, call.by, lasting),
            )
        case WorkCallVerb.NOTE:
            return ()
        case WorkCallVerb.FILE:
            return (
                (filing.IssueDiscovered(call.by),)
                if filing.count_remaining_filings(call.by, state, now)
                else WorkRefusalReason.BUDGET
            )
        case WorkCallVerb.RENEW if is_holder or (claim and claim.holder.is_same(call.by)):
            return (ClaimRenewed(item, call.lasting),)
        case WorkCallVerb.DONE if is_holder and call.pull is not None:
            provenance = Provenance(call.by.user, call.by.agent, Permission.TRIAGE)
            return (LinkAddedByCommand(Link(call.pull, Relation.CLOSES, item), None, provenance, now),)
        case WorkCallVerb.DONE if is_holder:
            staged = ClaimStaged(item, ClaimStage.DONE, how=call.text if call.posted else None)
            return () if claim and claim.pull else (ClaimRenewed(item), staged)
        case WorkCallVerb.RELEASE if is_holder or (claim and is_maintainer):
            return (ClaimEnded(item, End.RELEASED if is_holder else End.REMOVED, call.waits),)
        case WorkCallVerb.RELEASE if hold_endings and claim is None and not call.waits:
            return hold_endings
        case _:
            return (
                WorkRefusalReason.NO_TOKEN if claim and claim.holder.is_same(call.by) else WorkRefusalReason.NOT_HOLDER
            )


def identify_wait_for_person(item: IssueId, state: State) -> TextId | None:
    """Return an id of the wait for a person that releasing ``item`` would end.

    It is the text id of the open question, or an empty id for a stop, or if agents gave up. The result is
    ``None`` if there is no such wait, or if the release would end a claim instead.
    """
    if item in CLAIMS.of(state) or is_persons_pull(item, state):
        return None
    if question := find_open_question(item, state):
        return question.text
    return TextId("") if _waits_for_release(item, state) or has_lapses(item, state) else None


def _waits_for_release(item: IssueId, state: State) -> bool:
    """Return whether a person has stopped ``item``, or has taken its work out of its pull request."""
    is_stopped = find_intervention_reason(item, state) is InterventionReason.STOPPED
    return is_stopped or find_pull_that_lost_work(item, state) is not None


def _end_waits_for_person(call: WorkCalled, state: State, now: Instant) -> Iterator[Fact]:
    """Yield the facts by which a person's claim or release ends everything for which the issue waits for a person."""
    if is_persons_pull(call.item, state):  # Going on there takes write rights.
        return
    if has_lapses(call.item, state):
        yield LapsesCleared(call.item)
    person = None if call.by.agent else Actor(call.by.user, call.by.login)  # The terminal acts as an agent.
    if _waits_for_release(call.item, state):
        yield StopLifted(call.item)
        if person:
            yield RequestNoted(call.item, WorkRequest(RequestKind.RESUME, person, now, call.item))
    if find_open_question(call.item, state):
        yield QuestionAnswered(call.item, QuestionAnswer(call.by.login or str(call.by), now, by=person))


def _find_claim_refusal_reason(call: WorkCalled, state: State, is_person: bool) -> WorkRefusalReason | None:
    """Return the reason why the caller may not claim the issue, or ``None`` if it may.

    An agent is refused even if it holds the claim itself, since another process may have the same name.
    """
    if not is_open_issue_in_served_repo(call.item, state):
        return WorkRefusalReason.NO_WORK
    if not is_person and call.item in find_master_issues(state):
        return WorkRefusalReason.MASTER
    occupancy = find_taken_reason(call.item, state)
    on_hold = (
        find_open_question(call.item, state)
        or list_excess_release_times(call.item, state)
        or is_manual_step(call.item, state)
        or find_pull_that_lost_work(call.item, state)
    )
    if occupancy is None and on_hold and not is_person:
        return WorkRefusalReason.NOT_READY
    return None if occupancy is None or (is_person and occupancy.stage is ClaimStage.STUCK) else WorkRefusalReason.TAKEN
