"""Decides which issues may begin in a shared run and which have joined it, and records what each attempt delivered.

In a shared run, the issues of a plan share one pull request per repository. This module does no IO.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId, ItemState, RepoId
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.runs.branches import build_shared_branch_name
from bot.features.agents.runs.facts import EndCalled
from bot.features.agents.runs.shared_run_facts import (
    MemberBegun,
    MemberChanged,
    MemberLeft,
    TogetherCalled,
    WorkDelivered,
    WorkRestored,
)
from bot.features.agents.runs.turn import TurnCause
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.record.fact import TerminalCommandAnswered
from bot.record.inbound import Inbound
from bot.record.kind import Fact
from bot.state.feature_tables.holds import QUESTIONS
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.repairs import RepairReason, Request, get_repair_state
from bot.state.feature_tables.shared_runs import (
    MEMBERS_BY_PLAN_AND_REPO,
    SHARED_RUN_MEMBERS,
    SharedRunMember,
    TogetherChosen,
    find_first_member,
    find_joined_pull,
    has_active_shared_run,
    has_state,
    list_pull_members,
    list_run_members,
)
from bot.state.model import State
from bot.state.table_index import TableIndex
from bot.work.graph import find_reachable
from bot.work.shared_runs import list_unmerged_prerequisites, map_issues_to_plans_with_shared_runs
from bot.work.status import build_work_for_readers
from bot.work.status_inputs import find_items_to_read_for_status

_MEMBERS_BY_PULL_REPO = TableIndex(
    SHARED_RUN_MEMBERS, lambda _, member: member.pull and (member.plan, member.pull.repo)
)


def decide_together(inbound: Inbound, situation: Situation) -> Decision:
    """Record the operator's choice of whether the issues of a plan run together."""
    if not isinstance(inbound, TogetherCalled):
        return EMPTY_DECISION
    fact = TogetherChosen(inbound.item, inbound.by, inbound.together)
    return Decision((fact, TerminalCommandAnswered(())))


def find_wait_reason_in_shared_run(
    issue: IssueId, plan: IssueId, basis: Collection[IssueId], state: State
) -> TurnCause | None:
    """Return why ``issue`` must not begin in the shared run of ``plan`` now, or None if it may.

    ``basis`` lists the issues that ``issue`` builds on.
    """
    closed_pull = find_closed_pull(plan, issue.repo, state)
    # The first issue of a closed pull request goes on, so that a person is asked about it there.
    if closed_pull and find_first_member(closed_pull, state) != issue:
        return TurnCause.CLOSED_PULL
    for needed_pull in _list_unmerged_basis_pulls(issue, basis, state):
        graph = map_needed_repositories(plan, state)
        if issue.repo in find_reachable(needed_pull.repo, graph.__getitem__):
            return TurnCause.NEXT_OCCURRENCE
    return None


def find_closed_pull(plan: IssueId, repo: RepoId, state: State) -> IssueId | None:
    """Return the shared run's pull request in ``repo`` that was closed unmerged and still has open issues, if any."""
    pulls = {member.pull for member in _MEMBERS_BY_PULL_REPO.find_rows((plan, repo), state).values() if member.pull}
    closed_pulls = (pull for pull in pulls if has_state(pull, ItemState.CLOSED, state))
    return min((pull for pull in closed_pulls if find_first_member(pull, state)), default=None)


def find_open_pull(plan: IssueId, repo: RepoId, state: State) -> IssueId | None:
    """Return the shared run's pull request in ``repo`` that is open as far as ecos has read, if any."""
    members = list_run_members(plan, state).values()
    pulls = (member.pull for member in members if _is_member_in_progress(member, state))
    return max((pull for pull in pulls if pull and pull.repo == repo), default=None)


def map_needed_repositories(plan: IssueId, state: State) -> defaultdict[RepoId, set[RepoId]]:
    """Return the dependency graph between the repositories of the shared run of ``plan``.

    Each repository maps to the repositories whose unmerged work its pull request and its running attempts
    build on.
    """
    graph = defaultdict[RepoId, set[RepoId]](set)
    for issue, member in list_run_members(plan, state).items():
        if _is_member_in_progress(member, state):
            unmerged = (
                needed_pull for needed_pull in member.needs if not has_state(needed_pull, ItemState.MERGED, state)
            )
            graph[issue.repo].update(needed_pull.repo for needed_pull in unmerged)
    return graph


