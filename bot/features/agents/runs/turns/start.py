"""Answers why one runner does not start an issue that is ready, or that needs a repair."""

from collections.abc import Mapping
from functools import partial

from bot.basics.vocabulary import Instant, IssueId, Permission, RepoId, UserId
from bot.features.agents.runs.bookings.limits import build_budget
from bot.features.agents.runs.push_guard import would_push_to_pull_awaiting_merge
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.eligibility import Eligibility, find_text_obstacle
from bot.features.agents.runs.turns.guard import StartGuard, count_closed_pulls
from bot.features.agents.runs.turns.live_facts import Runner
from bot.orchestrator.decide.writer_rights import PermissionCache
from bot.state.feature_tables.consent import RequestWait
from bot.work.requests import list_attempt_requests
from bot.work.shared_runs import list_unmerged_prerequisites
from bot.work.status import WorkModel


class StartChecker:
    """Finds the obstacles of one runner, in one state."""

    def __init__(
        self,
        work: WorkModel,
        runner: Runner,
        rights: Mapping[RepoId, PermissionCache],
        now: Instant,
        *,
        issue_to_request: IssueId | None = None,
    ) -> None:
        state = work.state
        self._work = work
        self._rights = rights
        self.runner = runner
        self.budget = build_budget(runner.profile, state, now, runner.declared_limits)
        self.closed_pull_count = count_closed_pulls(self.budget)
        self.eligibility = Eligibility(state, runner, partial(find_text_obstacle, state, rights), issue_to_request)
        self._guard = StartGuard(self.budget, runner.name, self.closed_pull_count, runner.issue)

    def find_runner_obstacle(self, issue: IssueId | None = None) -> TurnCause | None:
        """Return why the runner starts nothing, not even ``issue``, or None."""
        if obstacle := self.budget.find_runner_obstacle(self.runner.name, issue):
            return obstacle
        return TurnCause.DISK if self.runner.lacks_disk_space else None

    def find_issue_obstacle(
        self, issue: IssueId, shared_run_plan: IssueId | None, pull: IssueId | None
    ) -> TurnCause | None:
        """Return why the runner does not start ``issue``, or None. ``pull`` is the pull request to repair."""
        if obstacle := self.eligibility.find_obstacle(issue):
            return obstacle
        if self.find_request_wait(issue, pull):
            return TurnCause.NOT_ALLOWED
        basis = list_unmerged_prerequisites(issue, self._work) if shared_run_plan else ()
        if obstacle := self._guard.find_obstacle(issue, shared_run_plan, basis, is_repair=bool(pull)):
            return obstacle
        if would_push_to_pull_awaiting_merge(issue, self._work):
            return TurnCause.MERGING
        return TurnCause.ELSEWHERE if pull and pull.repo != issue.repo else None

    def find_request_wait(self, issue: IssueId, pull: IssueId | None) -> RequestWait | None:
        """Return the request that keeps the runner from ``issue``, as far as the known rights tell."""
        people = self.runner.people
        if people is None:
            return None
        unallowed = people.list_unallowed(list_attempt_requests(issue, pull, self._work), self._may_have_write_access)
        return people.describe_wait(unallowed, self.runner.profile) if unallowed else None

    def _may_have_write_access(self, person: UserId, repo: RepoId) -> bool:
        right = self._rights[repo].get_permission(person) if repo in self._rights else None
        return right is None or right.is_at_least(Permission.WRITE)
