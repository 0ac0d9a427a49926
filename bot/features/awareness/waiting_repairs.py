"""Finds the pull requests of runners whose repair no runner has begun."""

from collections.abc import Iterable, Iterator

from bot.features.awareness.open_work import OpenWork
from bot.features.claims.repairs.rules import may_take_repair
from bot.frozen import dataclass
from bot.state.feature_tables.attempts import AGENT_RUNS, get_profile_account
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.merges import find_merge_request
from bot.state.feature_tables.repairs import (
    find_issue_for_repair,
    find_pull_to_repair,
    list_repair_causes,
)
from bot.vocabulary import Instant, IssueId
from bot.work.reasons import Status


@dataclass(frozen=True, slots=True)
class WaitingRepair:
    """A repair of ``pull`` that a runner could begin now."""

    pull: IssueId
    since: Instant
    profile: str
    """The profile that last worked on the pull request's issue."""
    run_target: IssueId
    """The item to name in ``ecos run``: the plan of a joint run, and otherwise the pull request's issue."""


def find_waiting_repairs(pulls: Iterable[IssueId], work: OpenWork) -> Iterator[WaitingRepair]:
    """Yield the repairs of ``pulls`` that wait for a runner.

    A repair is left out while its profile works on something else, since that shows that a runner is running.
    """
    state = work.state
    for pull in sorted(pull for pull in pulls if list_repair_causes(pull, state)):
        issue = _find_issue_to_take(pull, work)
        run = AGENT_RUNS.of(state).get(issue) if issue else None
        if issue is None or run is None or not run.attempts:
            continue
        profile = run.attempts[-1].profile
        if get_profile_account(profile, state).running:
            continue
        if not may_take_repair(ClaimHolder(agent=profile), issue, pull, state, work.now):
            continue
        since = min(cause.at for cause in list_repair_causes(pull, state))
        member = JOINT_RUN_MEMBERS.of(state).get(issue)
        run_target = member.plan if member and work.audience.can_see_item(member.plan) else issue
        yield WaitingRepair(pull, since, profile, run_target)


def _find_issue_to_take(pull: IssueId, work: OpenWork) -> IssueId | None:
    """Return the issue to claim for a repair of ``pull``, or None if no repair of it is offered now."""
    state = work.state
    if pull.repo not in work.watched_repositories or find_merge_request(pull, state):
        return None
    issue = find_issue_for_repair(pull, state)
    if issue is None or not work.audience.can_see_item(issue):
        return None
    is_free = work.model.get_status(issue) is Status.IN_REVIEW
    return issue if is_free and find_pull_to_repair(issue, state) == pull else None
