"""Who may claim, renew, release and finish an issue. Pure; the same for comments, agents and the terminal.

A claim lasts until an entry of the log ends it. So a late act is refused only if another one could have taken over.
"""

from collections.abc import Iterator

from bot.features.claims.discoveries import filing
from bot.features.claims.facts import (
    LAPSED,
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
from bot.features.claims.hold_facts import QuestionAnswered, StopLifted
from bot.features.claims.inbounds import AgentChanged, Verb, WorkCalled
from bot.features.claims.messages import Reason, WorkRefused
from bot.features.claims.repairs import rules as repairs
from bot.features.claims.repairs.facts import RepairBegun
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import Inbound
from bot.record.link import Link, LinkDeclared, Provenance
from bot.state.feature_tables.attempts import InterventionReason, find_intervention_reason
from bot.state.feature_tables.claims import (
    CLAIMS,
    TERMINAL_HOLDER,
    Claim,
    ClaimStage,
    find_closing_pull,
    find_taken_reason,
)
from bot.state.feature_tables.holds import (
    QuestionAnswer,
    find_open_question,
    list_excess_release_times,
)
from bot.state.feature_tables.joint_runs import find_last_dependency_merge_time
from bot.state.feature_tables.repairs import is_open_same_repo_pull
from bot.state.model import State
from bot.state.repo_settings import find_master_issues
from bot.vocabulary import (
    DAY,
    FOREVER,
    HOUR,
    Duration,
    Instant,
    IssueId,
    Permission,
    Relation,
    TextId,
)
from bot.work.reasons import ReasonKind, Status
from bot.work.reasons import StatusReason as WorkReason
from bot.work.status import Work, is_workable

FOR_AGENTS = HOUR
FOR_PEOPLE = Duration(7 * DAY)
LONGEST = Duration(30 * DAY)
"""How long a claim lasts without a sign of life: the two defaults, and the maximum."""
MOST_NOTES = 200
"""The most notes of one issue."""


def called(inbound: Inbound, situation: Situation) -> Decision:
    """Answer a call; an answer without a message says that it was done."""
    if isinstance(inbound, AgentChanged):
        return Decision((AgentRegistered(inbound.name, inbound.agent), OperatorAnswered(())))
    if not isinstance(inbound, WorkCalled):
        return EMPTY_DECISION
    done = act(inbound, situation.known, situation.now, maintainer=inbound.by == TERMINAL_HOLDER)
    if isinstance(done, WorkRefused):
        return Decision((OperatorAnswered((done,)),))
    actions = (filing.action_for(inbound),) if inbound.verb is Verb.FILE else ()
    return Decision((*done, OperatorAnswered(())), actions)


def act(
    call: WorkCalled, state: State, now: Instant, *, maintainer: bool = False
) -> tuple[Fact, ...] | WorkRefused:
    """The facts that follow from ``call``. A ``maintainer`` may also release the claims of others."""
    done = _facts(call, state, now, maintainer) if call.item in state.items else Reason.NO_WORK
    if isinstance(done, Reason):
        return WorkRefused(call.item, done, find_taken_reason(call.item, state))
    if call.verb is Verb.DONE:
        done += repairs.finished(call, state)
    if call.waits:
        done += repairs.postponed(call.item, state)
    if call.text and call.verb is not Verb.FILE:
        if len(NOTES.of(state).get(call.item, ())) >= MOST_NOTES:
            return WorkRefused(call.item, Reason.NOTES_FULL, find_taken_reason(call.item, state))
        return (NoteAdded(call.item, call.by, call.text), *done)
    return done


def forbidden(call: WorkCalled, work: Work, *, is_runner: bool = False) -> WorkRefused | None:
    """The refusal if the item's status, as the caller sees it, forbids the call. People may claim unready items."""
    item = call.item
    claim = CLAIMS.of(work.state).get(call.item)
    if call.verb is Verb.DONE:
        closes = claim is not None and claim.pull is None and call.pull is None
        unfinished = (
            closes
            and find_closing_pull(item, work.state) is None
            and work.find_reasons_against_closing(item)
        )
        return WorkRefused(item, Reason.UNFINISHED) if unfinished else None
    is_agents_claim = call.verb is Verb.CLAIM and not _is_person(call)
    if (
        is_agents_claim
        and not is_runner
        and call.pull
        and _builds_on_unmerged(call.pull, work.state)
    ):
        return WorkRefused(item, Reason.NOT_READY)
    in_review = call.pull or (call.token and find_closing_pull(item, work.state))
    wanted = Status.IN_REVIEW if in_review else Status.READY
    if call.verb is not Verb.CLAIM or _is_person(call) or work.get_status(item) is wanted:
        return None
    return WorkRefused(
        item, Reason.BLOCKED if work.find_reasons_against_closing(item) else Reason.NOT_READY
    )


def _builds_on_unmerged(pull: IssueId, state: State) -> bool:
    """Only a runner has the code that such a pull request of a joint run needs."""
    return find_last_dependency_merge_time(pull, state) == FOREVER


def hindrances(item: IssueId, work: Work) -> list[WorkReason]:
    """The reasons why ``item`` is not ready, other than being taken."""
    return [
        one
        for one in work.explain_status(item).reasons
        if one.taken is None and one.why is not ReasonKind.MASTER
    ]


def _is_person(call: WorkCalled) -> bool:
    return not call.by.agent or call.by == TERMINAL_HOLDER


def holds(call: WorkCalled, claim: Claim | None) -> bool:
    return (
        claim is not None
        and claim.holder.is_same_agent_or_person(call.by)
        and claim.token == call.token
    )


def lapsed(call: WorkCalled, state: State) -> Claim | None:
    """The expired claim that has the call's token, if nobody has claimed the issue since."""
    claim = LAPSED.of(state).get(call.item)
    return claim if holds(call, claim) else None


def resumable(call: WorkCalled, state: State) -> Claim | None:
    """The :func:`lapsed` claim, if its issue is free, or in review with what may be the holder's own work."""
    claim = lapsed(call, state)
    if claim is None or (obstacle := _obstacle(call, state, person=False)) is None:
        return claim
    pull = find_closing_pull(call.item, state)
    if obstacle is not Reason.TAKEN or pull is None or not is_open_same_repo_pull(pull.id, state):
        return None
    made = claim.was_made_by_time(pull.created_at) and claim.holder.may_be_author(pull.author)
    return claim if made or pull.id == claim.pull else None


def _resumed(call: WorkCalled, state: State) -> tuple[Fact, ...] | Reason:
    """The token stays valid, since nobody had another in between. The lapse still counts."""
    if (claim := resumable(call, state)) is None:
        return Reason.NOT_HOLDER
    claimed = ItemClaimed(call.item, call.by, call.lasting or claim.lasting, claim.token)
    return (claimed, RepairBegun(call.item, call.pull)) if call.pull else (claimed,)


def _facts(
    call: WorkCalled, state: State, now: Instant, maintainer: bool
) -> tuple[Fact, ...] | Reason:
    item = call.item
    claim = CLAIMS.of(state).get(call.item)
    held = holds(call, claim)
    person = _is_person(call)
    cleared = tuple(_cleared(call, state, now)) if person else ()
    if call.token is not None and not held:
        return _resumed(call, state) if call.verb is Verb.CLAIM else Reason.NOT_HOLDER
    match call.verb:
        case Verb.CLAIM if call.pull is not None:
            return repairs.begun(call, call.lasting or FOR_AGENTS, state, now)
        case Verb.CLAIM:
            lasting = call.lasting or (FOR_PEOPLE if person else FOR_AGENTS)
            return _obstacle(call, state, person) or (*cleared, ItemClaimed(item, call.by, lasting))
        case Verb.NOTE:
            return ()
        case Verb.FILE:
            return (
                (filing.IssueDiscovered(call.by),)
                if filing.left(call.by, state, now)
                else Reason.BUDGET
            )
        case Verb.RENEW if held or (claim and claim.holder.is_same(call.by)):
            return (ClaimRenewed(item, call.lasting),)
        case Verb.DONE if held and call.pull is not None:
            by = Provenance(call.by.user, call.by.agent, Permission.TRIAGE)
            return (LinkDeclared(Link(call.pull, Relation.CLOSES, item), None, by, now),)
        case Verb.DONE if held:
            staged = ClaimStaged(item, ClaimStage.DONE, how=call.text if call.posted else None)
            return () if claim and claim.pull else (ClaimRenewed(item), staged)
        case Verb.RELEASE if held or (claim and maintainer):
            return (ClaimEnded(item, End.RELEASED if held else End.REMOVED, call.waits),)
        case Verb.RELEASE if cleared and claim is None and not call.waits:
            return cleared
        case _:
            return Reason.NO_TOKEN if claim and claim.holder.is_same(call.by) else Reason.NOT_HOLDER


def wait_version(item: IssueId, state: State) -> TextId | None:
    """Names the wait for a person that a release would end: the open question, or empty for a stop without one.

    ``None`` if there is no such wait, or the release would end a claim instead.
    """
    if item in CLAIMS.of(state):
        return None
    if question := find_open_question(item, state):
        return question.text
    return (
        TextId("") if find_intervention_reason(item, state) is InterventionReason.STOPPED else None
    )


def _cleared(call: WorkCalled, state: State, now: Instant) -> Iterator[Fact]:
    """A person's claim or release ends each wait for a person."""
    if has_lapses(call.item, state):
        yield LapsesCleared(call.item)
    if find_intervention_reason(call.item, state) is InterventionReason.STOPPED:
        yield StopLifted(call.item)
    if find_open_question(call.item, state):
        yield QuestionAnswered(call.item, QuestionAnswer(call.by.login or str(call.by), now))


def _obstacle(call: WorkCalled, state: State, person: bool) -> Reason | None:
    """Why a claim is refused. Even an agent's own claim refuses it: another process may have the same name."""
    if not is_workable(call.item, state):
        return Reason.NO_WORK
    if not person and call.item in find_master_issues(state):
        return Reason.MASTER
    known = find_taken_reason(call.item, state)
    on_hold = find_open_question(call.item, state) or list_excess_release_times(call.item, state)
    if known is None and on_hold and not person:
        return Reason.NOT_READY
    return None if known is None or (person and known.stage is ClaimStage.STUCK) else Reason.TAKEN
