"""Lists the merges that runners must test, and takes their results."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.frozen import replace
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.features.agents.runs.jobs.moving_merges import list_moving_pulls
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.agents.runs.service.commit_results import build_unchecked_commands
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.rehearsal_results import add_rehearsal, read_tried_locks
from bot.features.pulls.merging.dependencies import list_issues_of_pull
from bot.features.pulls.merging.testers import MERGE_TEST_KIND, describe_test_job
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness, TestedCommands
from bot.record.merge_tests import find_pattern
from bot.runner_api import merge_tests as types
from bot.state.feature_tables.merge_tests import (
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    NamedFailures,
    find_last_test_entry,
    has_fault_since,
)
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeTestOrder, PinnedPull
from bot.state.feature_tables.pull_tests import get_pull_tests, list_stand_ins
from bot.state.model import State


class MergeTestJobs(JobKind[types.ReportMergeTest]):
    name = MERGE_TEST_KIND
    result_type = types.ReportMergeTest

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        due_tests = _map_due_tests(state)
        for pull, (request, pinned, order) in due_tests.items():
            plan = pinned.test_plan
            dependencies = [other for other, _ in order.heads[:-1]]
            job = describe_test_job(pull, plan.profile, state, dependencies)
            repository = str(state.repositories[pull.repo].snapshot.name)
            yield replace(
                job,
                commands=job.commands or TestedCommands(repository, plan.commands_digest),
                version=repr((request.entry, order)),
                awaited_since=request.at,
            )
        for request, pinned in list_moving_pulls(state, view.now):
            profile = pinned.test_plan.profile
            if profile and pinned.pull not in due_tests and not request.skips_tests(pinned):
                yield replace(describe_test_job(pinned.pull, profile, state), readiness=Readiness.COMING)

    async def build_order(self, caller: Caller, lease: Lease) -> types.MergeTestJob | None:
        due = _map_due_tests(caller.state).get(lease.item)
        if due is None:
            return None
        request, pinned, order = due
        return build_test_job(pinned, order, max(request.entry, order.after), caller)

    async def record_result(self, caller: Caller, lease: Lease, result: types.ReportMergeTest) -> bool:
        if result.files.repository_id != lease.item.repo:
            raise UserMistake(f"`files` must be those of the repository of {lease.job.subject}")
        job = await self.build_order(caller, lease)
        if job is None or job.order != result.order:
            return False
        if result.outcome == "fault" and has_fault_since(lease.item, Index(job.order), caller.state):
            return False  # A runner reports it again after each try.
        await _record_test(self.calls, caller, lease, job, result)
        return True


def _map_due_tests(state: State) -> dict[IssueId, tuple[MergeRequest, PinnedPull, MergeTestOrder]]:
    return {
        pinned.pull: (request, pinned, order)
        for _, request in sorted(MERGE_REQUESTS.of(state).items())
        for pinned in request.waiting_pulls
        if pinned.note and (order := pinned.note.test) and order.after == find_last_test_entry(pinned.pull, state)
        if pinned.pull in state.items
    }


def build_test_job(pinned: PinnedPull, order: MergeTestOrder, number: int, caller: Caller) -> types.MergeTestJob:
    """Describe the test of ``pinned`` for its runner. ``number`` tells it from earlier ones."""
    state = caller.state
    pull = pinned.pull
    repository = state.repositories[pull.repo].snapshot.name
    items = (pull, *list_issues_of_pull(pull, state))
    results = get_pull_tests(pull, state).results
    libraries = {used.pin.repo for result in results for used in result.stand_ins}
    return types.MergeTestJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=pinned.test_plan.profile,
        base=pinned.base,
        heads=tuple(
            types.PullHead(other.repo, other.number, head) for other, head in order.heads if other.repo in caller.sees
        ),
        issues=tuple(sorted(item.number for item in items if item.repo == pull.repo)),
        pinned_libraries=tuple(sorted(libraries & caller.sees)),
        order=number,
        has_unmoved_pins=bool(list_stand_ins(pull, pinned.head, state)),
        keeps_pins=bool(pinned.rehearsal and pinned.rehearsal.do_old_pins_pass and not pinned.awaits_pins),
        awaits_pins=pinned.awaits_pins,
        tried_locks=read_tried_locks(pull, caller),
        commits_before_plan=tuple(row for row in order.commits_before_plan if row[0] in caller.sees),
    )


def _find_commands_digest(lease: Lease) -> str:
    """Return the digest of the commands that have run. An older runner does not say, and has the expected ones."""
    expected = lease.job.commands
    assert expected, "each test of a merge has them"
    if lease.taker.patterns is None:
        return expected.digest
    return find_pattern(lease.taker.patterns, expected.repository).commands_digest


async def _record_test(
    calls: Calls, caller: Caller, lease: Lease, job: types.MergeTestJob, report: types.ReportMergeTest
) -> None:
    pull = lease.item
    outcome = MergeTestOutcome(report.outcome)
    files = tuple(
        MergedFiles(RepoId(row.repository_id), row.commits, row.tree or "")
        for row in (report.files, *report.siblings)
        if row.repository_id in caller.sees
    )
    unchecked, texts = build_unchecked_commands(calls, pull, report.unchecked_commands)
    names = [calls.build_text(name, pull) for name in report.new_failures]
    failures = NamedFailures(
        names=tuple(name.id for name in names),
        count=max(report.new_failure_count, len(names)),
        sources=tuple(row.repo for row in files),
    )
    test = MergeTest(
        outcome=outcome,
        files=files,
        has_stand_ins=report.has_stand_ins,
        has_old_failures=report.has_old_failures,
        unchecked_commands=unchecked,
        commands_digest=_find_commands_digest(lease),
        commits_before_plan=tuple(
            (RepoId(repo), commit) for repo, commit in job.commits_before_plan if outcome is MergeTestOutcome.FAILED
        ),
        failures=failures if names else None,
    )
    test, locks = add_rehearsal(test, report, calls, caller, pull)
    await calls.submit_and_await_decision(MergeTestCalled(pull, test), *texts, *names, *locks)