def needs_new_pull(issue: IssueId, plan: IssueId | None, state: State) -> bool:
    """Return whether work on ``issue`` needs a new pull request.

    It does unless the shared run of ``plan`` has a pull request in that repository, or is about to open one.
    """
    members = MEMBERS_BY_PLAN_AND_REPO.find_rows((plan, issue.repo), state) if plan else {}
    return not any(_is_member_in_progress(member, state) for member in members.values())


def _is_member_in_progress(member: SharedRunMember, state: State) -> bool:
    """Return whether the member's attempt is running or its pull request is open.

    A pull request that ecos does not know counts as open, since it may be too new to be known.
    """
    pull_snapshot = state.items.get(member.pull) if member.pull else None
    return pull_snapshot is None or pull_snapshot.is_open_pull


def _list_unmerged_basis_pulls(issue: IssueId, basis: Iterable[IssueId], state: State) -> tuple[IssueId, ...]:
    """Return the unmerged pull requests in other repositories that contain the work of the ``basis`` issues."""
    pulls = (find_joined_pull(blocker, state) for blocker in basis if blocker.repo != issue.repo)
    unmerged = {pull for pull in pulls if pull and not has_state(pull, ItemState.MERGED, state)}
    return tuple(sorted(unmerged))


def is_start_in_chosen_run(issue: IssueId, plan: IssueId | None, basis: Collection[IssueId], state: State) -> bool:
    """Return whether ``issue`` is to begin in the shared run of ``plan`` on top of ``basis``, or alone if that is None.

    This checks again, against the state of the log, what the service saw when it chose ``issue``.
    """
    if plan is None:
        return issue not in map_issues_to_plans_with_shared_runs(build_work_for_readers(state, None))
    members = list_run_members(plan, state)
    return has_active_shared_run(plan, state) and all(
        blocker in members and find_joined_pull(blocker, state) for blocker in basis
    )


def decide_member_start(
    issue: IssueId, plan: IssueId | None, basis: Collection[IssueId], state: State
) -> Iterator[Fact]:
    """Yield the facts that update the membership of ``issue`` in shared runs when a new attempt starts.

    The issue leaves its earlier shared run. It then begins in the run of ``plan``, or runs alone if ``plan``
    is None.
    """
    earlier_member = SHARED_RUN_MEMBERS.of(state).get(issue)
    if earlier_member and earlier_member.pull and has_state(earlier_member.pull, ItemState.CLOSED, state):
        # A person has answered the question about the closed pull request, and that holds for all of its issues.
        yield from map(MemberLeft, list_pull_members(earlier_member.pull, state))
    elif earlier_member:
        yield MemberLeft(issue)
    if plan:
        yield MemberBegun(issue, plan, _list_unmerged_basis_pulls(issue, basis, state))


def decide_member_end(
    call: EndCalled, issue: IssueId, pull: IssueId | None, state: State, now: Instant
) -> Iterator[Fact]:
    """Yield the facts that record the pushed commit and update the shared run when an attempt at ``issue`` ends.

    ``pull`` is the pull request that contains the work, or None if the attempt did not succeed.
    """
    member = SHARED_RUN_MEMBERS.of(state).get(issue)
    is_joining = member is not None and member.pull is None
    if pull is None:
        if is_joining:
            yield MemberLeft(issue)
        return
    if call.pushed:
        yield WorkDelivered(issue, call.pushed)
    removed = REMOVED_WORK.of(state).get(issue)
    if removed and removed.is_released and removed.pull == pull:
        yield WorkRestored(issue, pull)
    if member is None:
        return
    if is_joining:
        branch = call.branch or build_shared_branch_name(member.plan, issue.repo, state)
        yield MemberChanged(issue, replace(member, pull=pull, branch=branch, needs_retest=False))
        if member.needs_retest:
            yield build_retest_request(pull, str(call.token), state, now)
    if is_joining or call.pushed:
        yield from request_tests_of_dependents(issue, pull, str(call.token), state, now)


