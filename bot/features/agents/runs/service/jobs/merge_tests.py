"""Lists the merges that runners must test, and takes their results."""

from collections.abc import Iterator

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Index, IssueId, RepoId
from bot.features.agents.runs.jobs.moving_merges import list_moving_pulls
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.agents.runs.service.commit_results import build_unchecked_commands
from bot.features.agents.runs.service.jobs.kind import JobKind
from bot.features.agents.runs.service.pin_test_install_results import add_test_install, read_tried_locks
from bot.features.pulls.merging.request.dependencies import list_issues_of_pull
from bot.features.pulls.merging.testing.testers import MERGE_TEST_KIND, describe_test_job, map_due_tests
from bot.findings.foreign_commits import build_foreign_commit, digest_doubts, has_foreign_commits, list_runner_commits
from bot.findings.of_commits import list_commit_findings
from bot.findings.stored import list_pull_findings
from bot.orchestrator.jobs.board import Lease
from bot.orchestrator.jobs.job import Job, JobView, Readiness, TestedCommands
from bot.record.codec import encode_document
from bot.record.merge_tests import find_pattern
from bot.record.previews import COPY_PROFILE
from bot.record.proof import CommitProof, clean_proof
from bot.record.reverts import REVERT_PROFILE
from bot.record.text import Text
from bot.runner_api import merge_tests as types
from bot.state.feature_tables.batches import find_pull_of_script
from bot.state.feature_tables.branches import find_base
from bot.state.feature_tables.merge_tests import (
    MergedFiles,
    MergeTest,
    MergeTestOutcome,
    NamedFailures,
    has_fault_since,
    list_tests_of_head,
)
from bot.state.feature_tables.merges import MergeTestRequest, RequestedPull
from bot.state.feature_tables.pin_test_installs import select_off_base_pulls
from bot.state.feature_tables.pull_tests import get_pull_tests, list_unmerged_libraries
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.run_requests import find_script
from bot.work.requests import list_merge_requests


class MergeTestJobs(JobKind[types.ReportMergeTest]):
    name = MERGE_TEST_KIND
    result_type = types.ReportMergeTest

    def list_jobs(self, view: JobView) -> Iterator[Job]:
        state = view.state
        due_tests = map_due_tests(state)
        for pull, (request, requested, test_request) in due_tests.items():
            announced_test = requested.announced_test
            dependencies = [other for other, _ in test_request.heads[:-1]]
            job = describe_test_job(pull, announced_test.job_owner, state, dependencies)
            repository = str(state.repositories[pull.repo].snapshot.name)
            yield replace(
                job,
                commands=job.commands or TestedCommands(repository, announced_test.commands_digest),
                requests=tuple(list_merge_requests(pull, request.by, request.at, state)),
                version=repr((request.entry, test_request)),
                # Without a runner, a merge goes on without the check of its files.
                awaited_since=request.at if announced_test.profile else None,
            )
        for request, requested in list_moving_pulls(state, view.now):
            profile = requested.announced_test.job_owner
            if profile and requested.pull not in due_tests and not request.skips_tests(requested):
                yield replace(describe_test_job(requested.pull, profile, state), readiness=Readiness.COMING)

    async def build_input(self, caller: Caller, lease: Lease) -> types.MergeTestJob | None:
        due = map_due_tests(caller.state).get(lease.item)
        if due is None:
            return None
        request, requested, test_request = due
        number = max(request.entry, test_request.after)
        return build_test_job(requested, test_request, number, caller, script_task=_read_script_task(requested, caller))

    async def record_result(self, caller: Caller, lease: Lease, result: types.ReportMergeTest) -> bool:
        if result.files.repository_id != lease.item.repo:
            raise UserMistake(f"`files` must be those of the repository of {lease.job.subject}")
        job = await self.build_input(caller, lease)
        if job is None or job.order != result.order or result.files.commits[-1] != job.heads[-1].commit:
            return False
        if result.outcome == "fault" and has_fault_since(lease.item, Index(job.order), caller.state):
            return False  # A runner reports it again after each try.
        test, texts = _build_test(self.calls, caller, lease, job, result)
        test = self.mark_test(test, lease.item, caller)
        await self.calls.submit_and_await_decision(MergeTestCalled(lease.item, test), *texts)
        return True

    def mark_test(self, test: MergeTest, pull: IssueId, caller: Caller) -> MergeTest:
        """Return ``test`` with its base: that of the merge which waits for it, or else the one that ecos has read."""
        if due := map_due_tests(caller.state).get(pull):
            _, requested, test_request = due
            missed = (
                None if test.test_install else test_request.missed_base
            )  # Only passed tests lead to a test install.
            had_sibling = missed is not None and any(files.repo == missed.pull.repo for files in test.files)
            return replace(test, base=requested.base_digest, missed_base=missed if had_sibling else None)
        return replace(test, base=find_base(pull, caller.state))


