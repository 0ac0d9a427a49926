"""Decides who begins in a joint run and who has joined it, and notes what each attempt delivered. Pure."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from enum import StrEnum

from bot.features.claims.repairs.facts import RepairNoted
from bot.features.claims.runs.branches import name_joint_branch
from bot.features.claims.runs.facts import EndCalled
from bot.features.claims.runs.joint_facts import (
    MemberBegun,
    MemberChanged,
    MemberLeft,
    TogetherCalled,
    TogetherChosen,
    WorkDelivered,
)
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import OperatorAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.joint_runs import (
    JOINT_RUN_MEMBERS,
    JointRunMember,
    find_first_member,
    find_joined_pull,
    has_active_joint_run,
    has_state,
    list_pull_members,
    list_run_members,
)
from bot.state.feature_tables.repairs import Flaw, Request, get_repair_state
from bot.state.model import State
from bot.vocabulary import Instant, IssueId, ItemState, RepoId
from bot.work.graph import find_reachable
from bot.work.joint import (
    can_begin_in_joint_run,
    list_unmerged_prerequisites,
    map_issues_to_joint_plans,
)
from bot.work.status import Work


class Wait(StrEnum):
    """Why an issue of a joint run does not begin now."""

    NEXT_ROUND = "next-round"
    """Two pull requests would wait for each other."""
    CLOSED_PULL = "closed-pull"
    """The run's pull request in its repository was closed, and a person has not yet said how to go on."""


def decide_together(inbound: Inbound, situation: Situation) -> Decision:
    """Record the operator's choice for a plan."""
    if not isinstance(inbound, TogetherCalled):
        return EMPTY_DECISION
    chosen = TogetherChosen(inbound.item, inbound.by, inbound.together)
    return Decision((chosen, OperatorAnswered(())))


def find_wait(
    issue: IssueId, plan: IssueId, basis: Collection[IssueId], state: State
) -> Wait | None:
    """Find why ``issue``, built on the issues ``basis``, must not begin in the run of ``plan``."""
    closed = find_closed_pull(plan, issue.repo, state)
    # The first issue of a closed pull request goes on, so that a person is asked about it there.
    if closed and find_first_member(closed, state) != issue:
        return Wait.CLOSED_PULL
    graph = map_needed_repositories(plan, state)
    for need in _list_needs(issue, basis, state):
        if issue.repo in find_reachable(need.repo, graph.__getitem__):
            return Wait.NEXT_ROUND
    return None


def map_next_round(work: Work) -> dict[IssueId, IssueId]:
    """Map the issues that only wait for the next round to their plan."""
    return {
        issue: plan
        for issue, plan in map_issues_to_joint_plans(work).items()
        if can_begin_in_joint_run(issue, plan, work)
        if find_wait(issue, plan, list_unmerged_prerequisites(issue, work), work.state)
        is Wait.NEXT_ROUND
    }


def find_closed_pull(plan: IssueId, repo: RepoId, state: State) -> IssueId | None:
    """Find the run's pull request in ``repo`` that was closed unmerged, and still has open issues."""
    pulls = {member.pull for member in list_run_members(plan, state).values() if member.pull}
    closed = (pull for pull in pulls if has_state(pull, ItemState.CLOSED, state))
    own = (pull for pull in closed if pull.repo == repo and find_first_member(pull, state))
    return min(own, default=None)


def map_needed_repositories(plan: IssueId, state: State) -> defaultdict[RepoId, set[RepoId]]:
    """Map each repository to those whose unmerged work its pull request and its running attempts build on."""
    graph = defaultdict[RepoId, set[RepoId]](set)
    for issue, member in list_run_members(plan, state).items():
        if _is_under_way(member, state):
            unmerged = (
                need for need in member.needs if not has_state(need, ItemState.MERGED, state)
            )
            graph[issue.repo].update(need.repo for need in unmerged)
    return graph


def opens_pull(issue: IssueId, plan: IssueId | None, state: State) -> bool:
    """Whether ``issue`` needs a new pull request: the run of ``plan`` has none there, and none is coming."""
    members = list_run_members(plan, state) if plan else {}
    return not any(
        other.repo == issue.repo and _is_under_way(member, state)
        for other, member in members.items()
    )


def _is_under_way(member: JointRunMember, state: State) -> bool:
    """Whether it runs, or its pull request is open. That may be too new to be known."""
    known = state.items.get(member.pull) if member.pull else None
    return known is None or known.is_open_pull


