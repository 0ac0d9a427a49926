"""Supplies what shared runs add to a dry run, and to the description of an attempt."""

from functools import partial

from bot.api.caller import Caller
from bot.basics.vocabulary import IssueId
from bot.features.agents.runs.branches import build_shared_branch_name
from bot.features.agents.runs.shared_run_rules import find_open_pull
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.runner_api import runs as types
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.state.feature_tables.shared_runs import TogetherChosen
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.visibility import may_readers_know


def build_preview_state(caller: Caller, params: types.Next) -> State:
    """Return a copy of the state for a preview, with the ``--together`` choice that a real run would store."""
    state = caller.state.create_branch()
    if params.plan and params.together is not None:
        fact = TogetherChosen(caller.resolve_item(params.plan), DASHBOARD_OPERATOR, params.together)
        apply_fact(fact, state, state.applied_index, caller.ports.now())
    return state


def describe_shared_run(caller: Caller, issue: IssueId, plan: IssueId) -> types.SharedBranchTarget:
    """Describe the shared run of ``plan`` for an attempt, with only what the readers of ``issue`` may know."""
    pull = find_open_pull(plan, issue.repo, caller.state)
    number = pull.number if pull else None
    branch = build_shared_branch_name(plan, issue.repo, caller.state)
    removals = (row for row in REMOVED_WORK.of(caller.state).values() if row.pull.repo == issue.repo)
    removed_commits = tuple(sorted(commit for row in removals for commit in row.commits))
    build_target = partial(
        types.SharedBranchTarget, branch=branch, pull_request=number, removed_commits=removed_commits
    )
    plan_snapshot = caller.state.items.get(plan)
    is_shown = plan.repo in caller.sees and may_readers_know(caller.state, plan.repo, issue.repo)
    if plan_snapshot is None or not is_shown:
        return build_target()
    title = caller.get_stored_text(plan_snapshot.title) or ""
    name = str(caller.format_item_name(plan))
    return build_target(plan=name, title=title)
