"""Finds the open work that agents were asked to do. Only that work has turns."""

from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.turns.live_facts import Runner
from bot.features.agents.split_drafts.facts import SPLITS
from bot.features.pulls.merging.observed.dropped_work import list_pulls_with_dropped_work
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.repair_causes import find_issue_for_repair, list_repair_causes
from bot.state.feature_tables.repairs import REPAIRS, is_push_allowed
from bot.state.feature_tables.run_requests import RUN_REQUESTS, list_items_with_required_label
from bot.state.feature_tables.shared_runs import SHARED_RUNS
from bot.state.imports import is_filled_by_scan
from bot.state.model import State
from bot.work.plan import compute_progress, find_remaining_items
from bot.work.status import WorkModel, can_work_go_on, is_open_issue_in_served_repo


def find_asked_work(work: WorkModel, runners: Sequence[Runner]) -> set[IssueId]:
    """Return the open issues and plans that were given to agents, and all open items that those wait for."""
    state = work.state
    if is_filled_by_scan(state):
        return set()
    given = {issue for issue in _list_given_issues(work) if work.sees(issue.repo)}
    plans = {
        plan
        for plan in _list_given_plans(given, work, runners)
        if work.sees(plan.repo) and can_work_go_on(plan, state) and not needs_no_issue(plan, work)
    }
    asked = {issue for issue in given if is_open_issue_in_served_repo(issue, state)}
    for plan in plans:
        asked |= {plan, *find_remaining_items(plan, work)}
    asked |= {pull for pull in list_pulls_with_dropped_work(state) if work.sees(pull.repo)}
    asked |= {pull for pull in REPAIRS.of(state) if work.sees(pull.repo) and _has_own_turn(pull, state)}
    unvisited = [*asked]
    while unvisited:
        awaited = {*work.list_awaited_items(unvisited.pop())} - asked
        asked |= awaited
        unvisited += awaited
    return {item for item in asked if item in state.items}


def needs_no_issue(plan: IssueId, work: WorkModel) -> bool:
    """Return whether ``plan`` was approved without any issue, as an order is that has nothing to do yet."""
    split = SPLITS.of(work.state).get(plan)
    return split is not None and not split.parts and not compute_progress(plan, work).items


def _has_own_turn(pull: IssueId, state: State) -> bool:
    """Return whether ``pull`` needs a repair that is no issue's turn: it is a person's, or its issues are closed."""
    is_left_over = bool(list_repair_causes(pull, state)) and find_issue_for_repair(pull, state) is None
    return is_left_over or is_push_allowed(pull, state)


def _list_given_issues(work: WorkModel) -> Iterator[IssueId]:
    """Yield the issues, open or not, that have the label for agents, a request to run, or an attempt."""
    state = work.state
    yield from RUN_REQUESTS.of(state)
    yield from (issue for issue, run in AGENT_RUNS.of(state).items() if run.attempts)
    yield from list_items_with_required_label(state)


def _list_given_plans(given_issues: set[IssueId], work: WorkModel, runners: Sequence[Runner]) -> Iterator[IssueId]:
    """Yield the plans that run together, that a runner works on, or of which agents got at least half."""
    state = work.state
    yield from (plan for plan, run in SHARED_RUNS.of(state).items() if not run.is_ended)
    for runner in runners:
        if named_item := runner.plan or runner.issue:
            yield named_item
        elif runner.is_described and not (runner.is_script or state.policy.agent_rules.runner_label):
            yield from (master for master in work.masters if runner.works_in(master.repo))
    parents = {parent for issue in given_issues for parent in work.find_containing_items(issue)}
    for plan in filter(work.is_open, parents):
        items = compute_progress(plan, work).items
        is_plan = plan in work.masters or work.find_open_child_work_items(plan)
        if is_plan and 2 * len(items & given_issues) >= len(items):
            yield plan
