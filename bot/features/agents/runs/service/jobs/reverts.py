"""Lists the reverts of dropped issues for runners, and takes their reports."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemState
from bot.features.agents.runs.drops.facts import RevertCalled
from bot.features.agents.runs.service.commit_results import build_commit_result
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.questions import get_item_language
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView
from bot.orchestrator.jobs.pull_jobs import describe_pull_job
from bot.runner_api.drops import ReportRevert, RevertJob
from bot.state.feature_tables.branch_inspections import get_branch_inspection
from bot.state.feature_tables.drops import DROPS, DropStage, IssueDrop, is_drop_pending
from bot.state.feature_tables.repair_causes import list_repair_causes
from bot.state.feature_tables.shared_runs import has_state, list_pull_members
from bot.state.model import State
from bot.work.requests import list_test_requests


class RevertJobs(JobKind[ReportRevert]):
    name = "revert"
    result_type = ReportRevert

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        for pull, (issue, drop) in _map_next_reverts(state).items():
            version = repr((issue, drop.at, list_pull_members(pull, state), get_branch_inspection(pull, state).head))
            job = describe_pull_job(self.name, pull, drop.profile, state)
            requests = tuple(list_test_requests(pull, state, (drop.by, drop.at)))
            yield replace(job, requests=requests, version=version, awaited_since=drop.at)

    async def build_input(self, caller: Caller, lease: Lease) -> RevertJob | None:
        state = caller.state
        pull = lease.item
        if (revert := _map_next_reverts(state).get(pull)) is None:
            return None
        issue, drop = revert
        return RevertJob(
            pull_request=lease.job.subject,
            repository=str(state.repositories[pull.repo].snapshot.name),
            number=pull.number,
            profile=drop.profile,
            issue=issue.number,
            language=get_item_language(caller, pull).value,
            joined_issues=tuple(member.number for member in list_pull_members(pull, state)),
            read_head=get_branch_inspection(pull, state).head,
            asked_at=drop.at,
        )

    async def record_result(self, caller: Caller, lease: Lease, result: ReportRevert) -> bool:
        issue = caller.resolve_item(result.item)
        drop = DROPS.of(caller.state).get(issue)
        if drop is None or drop.pull != lease.item or not _is_revert_pending(issue, drop, caller.state):
            return False
        is_empty = result.outcome == "empty"
        stage = DropStage.OUT if is_empty else DropStage(result.outcome)
        if (drop.stage, drop.head) == (stage, result.head):
            return False
        passed, texts = build_commit_result(self.calls, caller, issue, result.passed)
        call = RevertCalled(
            item=issue,
            stage=stage,
            head=result.head,
            is_empty=is_empty,
            result=passed,
            needs_repair=result.needs_repair,
        )
        await self.calls.submit_and_await_decision(call, *texts)
        return True


def _map_next_reverts(state: State) -> dict[IssueId, tuple[IssueId, IssueDrop]]:
    """Return for each pull request the dropped issue whose work is to be taken out next."""
    reverts: dict[IssueId, tuple[IssueId, IssueDrop]] = {}
    # A revert that keeps failing must not hold up the others.
    for issue, drop in sorted(DROPS.of(state).items(), key=lambda row: (row[1].stage is not DropStage.DUE, row[0])):
        pull = drop.pull
        if pull is None or not _is_revert_pending(issue, drop, state):
            continue
        has_conflict = drop.stage is DropStage.CONFLICT and state.head_commits.get(pull) == drop.head
        if not (has_conflict and list_repair_causes(pull, state)):  # Else it is an agent's turn.
            reverts.setdefault(pull, (issue, drop))
    return reverts


def _is_revert_pending(issue: IssueId, drop: IssueDrop, state: State) -> bool:
    # An open issue without work would go back to an agent.
    return is_drop_pending(drop, state) and has_state(issue, ItemState.CLOSED, state)