def _read_script_task(requested: RequestedPull, caller: Caller) -> str | None:
    """Return the text of the issue whose script has made all of ``requested``, or ``None`` if there is none."""
    state = caller.state
    pull = requested.pull
    issue = find_issue_for_repair(pull, state)
    if issue is None or find_pull_of_script(issue, state) != pull:
        return None
    has_moved_pins = any(result.moved_from for result in get_pull_tests(pull, state).results)
    script = find_script(issue, state)
    is_tested_by_script = script == requested.announced_test.job_owner and script not in (COPY_PROFILE, REVERT_PROFILE)
    if not is_tested_by_script or has_moved_pins or has_foreign_commits(pull, requested.head, state):
        return None
    snapshot = state.items[issue]
    return "\n".join(caller.get_stored_text(text) or "" for text in (snapshot.title, snapshot.body) if text)


def build_test_job(
    requested: RequestedPull,
    test_request: MergeTestRequest,
    number: int,
    caller: Caller,
    *,
    script_task: str | None = None,
) -> types.MergeTestJob:
    """Describe the test of ``requested`` for its runner. ``number`` tells it from earlier ones."""
    state = caller.state
    pull = requested.pull
    repository = state.repositories[pull.repo].snapshot.name
    items = (pull, *list_issues_of_pull(pull, state))
    results = get_pull_tests(pull, state).results
    libraries = {used.pin.repo for result in results for used in result.unmerged_libraries}
    return types.MergeTestJob(
        pull_request=f"{repository}#{pull.number}",
        repository=str(repository),
        number=pull.number,
        profile=requested.announced_test.job_owner,
        base=requested.base,
        heads=tuple(
            types.PullHead(other.repo, other.number, head)
            for other, head in test_request.heads
            if other.repo in caller.sees
        ),
        issues=tuple(sorted(item.number for item in items if item.repo == pull.repo)),
        pinned_libraries=tuple(sorted(libraries & caller.sees)),
        order=number,
        has_unmoved_pins=bool(list_unmerged_libraries(pull, requested.head, state)),
        keeps_pins=bool(
            requested.test_install and requested.test_install.do_old_pins_pass and not requested.awaits_pins
        ),
        awaits_pins=requested.awaits_pins,
        tried_locks=read_tried_locks(pull, caller),
        commits_before_plan=tuple(row for row in test_request.commits_before_plan if row[0] in caller.sees),
        judges_foreign_commits=has_foreign_commits(pull, requested.head, state),
        runner_commits=tuple(sorted(list_runner_commits(pull, state))),
        expects_commands=bool(requested.announced_test.profile),
        script_task=script_task,
    )


def _find_commands_digest(lease: Lease) -> str:
    """Return the digest of the commands that have run."""
    expected = lease.job.commands
    assert expected, "each test of a merge has them"
    assert lease.taker.patterns is not None, "only a connected runner has a lease"
    return find_pattern(lease.taker.patterns, expected.repository).commands_digest


def _build_test(
    calls: Calls, caller: Caller, lease: Lease, job: types.MergeTestJob, report: types.ReportMergeTest
) -> tuple[MergeTest, list[Text]]:
    """Convert ``report`` to the form in which it is stored, and the texts that it needs."""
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
        has_unmerged_libraries=report.has_unmerged_libraries,
        has_old_failures=report.has_old_failures,
        unchecked_commands=unchecked,
        commands_digest=_find_commands_digest(lease),
        commits_before_plan=tuple(
            (RepoId(repo), commit) for repo, commit in job.commits_before_plan if outcome is MergeTestOutcome.FAILED
        ),
        failures=failures if names else None,
        is_only_of_files=outcome is MergeTestOutcome.NO_COMMAND and not job.expects_commands,
        profile=job.profile if outcome in (MergeTestOutcome.PASSED, MergeTestOutcome.FAILED) else "",
        is_script_outdated=report.is_script_outdated and outcome is MergeTestOutcome.CONFLICT,
        needs_no_tests=report.needs_no_tests,
    )
    if report.proof and outcome is not MergeTestOutcome.FAULT:
        proof = clean_proof(report.proof)
        texts.append(calls.build_text(encode_document(proof).decode(), pull))
        test = replace(test, proof=texts[-1].id, judges_foreign_commits=job.judges_foreign_commits)
        if proof.files:
            has_unchecked_files = bool(proof.files.unchecked)
            test = replace(test, has_unchecked_files=has_unchecked_files, lacks_python=bool(proof.files.missing_python))
        test = replace(test, doubts=_list_new_doubts(pull, test, proof, caller))
    test, locks = add_test_install(test, report, calls, caller, pull)
    if test.test_install:
        libraries = (IssueId(RepoId(head.repository_id), head.number) for head in job.heads[:-1])
        test = replace(test, off_base_pulls=select_off_base_pulls(libraries, caller.state))
    return test, [*texts, *names, *locks]


def _list_new_doubts(pull: IssueId, test: MergeTest, proof: CommitProof, caller: Caller) -> tuple[str, ...]:
    """List the doubts of ``test`` that the verdicts on ``pull`` would lack without the tests of the same head."""
    state = caller.state
    of_same_head = {other.proof for other in list_tests_of_head(pull, test.head, state)}
    known = list_pull_findings(
        pull, state, lambda text: None if text in of_same_head else caller.ports.history.get_text(text), test.head
    )
    found = list_commit_findings([build_foreign_commit(pull, test, proof)])
    return tuple(sorted(digest_doubts(found) - digest_doubts(known)))
