"""Finds the joint runs that go on without a person, so that it is too early to review their pull requests."""

from bot.features.claims.barriers import find_policy_barrier
from bot.features.runs.joint_rules import find_joint_wait_reason
from bot.state.feature_tables.attempts import AGENT_RUNS, is_claimed_by_runner
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS
from bot.state.feature_tables.taken import find_taken_reason
from bot.vocabulary import Duration, Instant, IssueId
from bot.work.joint import (
    can_begin_in_joint_run,
    list_unmerged_prerequisites,
    map_issues_to_joint_plans,
)
from bot.work.status import WorkModel

MAX_IDLE_TIME = Duration(15 * 60_000)
"""If a joint run has no attempt for this long, something keeps its runners from going on, such as a limit."""


def find_advancing_joint_plans(work: WorkModel, now: Instant | None) -> set[IssueId]:
    """Return the plans in whose joint run an issue that ``work`` sees is running, or can begin without a person.

    ``now`` is None for a reader of the ledger that has no clock, or whose log ended long ago. Then only running
    issues count.
    """
    state = work.state
    running = {
        member.plan
        for issue, member in JOINT_RUN_MEMBERS.of(state).items()
        if member.pull is None and work.sees(issue.repo) and is_claimed_by_runner(issue, state)
    }
    if now is None:
        return running
    recently_active = _find_recently_active_plans(work, now)
    return running | {
        plan
        for issue, plan in map_issues_to_joint_plans(work).items()
        if plan in recently_active
        and work.sees(issue.repo)
        and _can_begin_without_person(issue, plan, work)
    }


def _find_recently_active_plans(work: WorkModel, now: Instant) -> set[IssueId]:
    """Return the plans whose joint run had an attempt within ``MAX_IDLE_TIME``."""
    plans = set()
    for issue, member in JOINT_RUN_MEMBERS.of(work.state).items():
        run = AGENT_RUNS.of(work.state).get(issue)
        if run is None or not run.attempts or not work.sees(issue.repo):
            continue
        ended = run.attempts[-1].ended
        if ended is None or now - ended < MAX_IDLE_TIME:
            plans.add(member.plan)
    return plans


def _can_begin_without_person(issue: IssueId, plan: IssueId, work: WorkModel) -> bool:
    state = work.state
    if find_taken_reason(issue, state) or find_policy_barrier(issue, state):
        return False
    if not can_begin_in_joint_run(issue, plan, work):
        return False
    prerequisites = list_unmerged_prerequisites(issue, work)
    return find_joint_wait_reason(issue, plan, prerequisites, state) is None
