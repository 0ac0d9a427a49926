"""Checks those conditions for the start of an attempt that the log alone can tell."""

from collections.abc import Collection
from functools import cache, partial

from bot.basics.vocabulary import HOUR, IssueId
from bot.features.agents.runs.bookings.limits import ProfileBudget, list_running_bookings
from bot.features.agents.runs.shared_run_rules import find_wait_reason_in_shared_run, needs_new_pull
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.batches import find_batch_obstacle
from bot.state.feature_tables.attempts import AGENT_RUNS, find_intervention_reason
from bot.state.feature_tables.batches import BATCH_ISSUES
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.kept_workflows import find_kept_workflows
from bot.work.status import build_work_for_readers
from bot.work.stops import find_stopped_plan

TIME_TO_PUSH_KEPT_WORK = HOUR
"""For so long after an approval, only the runner that keeps the work may take it. Another would start an agent."""


class StartGuard:
    """Finds the limit, fault or stop that forbids one runner to start an issue, in one state."""

    def __init__(self, budget: ProfileBudget, runner: str, closed_pull_count: int, named_issue: IssueId | None) -> None:
        self._budget = budget
        self._runner = runner
        self._closed_pull_count = closed_pull_count
        self._named_issue = named_issue
        """The issue for which a person started the runner."""
        self._running_issues = {booking.item for booking in list_running_bookings(budget.state)}
        self._all_work = build_work_for_readers(budget.state, None)
        # At a limit, every ready issue is checked, and most share their repository.
        self._find_repository_obstacle = cache(budget.find_repository_obstacle)
        self._find_batch_obstacle = cache(partial(find_batch_obstacle, state=budget.state))

    def find_obstacle(
        self, issue: IssueId, shared_run_plan: IssueId | None, basis: Collection[IssueId], *, is_repair: bool
    ) -> TurnCause | None:
        """Return what forbids the start of ``issue``, or None.

        ``basis`` lists the unmerged issues that it builds on in the shared run of ``shared_run_plan``.
        """
        state = self._budget.state
        if kept := self._find_wait_for_workflows(issue):
            return kept
        opens_pull = not is_repair and needs_new_pull(issue, shared_run_plan, state)
        closed_pull_count = self._closed_pull_count if opens_pull else None
        if limit := self._find_repository_obstacle(issue.repo, closed_pull_count):
            return limit
        if (
            shared_run_plan
            and not is_repair
            and (wait := find_wait_reason_in_shared_run(issue, shared_run_plan, basis, state))
        ):
            return wait
        is_named = issue == self._named_issue
        if fault := self._budget.find_issue_obstacle(self._runner, issue, is_named=is_named):
            return fault
        if find_intervention_reason(issue, state) or find_stopped_plan(issue, self._all_work):
            return TurnCause.STOPPED
        if self._all_work.find_plan_hold(issue):
            return TurnCause.HELD
        if issue in self._running_issues:
            return TurnCause.RUNNING
        batch = BATCH_ISSUES.of(state).get(issue)
        return self._find_batch_obstacle(batch) if batch and not (is_repair or is_named) else None

    def _find_wait_for_workflows(self, issue: IssueId) -> TurnCause | None:
        kept = find_kept_workflows(issue, self._budget.state)
        if kept is None:
            return None
        if kept.approved_at is None:
            return TurnCause.WORKFLOWS
        # A runner without a name is the one that a person would start.
        may_take = self._runner in ("", kept.runner) or self._budget.now >= kept.approved_at + TIME_TO_PUSH_KEPT_WORK
        return None if may_take else TurnCause.KEPT_ELSEWHERE


def count_closed_pulls(budget: ProfileBudget) -> int:
    """Return how many of the pull requests that the profile ever opened are no longer open.

    A pull request that ecos has not seen yet counts as open while its issue is claimed. Without a limit on open
    pull requests, nothing is counted.
    """
    if "open_pull_requests" not in budget.limits:
        return 0
    state = budget.state
    still_open = set[IssueId]()
    for item, run in AGENT_RUNS.of(state).items():
        if run.pull and run.pull != item and run.attempts[-1].profile == budget.profile:
            pull = state.items.get(run.pull)
            is_open = pull.is_open_pull if pull else item in CLAIMS.of(state)
            if is_open:
                still_open.add(run.pull)
    return budget.account.opened - len(still_open)
