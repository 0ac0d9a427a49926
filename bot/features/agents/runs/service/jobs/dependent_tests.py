"""Lists the users outside a merge that runners must test with a changed library, and takes their results."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, RepoId
from bot.features.agents.runs.jobs.moving_merges import list_moving_pulls
from bot.features.agents.runs.merge_test_facts import DependentTestCalled
from bot.features.agents.runs.service.commit_results import build_unchecked_commands
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.pulls.merging.outside.announcing import DEPENDENT_TEST_KIND, describe_dependent_job
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness
from bot.runner_api.merge_tests import DependentTestJob, PullHead, ReportDependentTest
from bot.runner_api.siblings import SiblingRepository
from bot.state.feature_tables.merge_tests import (
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    NamedFailures,
    find_last_dependent_test_entry,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS, DependentTestRequest, MergeRequest
from bot.state.feature_tables.pull_tests import list_unmerged_libraries
from bot.state.model import State
from bot.state.visibility import may_show_code
from bot.work.requests import list_merge_requests


class DependentTestJobs(JobKind[ReportDependentTest]):
    name = DEPENDENT_TEST_KIND
    result_type = ReportDependentTest

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        due_tests = _map_due_tests(state)
        for pull, (request, test_request) in due_tests.items():
            job = describe_dependent_job(
                pull, test_request.user, test_request.tester, (other for other, _ in test_request.heads), state
            )
            yield replace(
                job,
                requests=tuple(list_merge_requests(pull, request.by, request.at, state)),
                version=_format_version(request, test_request),
                awaited_since=request.at,
            )
        for request, requested in list_moving_pulls(state, view.now):
            dependent = next(
                (
                    dependent
                    for dependent in requested.outside_users
                    if dependent.tester and dependent.repo in state.repositories
                ),
                None,
            )
            if dependent and requested.pull not in due_tests and not request.skips_tests(requested):
                job = describe_dependent_job(requested.pull, dependent.repo, dependent.tester, (), state)
                yield replace(job, readiness=Readiness.COMING)

    async def build_input(self, caller: Caller, lease: Lease) -> DependentTestJob | None:
        state = caller.state
        if (test_request := _find_leased_request(lease, state)) is None:
            return None
        stood_in = {
            other
            for pull, head in test_request.heads
            for row in list_unmerged_libraries(pull, head, state)
            for other in row.pulls
        }
        pulls = sorted(stood_in.union(pull for pull, _ in test_request.heads))

        def describe_repository(repo: RepoId) -> SiblingRepository:
            numbers = tuple(pull.number for pull in pulls if pull.repo == repo)
            return SiblingRepository(str(state.repositories[repo].snapshot.name), repo, pull_requests=numbers)

        return DependentTestJob(
            pull_request=lease.job.subject,
            repository=describe_repository(lease.item.repo).repository,
            number=lease.item.number,
            profile=test_request.tester,
            user=describe_repository(test_request.user),
            libraries=tuple(map(describe_repository, _list_shown_libraries(test_request, caller))),
            heads=tuple(PullHead(pull.repo, pull.number, head) for pull, head in test_request.heads),
            has_unmoved_pins=bool(stood_in),
        )

    async def record_result(self, caller: Caller, lease: Lease, result: ReportDependentTest) -> bool:
        if (test_request := _find_leased_request(lease, caller.state)) is None:
            return False
        pull = lease.item
        repos = (test_request.user, *test_request.libraries)
        if result.outcome in ("passed", "failed"):
            files = tuple(MergedFiles(RepoId(row.repository_id), row.commits, row.tree or "") for row in result.files)
            if [row.repo for row in files] != [test_request.user, *_list_shown_libraries(test_request, caller)]:
                raise UserMistake("`files` must be those of the user and of each library, in the job's order")
        else:
            files = tuple(MergedFiles(repo, ()) for repo in repos)
        unchecked, texts = build_unchecked_commands(self.calls, pull, result.unchecked_commands)
        names = [self.calls.build_text(name, pull) for name in result.new_failures]
        failures = NamedFailures(tuple(name.id for name in names), max(result.new_failure_count, len(names)), repos)
        test = MergeTest(
            outcome=MergeTestOutcome(result.outcome),
            files=files,
            has_unmerged_libraries=result.has_unmerged_libraries,
            unchecked_commands=unchecked,
            failures=failures if names else None,
        )
        await self.calls.submit_and_await_decision(DependentTestCalled(pull, test), *texts, *names)
        return True


def _map_due_tests(state: State) -> dict[IssueId, tuple[MergeRequest, DependentTestRequest]]:
    return {
        requested.pull: (request, test_request)
        for _, request in sorted(MERGE_REQUESTS.of(state).items())
        for requested in request.waiting_pulls
        if requested.note and (test_request := requested.note.user_test)
        if requested.pull in state.items and test_request.user in state.repositories
        if test_request.after == find_last_dependent_test_entry(test_request.user, state)
    }


def _format_version(request: MergeRequest, test_request: DependentTestRequest) -> str:
    return repr((request.entry, test_request))


def _find_leased_request(lease: Lease, state: State) -> DependentTestRequest | None:
    """Return the request for which ``lease`` was given, if that is still due."""
    due = _map_due_tests(state).get(lease.item)
    return due[1] if due and _format_version(*due) == lease.job.version else None


def _list_shown_libraries(test_request: DependentTestRequest, caller: Caller) -> list[RepoId]:
    """List the libraries whose code may go to the runner, and into a checkout of the user."""
    return [
        repo
        for repo in test_request.libraries
        if repo in caller.sees and may_show_code(caller.state, repo, test_request.user)
    ]
