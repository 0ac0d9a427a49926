"""Fills the facts of a merge from the state, without asking GitHub. Pure."""

from collections.abc import Collection

from bot.basics.record import replace
from bot.basics.vocabulary import FOREVER, Instant, IssueId, PinStage
from bot.features.pulls.merging.checks.check_reports import PullChecks
from bot.features.pulls.merging.guards.pull_facts import MergeFacts, PullFacts, PullState
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues
from bot.features.pulls.merging.observed.later_words import is_overruled
from bot.features.pulls.merging.observed.pending_repairs import find_item_with_pending_repair
from bot.features.pulls.merging.request.candidate import MergeCandidate
from bot.features.pulls.merging.request.dependencies import (
    list_issues_of_pull,
    list_items_finished_by,
    list_needed_items,
    map_dependents,
    select_prerequisites,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.dependency_report import list_dependencies
from bot.state.feature_tables.branch_inspections import is_head_unread
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.ci_runs import judge_stored_checks
from bot.state.feature_tables.landings import LANDINGS, BranchHealth
from bot.state.feature_tables.merges import GitHubOnly, MergeRequest, RequestedPull
from bot.state.feature_tables.pin_test_installs import awaits_repair_of_pins
from bot.state.feature_tables.pull_tests import find_pin_obstacle, find_pin_stage, list_unmerged_libraries
from bot.state.feature_tables.removed_work import list_removed_issues
from bot.state.feature_tables.repair_causes import list_open_repair_requests
from bot.state.feature_tables.repairs import RepairReason
from bot.state.feature_tables.shared_runs import find_last_dependency_merge_time
from bot.state.model import State
from bot.work.closing import is_closed_by_github


def collect_stored_facts(request: MergeRequest, audience: Audience, now: Instant) -> MergeFacts:
    """Collect what the state has of the waiting pull requests of ``request``, and of their left-out dependents."""
    # Dropping an issue also takes its dependencies out of its pull request, so the listed dependents count too.
    dependents = map_dependents([requested.pull for requested in request.pulls], audience)
    pulls = {
        requested.pull: collect_pull_facts(
            MergeCandidate(request, requested, audience, now), dependents[requested.pull]
        )
        for requested in request.waiting_pulls
    }
    for left_out in sorted({pull for requested in request.pulls for pull in requested.dependents} - dependents.keys()):
        pulls[left_out] = _collect_own_facts(RequestedPull(left_out, "", ""), audience)
    return MergeFacts(request=request, pulls=pulls, now=now, is_on=audience.state.policy.merge)


def collect_pull_facts(candidate: MergeCandidate, dependents: Collection[IssueId] = ()) -> PullFacts:
    """Collect what the state has of one pull request of a request."""
    requested = candidate.requested
    pull = requested.pull
    audience = candidate.audience
    state = audience.state
    facts = _collect_own_facts(requested, audience)
    if pull not in state.items:
        return facts
    if list_needed_items(pull, audience) or _list_unmerged_library_pulls(candidate):
        facts = _add_prerequisites(facts, candidate)
    return replace(
        facts,
        dependents=frozenset((*requested.dependents, *dependents)),
        is_overruled=is_overruled(pull, candidate.request, state),
        repair_at=find_item_with_pending_repair(pull, state),
        is_head_unread=is_head_unread(pull, requested.head, state),
        pushed_at=find_push_time(requested, state),
        emptied_issues=tuple(
            issue
            for issue in list_removed_issues(pull, state)
            if audience.is_open(issue) and is_closed_by_github(pull, issue, state)
        ),
        pin_stage=_find_pin_stage_for_request(candidate),
    )


def find_push_time(requested: RequestedPull, state: State) -> Instant:
    """Return when GitHub first showed the head of ``requested``, or ``FOREVER`` if the state does not know."""
    is_known = state.head_commits.get(requested.pull) == requested.head
    return (is_known and state.head_reported_at.get(requested.pull)) or FOREVER


def _add_prerequisites(facts: PullFacts, candidate: MergeCandidate) -> PullFacts:
    """Add what the candidate needs of other pull requests, which takes a look at each of them."""
    pull = candidate.requested.pull
    audience = candidate.audience
    landings = LANDINGS.of(audience.state)
    unsettled = sorted(
        merged
        for merged, landing in landings.items()
        if landing.was_overtaken or landing.observation.health is not BranchHealth.FINE
        if audience.can_see_item(merged)
    )
    return replace(
        facts,
        awaited=select_prerequisites(pull, candidate.list_waiting_ahead(), audience),
        needs=_list_needs(candidate),
        has_unmet_obstacle=bool(list_pin_obstacles(candidate)),
        landings=tuple((merged, landings[merged]) for merged in select_prerequisites(pull, unsettled, audience)),
    )


def list_pin_obstacles(candidate: MergeCandidate) -> list[IssueId]:
    """List the open pull requests that stood in for the candidate's pins, and that its request does not merge first.

    A waived dependency holds no gate, but no pin can move to its unmerged work.
    """
    audience = candidate.audience
    unexpected = _list_unmerged_library_pulls(candidate) - {
        *candidate.list_merged_pulls(),
        *candidate.list_waiting_ahead(),
    }
    return sorted(pull for pull in unexpected if audience.is_open(pull) and audience.can_see_item(pull))


def _collect_own_facts(requested: RequestedPull, audience: Audience) -> PullFacts:
    """Collect the facts that do not depend on a request."""
    pull = requested.pull
    state = audience.state
    has_conflict = any(request.flaw is RepairReason.CONFLICTS for request in list_open_repair_requests(pull, state))
    branches = BRANCHES.of(state).get(pull)
    is_in_stack = state.policy.merge and branches is not None and branches.is_in_stack
    return PullFacts(
        requested=requested,
        shown=PullState(requested.head, requested.base, mergeable=False if has_conflict else None),
        github_only=GitHubOnly.STACK if is_in_stack else None,
        checks=PullChecks(judge_stored_checks(pull, state, read_text=audience.words)),
        dependency_merged_at=find_last_dependency_merge_time(pull, state),
        awaits_pin_repair=awaits_repair_of_pins(pull, requested.head or state.head_commits.get(pull, ""), state),
        dropped=tuple(list_dropped_issues(pull, state)),
    )


def _find_pin_stage_for_request(candidate: MergeCandidate) -> PinStage | None:
    """Return the stage of the candidate's pins, also for a request that is yet to be made, and would try them again."""
    requested = candidate.requested
    state = candidate.audience.state
    stage = find_pin_stage(requested.pull, requested.head, state)
    obstacle = find_pin_obstacle(requested.pull, requested.head, state)
    is_tried_again = stage is PinStage.FAILS and obstacle and obstacle.entry < candidate.request.entry
    return PinStage.DUE if is_tried_again else stage


def _list_unmerged_library_pulls(candidate: MergeCandidate) -> set[IssueId]:
    unmerged_libraries = list_unmerged_libraries(
        candidate.requested.pull, candidate.requested.head, candidate.audience.state
    )
    return {pull for unmerged_library in unmerged_libraries for pull in unmerged_library.pulls}


def _list_needs(candidate: MergeCandidate) -> tuple[IssueId, ...]:
    """List the unmerged pull requests of the request without which the candidate cannot merge.

    The candidate's gate cannot tell that, since it does not see pull requests in hidden repositories.
    """
    audience = candidate.audience
    pull = candidate.requested.pull
    ahead = candidate.list_waiting_ahead()
    expected = {pull, *candidate.list_merged_pulls(), *ahead}
    unexpected = [other.pull for other in candidate.request.pulls if other.pull not in expected]
    open_items = {need.item for need in list_dependencies(pull, audience) if not (need.done or need.waived)}
    needs = _list_unmerged_library_pulls(candidate).intersection(ahead)
    # An issue with a pull request in each group is not finished by either.
    for group in (ahead, unexpected) if open_items else ():
        finished = open_items & list_items_finished_by(group, audience)
        needs.update(other for other in group if finished & {other, *list_issues_of_pull(other, audience.state)})
    return tuple(other.pull for other in candidate.request.pulls if other.pull in needs)
