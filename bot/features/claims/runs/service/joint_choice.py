"""What joint runs add to the choice of an issue, and to its job."""

from functools import cached_property

from bot.api.caller import Caller
from bot.features.claims.runs import arguments as types
from bot.features.claims.runs.branches import name_joint_branch
from bot.features.claims.runs.joining import Wait, find_wait
from bot.features.claims.runs.joint_facts import TogetherChosen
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
from bot.work.status import Work


class JointChoice:
    """The joint runs in one state."""

    def __init__(self, work: Work) -> None:
        self._work = work

    @cached_property
    def _plans(self) -> dict[IssueId, IssueId]:
        return map_issues_to_joint_plans(self._work)

    def find_plan(self, issue: IssueId) -> IssueId | None:
        """Find the plan in whose run ``issue`` is worked on: the one that it has joined, or would join."""
        state = self._work.state
        if find_joined_pull(issue, state):
            return JOINT_RUN_MEMBERS.of(state)[issue].plan
        return self._plans.get(issue)

    @cached_property
    def startable_issues(self) -> list[IssueId]:
        """The blocked issues that may begin, since their blockers have joined their run."""
        work = self._work
        return [
            issue
            for issue, plan in self._plans.items()
            if work.sees(issue.repo) and work.get_status(issue) is Status.BLOCKED
            if can_begin_in_joint_run(issue, plan, work)
        ]

    def find_wait(self, issue: IssueId) -> Wait | None:
        """Find why ``issue`` does not begin in its run, although nothing blocks it there."""
        if (plan := self._plans.get(issue)) is None:
            return None
        return find_wait(
            issue, plan, list_unmerged_prerequisites(issue, self._work), self._work.state
        )


def suppose_choice(caller: Caller, asked: types.Next) -> State:
    """Return a copy of the state for a preview, with the choice that the real run would store."""
    state = caller.state.create_branch()
    if asked.plan and asked.together is not None:
        chosen = TogetherChosen(caller.item(asked.plan), DASHBOARD_OPERATOR, asked.together)
        apply_fact(state, chosen, state.applied, caller.ports.now())
    return state


def describe_joint(caller: Caller, issue: IssueId, plan: IssueId) -> types.Joint:
    """Describe the run of ``plan`` with what the readers of ``issue`` may know."""
    branch = name_joint_branch(plan)
    known = caller.state.items.get(plan)
    is_shown = plan.repo in caller.sees and may_readers_know(caller.state, plan.repo, issue.repo)
    if known is None or not is_shown:
        return types.Joint(branch=branch)
    title = caller.words(known.title) or ""
    return types.Joint(branch=branch, plan=str(caller.name(plan)), title=title)
