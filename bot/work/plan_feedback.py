"""Says which plans take wishes, and which of their issues and pull requests feedback can reach."""

from collections import Counter
from collections.abc import Iterable

from bot.basics.vocabulary import IssueId, RepoId
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import find_closing_items, list_issues_closed_by
from bot.state.feature_tables.drops import DROPS
from bot.state.feature_tables.plan_feedback import PLAN_FEEDBACK, PlanFeedback, may_grow_by_plan_feedback
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.state.feature_tables.repair_causes import takes_feedback
from bot.state.feature_tables.run_requests import RUN_REQUESTS
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, has_active_shared_run
from bot.state.model import State
from bot.work.manual_steps import is_manual_step
from bot.work.plan import find_contained_work
from bot.work.status import build_work_for_readers, is_open_issue_in_served_repo


def list_open_issues(plan: IssueId, state: State, *, with_hidden: bool = False) -> list[IssueId]:
    """List the open issues of ``plan`` that an agent could work on. Hidden ones are unknown to its readers."""
    work = build_work_for_readers(state, None if with_hidden else plan.repo)
    return [
        item
        for item in sorted(find_contained_work(plan, work))
        if is_open_issue_in_served_repo(item, state) and item not in DROPS.of(state)
        if not is_manual_step(item, state)
        if find_pull_for_plan_feedback(item, state) or not work.find_open_child_work_items(item)
    ]


def takes_plan_feedback(plan: IssueId, state: State) -> bool:
    """Return whether ``plan`` has open issues that were given to agents, and no pull request of its own."""
    if not is_open_issue_in_served_repo(plan, state) or find_pull_for_plan_feedback(plan, state):
        return False
    return any(
        has_active_shared_run(plan, state)
        or issue in RUN_REQUESTS.of(state)
        or issue in AGENT_RUNS.of(state)
        or find_pull_for_plan_feedback(issue, state)
        for issue in list_open_issues(plan, state)
    )


def find_pull_for_plan_feedback(item: IssueId, state: State) -> IssueId | None:
    """Return the pull request that has the work of ``item``, or is ``item``, if an agent can repair it."""
    member = SHARED_RUN_MEMBERS.of(state).get(item)
    if member and member.pull is None:
        return None
    pulls = (item, *sorted(find_closing_items(item, state)))
    return next((pull for pull in pulls if pull.repo == item.repo and takes_feedback(pull, state)), None)


def map_commits_for_planner(plan: IssueId, state: State) -> dict[RepoId, str]:
    """Return the head of the plan's branch in each repository that has exactly one, while feedback is being planned."""
    if not may_grow_by_plan_feedback(plan, state):
        return {}
    found = {find_pull_for_plan_feedback(issue, state) for issue in list_open_issues(plan, state)}
    pulls = [pull for pull in found if pull and pull in state.head_commits and list_commits_pushed_to_pull(pull, state)]
    counts = Counter(pull.repo for pull in pulls)
    return {pull.repo: state.head_commits[pull] for pull in pulls if counts[pull.repo] == 1}


def list_plan_feedback_above(pulls: Iterable[IssueId], state: State) -> list[tuple[IssueId, PlanFeedback]]:
    """List the wishes for the plans that ``pulls`` do work of, each after its plan."""
    table = PLAN_FEEDBACK.of(state)
    if not table:
        return []
    work = build_work_for_readers(state, None)
    issues = {issue for pull in pulls for issue in list_issues_closed_by(pull, state)}
    return [
        (plan, feedback)
        for plan in sorted(table)
        if work.is_open(plan) and not issues.isdisjoint(find_contained_work(plan, work))
        for feedback in table[plan]
    ]