def request_tests_of_dependents(
    pushed_issue: IssueId, pushed_pull: IssueId, cause: str, state: State, now: Instant
) -> Iterator[Fact]:
    """Yield the facts that ask for new tests of all work that builds on ``pushed_pull``, directly or indirectly."""
    plan = SHARED_RUN_MEMBERS.of(state)[pushed_issue].plan
    graph = map_needed_repositories(plan, state)
    # No pull request may come to need one that needs it.
    own_repos = {pushed_pull.repo, *find_reachable(pushed_pull.repo, graph.__getitem__)}
    went_ahead = [
        issue for issue in _list_members_that_went_ahead(pushed_issue, plan, state) if issue.repo not in own_repos
    ]
    for issue in went_ahead:
        graph[issue.repo].add(pushed_pull.repo)
    pulls = set[IssueId]()
    for issue, member in list_run_members(plan, state).items():
        updated_member = _replace_closed_dependencies(member, pushed_pull, state)
        if issue in went_ahead:
            needs = tuple(sorted({*updated_member.needs, pushed_pull}))
            updated_member = replace(updated_member, needs=needs)
        is_dependent = pushed_pull.repo in find_reachable(issue.repo, graph.__getitem__)
        if is_dependent and member.pull is None:
            updated_member = replace(updated_member, needs_retest=True)
        elif is_dependent and member.pull and _is_member_in_progress(member, state):
            pulls.add(member.pull)
        if updated_member != member:
            yield MemberChanged(issue, updated_member)
    for pull in sorted(pulls):
        yield build_retest_request(pull, cause, state, now)


def _was_said_to_need_no_change(issue: IssueId, state: State) -> bool:
    return any(question.unchanged_in for question in QUESTIONS.of(state).get(issue, ()))


def _list_members_that_went_ahead(issue: IssueId, plan: IssueId, state: State) -> list[IssueId]:
    """List the members that depend on ``issue``, if they could begin while it was said to need no change."""
    if not _was_said_to_need_no_change(issue, state):
        return []
    work = build_work_for_readers(state, None)
    members = list_run_members(plan, state)
    return [member for member in members if issue in list_unmerged_prerequisites(member, work)]


def _replace_closed_dependencies(member: SharedRunMember, pull: IssueId, state: State) -> SharedRunMember:
    """Return ``member`` with ``pull`` in place of the closed pull requests of that repository that it builds on.

    The work of those closed pull requests is done again in ``pull``.
    """
    same_repo_pulls = (
        needed_pull for needed_pull in member.needs if needed_pull.repo == pull.repo and needed_pull != pull
    )
    closed_pulls = {needed_pull for needed_pull in same_repo_pulls if has_state(needed_pull, ItemState.CLOSED, state)}
    if not closed_pulls:
        return member
    return replace(member, needs=tuple(sorted({*member.needs, pull} - closed_pulls)))


def build_retest_request(pull: IssueId, cause: str, state: State, now: Instant) -> Fact:
    """Return the fact that asks to test ``pull`` again because a dependency has changed.

    ``cause`` tells this request from earlier ones.
    """
    request = Request(f"{RepairReason.DEPENDENCY_CHANGED}:{cause}", now)
    repair = get_repair_state(pull, state)
    other_requests = (other for other in repair.requests if other.flaw is not request.flaw)
    return RepairNoted(pull, replace(repair, requests=(*other_requests, request)))


def list_shared_run_items(plan: IssueId, state: State) -> set[IssueId]:
    """Return the issues and pull requests that a decision about the shared run of ``plan`` must read."""
    members = list_run_members(plan, state)
    pulls = {pull for member in members.values() for pull in (member.pull, *member.needs) if pull}
    items = {plan, *members, *pulls}
    if any(_was_said_to_need_no_change(issue, state) for issue in members):
        for issue in members:
            items.update(find_items_to_read_for_status(issue, state))
    return items