def _list_needs(issue: IssueId, basis: Iterable[IssueId], state: State) -> tuple[IssueId, ...]:
    pulls = (find_joined_pull(blocker, state) for blocker in basis if blocker.repo != issue.repo)
    unmerged = {pull for pull in pulls if pull and not has_state(pull, ItemState.MERGED, state)}
    return tuple(sorted(unmerged))


def is_start_allowed(
    issue: IssueId, plan: IssueId, basis: Collection[IssueId], state: State
) -> bool:
    """Check again, with the log's state, what the service saw when it chose ``issue``."""
    if not has_active_joint_run(plan, state):
        return False
    members = list_run_members(plan, state)
    if not all(blocker in members and find_joined_pull(blocker, state) for blocker in basis):
        return False
    return find_wait(issue, plan, basis, state) is None


def begin_member(
    issue: IssueId, plan: IssueId | None, basis: Collection[IssueId], state: State
) -> Iterator[Fact]:
    """Yield the facts of a new start of ``issue``: in the run of ``plan``, or else alone."""
    earlier = JOINT_RUN_MEMBERS.of(state).get(issue)
    if earlier and earlier.pull and has_state(earlier.pull, ItemState.CLOSED, state):
        # A person has answered the question about the closed pull request, and that holds for all of its issues.
        yield from map(MemberLeft, list_pull_members(earlier.pull, state))
    elif earlier:
        yield MemberLeft(issue)
    if plan:
        yield MemberBegun(issue, plan, _list_needs(issue, basis, state))


def end_member(
    call: EndCalled, issue: IssueId, pull: IssueId | None, state: State, now: Instant
) -> Iterator[Fact]:
    """Yield the facts of the end of an attempt at ``issue``, whose work is in ``pull`` if it succeeded."""
    member = JOINT_RUN_MEMBERS.of(state).get(issue)
    is_joining = member is not None and member.pull is None
    if pull is None:
        if is_joining:
            yield MemberLeft(issue)
        return
    if call.delivery:
        yield WorkDelivered(issue, call.delivery)
    if member is None:
        return
    if is_joining:
        branch = call.branch or name_joint_branch(member.plan)
        yield MemberChanged(issue, replace(member, pull=pull, branch=branch, needs_retest=False))
        if member.needs_retest:
            yield _request_tests(pull, call, state, now)
    if is_joining or call.delivery:
        yield from _update_dependents(member.plan, pull, call, state, now)


def _update_dependents(
    plan: IssueId, pushed: IssueId, call: EndCalled, state: State, now: Instant
) -> Iterator[Fact]:
    """Ask for new tests of the work that was built on ``pushed``, directly or not."""
    graph = map_needed_repositories(plan, state)
    pulls = set[IssueId]()
    for issue, member in list_run_members(plan, state).items():
        updated = _replace_closed_needs(member, pushed, state)
        is_dependent = pushed.repo in find_reachable(issue.repo, graph.__getitem__)
        if is_dependent and member.pull is None:
            updated = replace(updated, needs_retest=True)
        elif is_dependent and member.pull and _is_under_way(member, state):
            pulls.add(member.pull)
        if updated != member:
            yield MemberChanged(issue, updated)
    for pull in sorted(pulls):
        yield _request_tests(pull, call, state, now)


def _replace_closed_needs(member: JointRunMember, pull: IssueId, state: State) -> JointRunMember:
    """What was built on a closed pull request now needs ``pull``, in which that work is done again."""
    own = (need for need in member.needs if need.repo == pull.repo and need != pull)
    closed = {need for need in own if has_state(need, ItemState.CLOSED, state)}
    if not closed:
        return member
    return replace(member, needs=tuple(sorted({*member.needs, pull} - closed)))


def _request_tests(pull: IssueId, call: EndCalled, state: State, now: Instant) -> Fact:
    request = Request(f"{Flaw.DEPENDENCY_CHANGED}:{call.token}", now)
    repair = get_repair_state(pull, state)
    others = (other for other in repair.requests if other.flaw is not request.flaw)
    return RepairNoted(pull, replace(repair, requests=(*others, request)))


def list_run_items(plan: IssueId, state: State) -> set[IssueId]:
    """List the items that a decision about the run of ``plan`` reads."""
    members = list_run_members(plan, state)
    pulls = {pull for member in members.values() for pull in (member.pull, *member.needs) if pull}
    return {plan, *members, *pulls}
