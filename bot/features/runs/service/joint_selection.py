"""Supplies what joint runs add to the selection of a runner's next issue, and to the description of its job."""

from functools import cached_property

from bot.api.caller import Caller
from bot.features.runs import arguments as types
from bot.features.runs.branches import build_joint_branch_name
from bot.features.runs.joint_facts import TogetherChosen
from bot.features.runs.joint_rules import Wait, find_joint_wait_reason, find_open_pull
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.state.feature_tables.joint_runs import JOINT_RUN_MEMBERS, find_joined_pull
from bot.state.fold.facts import apply_fact
from bot.state.model import State
from bot.state.visibility import may_readers_know
from bot.vocabulary import IssueId
from bot.work.joint import (
    can_begin_in_joint_run,
    list_unmerged_prerequisites,
    map_issues_to_joint_plans,
)
from bot.work.reasons import Status
from bot.work.status import WorkModel


class JointRunLookup:
    """Answers, for one state, which joint run an issue belongs to and whether it can begin there."""

    def __init__(self, work: WorkModel) -> None:
        self._work = work

    @cached_property
    def _plan_by_issue(self) -> dict[IssueId, IssueId]:
        return map_issues_to_joint_plans(self._work)

    def find_plan(self, issue: IssueId) -> IssueId | None:
        """Return the plan whose joint run ``issue`` has joined or would join, or None if the issue runs alone."""
        state = self._work.state
        if find_joined_pull(issue, state):
            return JOINT_RUN_MEMBERS.of(state)[issue].plan
        return self._plan_by_issue.get(issue)

    @cached_property
    def startable_blocked_issues(self) -> list[IssueId]:
        """The blocked issues that may begin anyway, since their blockers have joined the same joint run."""
        work = self._work
        return [
            issue
            for issue, plan in self._plan_by_issue.items()
            if work.sees(issue.repo) and work.get_status(issue) is Status.BLOCKED
            if can_begin_in_joint_run(issue, plan, work)
        ]

    def find_wait_reason(self, issue: IssueId) -> Wait | None:
        """Return why ``issue`` cannot begin in its joint run although no blocker holds it back there, or None."""
        if (plan := self._plan_by_issue.get(issue)) is None:
            return None
        return find_joint_wait_reason(
            issue, plan, list_unmerged_prerequisites(issue, self._work), self._work.state
        )


def build_preview_state(caller: Caller, params: types.Next) -> State:
    """Return a copy of the state for a preview, with the ``--together`` choice that a real run would store."""
    state = caller.state.create_branch()
    if params.plan and params.together is not None:
        fact = TogetherChosen(caller.resolve_item(params.plan), DASHBOARD_OPERATOR, params.together)
        apply_fact(state, fact, state.applied, caller.ports.now())
    return state


def describe_joint_run(caller: Caller, issue: IssueId, plan: IssueId) -> types.JointBranchTarget:
    """Describe the joint run of ``plan`` for a job, with only what the readers of ``issue`` may know."""
    pull = find_open_pull(plan, issue.repo, caller.state)
    number = pull.number if pull else None
    branch = build_joint_branch_name(plan)
    plan_snapshot = caller.state.items.get(plan)
    is_shown = plan.repo in caller.sees and may_readers_know(caller.state, plan.repo, issue.repo)
    if plan_snapshot is None or not is_shown:
        return types.JointBranchTarget(branch=branch, pull_request=number)
    title = caller.get_stored_text(plan_snapshot.title) or ""
    name = str(caller.format_item_name(plan))
    return types.JointBranchTarget(branch=branch, plan=name, title=title, pull_request=number)
