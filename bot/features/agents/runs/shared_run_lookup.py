"""Looks up the shared run that an issue belongs to."""

from collections.abc import Collection
from functools import cached_property

from bot.basics.vocabulary import IssueId
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, find_joined_pull
from bot.work.reasons import WorkStatus
from bot.work.shared_runs import can_begin_in_shared_run, map_issues_to_plans_with_shared_runs
from bot.work.status import WorkModel


class SharedRunLookup:
    """Answers, for one state, which shared run an issue belongs to and whether it can begin there."""

    def __init__(self, work: WorkModel) -> None:
        self._work = work

    @cached_property
    def _plan_by_issue(self) -> dict[IssueId, IssueId]:
        return map_issues_to_plans_with_shared_runs(self._work)

    def find_plan(self, issue: IssueId) -> IssueId | None:
        """Return the plan whose shared run ``issue`` has joined or would join, or None if the issue runs alone."""
        state = self._work.state
        if find_joined_pull(issue, state):
            return SHARED_RUN_MEMBERS.of(state)[issue].plan
        return self._plan_by_issue.get(issue)

    def list_startable_blocked_issues(self, among: Collection[IssueId] | None = None) -> list[IssueId]:
        """List the blocked issues that may begin anyway, since their blockers have joined the same shared run."""
        work = self._work
        return [
            issue
            for issue, plan in self._plan_by_issue.items()
            if among is None or issue in among
            if work.sees(issue.repo) and work.get_status(issue) is WorkStatus.BLOCKED
            if can_begin_in_shared_run(issue, plan, work)
        ]
