"""Tests what the merge of a pull request would give, checks its files, and tries its pins.

No agent takes part, and nothing is pushed.
"""

import time
from functools import partial

from bot.basics.record import replace
from bot.basics.vocabulary import IssueRef, RepoName
from bot.record.pins import PinTestInstall
from bot.record.proof import MAX_COMMAND_CHARS, CommitProof, clean_proof
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.log import add_to_log
from bot.runner.git.branches import check_branch_name
from bot.runner.git.fresh_checkout import BaseCommit, CheckoutTarget
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.jobs.head_merger import CommitsConflict, HeadMerger, JobOutdated
from bot.runner.jobs.pull_head import use_pull_files
from bot.runner.jobs.pull_proof import find_start_of_foreign_commits, prove_changes, summarize_new_failures
from bot.runner.jobs.script_check import is_result_outdated
from bot.runner.jobs.session import JobSession
from bot.runner.libraries.siblings import SiblingFetcher, drop_pinned_libraries
from bot.runner.libraries.surroundings import gather_surroundings
from bot.runner.local_files.supply import supply_local_files
from bot.runner.parts import RunnerEvent, RunnerParts
from bot.runner.pins.pin_test_install import PinTestInstallFailed, PinTestInstallInterrupted, PinTestInstallRun
from bot.runner.testing.baselines import prepare_base, prepare_base_before_plan
from bot.runner.testing.changed_files import check_changed_files
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.judging import CommitJudge, Judgement
from bot.runner.testing.results import SuiteRun
from bot.runner_api.merge_tests import (
    MAX_NAMED_FAILURES,
    MergeTestJob,
    ReportedOutcome,
    ReportMergeTest,
)
from bot.runner_api.pins import LockPatches

_OUTCOME_TEXTS: dict[ReportedOutcome, str] = {
    "passed": "passes its tests",
    "failed": "fails its tests",
    "conflict": "has a conflict",
    "no-command": "leaves its files readable, and has no test command",
    "fault": "cannot be tested for now",
}


async def run_job(session: JobSession) -> None:
    """Try the merge once, and report the outcome to the bot and the user. Raises Outage and OSError."""
    parts = session.parts
    job = session.read_input(MergeTestJob)
    async with use_pull_files(session, job):
        try:
            test = _MergeTestRun(parts, job)
            report = await test.run()
        except JobOutdated:
            return
    # A command that waits for this test names the unchecked commands itself.
    is_shown_by_command = parts.is_for_one_command and report.unchecked_commands and not _describe_fault(report)
    if await session.report(report) and not is_shown_by_command:
        is_green = report.outcome in ("passed", "no-command") and not report.has_old_failures
        logs = "" if is_green else f" (`ecos run logs '{job.pull_request}'`)"
        subject = f"The merge of {job.pull_request}" if job.base else f"The newest commit of {job.pull_request}"
        withheld = f" It was tested without {', '.join(test.withheld_files)}." if test.withheld_files else ""
        parts.report(RunnerEvent(event="notice", detail=f"{subject} {_describe_outcome(report)}{logs}.{withheld}"))
    if test.missing_programs:
        programs = ", ".join(f"`{program}`" for program in test.missing_programs)
        parts.report(
            RunnerEvent(event="notice", detail=f"To let all commands of {job.repository} run, install {programs}.")
        )


def _describe_fault(report: ReportMergeTest) -> str | None:
    """Describe a fault that the test commands do not show, if ``report`` has one."""
    if report.is_script_outdated:
        return "would not give what its script makes of the base now"
    if report.test_install and report.test_install.has_failed:
        return "fails once its pins have moved, that is, with the new versions of its libraries"
    if report.outcome in ("passed", "no-command") and report.proof and report.proof.files and report.proof.files.broken:
        return "leaves a new fault in a file"
    return None


def _describe_outcome(report: ReportMergeTest) -> str:
    if fault := _describe_fault(report):
        return fault
    files = report.proof.files if report.proof else None
    if files and files.unchecked and (report.needs_no_tests or report.outcome == "no-command"):
        return "has a changed file that ecos could not check, and no test for it"
    if report.needs_no_tests:
        return "changes only documents, which stay readable and need no test"
    if report.unchecked_commands:
        return f"is not checked by `{report.unchecked_commands[0]}`, which fails on its base branch too"
    return (
        "breaks no test that passes on its base branch" if report.has_old_failures else _OUTCOME_TEXTS[report.outcome]
    )


class _MergeTestRun:
    """One try of a job, with the newest commits of the base and of the siblings' base branches."""

    def __init__(self, parts: RunnerParts, job: MergeTestJob) -> None:
        self._parts = parts
        self._job = job
        self.missing_programs: tuple[str, ...] = ()
        self.withheld_files: tuple[str, ...] = ()
        files = parts.folder.get_issue_files(job.pull_request)
        self._files = files
        self._tester = CommitTester(parts, files, files.log, is_asked=job.is_asked)
        self._merger = HeadMerger(parts, job.heads, files.log)
        self._has_unmerged_libraries = False
        self._is_script_outdated = False
        self._accepted = Judgement(SuiteRun())
        """The judgement, once it is known that no failure is new."""
        self._new_failures: list[str] = []
        self._test_install: PinTestInstall | None = None
        self._tried_locks = LockPatches()
        self._proof: CommitProof | None = None

    async def run(self) -> ReportMergeTest:
        try:
            outcome = await self._merge_and_test()
        except CommitsConflict:
            outcome = "conflict"
        except PinTestInstallFailed as failure:
            self._test_install = PinTestInstall(has_failed=True)
            self._new_failures = failure.names
            outcome = "failed"
        except (CannotStart, PinTestInstallInterrupted) as error:
            add_to_log(self._tester.log, str(error))
            outcome = "fault"
        proof = self._proof
        return ReportMergeTest(
            profile=self._parts.profile.name,
            pull_request=self._job.pull_request,
            order=self._job.order,
            outcome=outcome,
            files=self._merger.files[0],
            siblings=tuple(self._merger.files[1:]),
            has_unmerged_libraries=self._has_unmerged_libraries,
            has_old_failures=self._accepted.has_old_failures,
            unchecked_commands=self._accepted.merge_gaps,
            new_failures=tuple(name[:MAX_COMMAND_CHARS] for name in self._new_failures[:MAX_NAMED_FAILURES]),
            new_failure_count=len(self._new_failures),
            test_install=self._test_install,
            tried_locks=self._tried_locks,
            proof=proof and clean_proof(proof, self._parts.gather_secrets(repository=self._job.repository).mask),
            is_script_outdated=self._is_script_outdated,
            needs_no_tests=self._accepted.needs_no_tests,
        )

    async def _merge_and_test(self) -> ReportedOutcome:
        parts = self._parts
        job = self._job
        base = await self._fetch_base()
        commit = await self._merger.merge_heads(base)
        start = await self._merger.merge_dependencies(base)
        if start == base.commit and await self._has_base_outdated_script(base, commit):
            self._is_script_outdated = True
            return "conflict"
        files = await check_changed_files(
            parts.workspaces.get_clone(base.remote).git, start, commit, parts.limited_processes
        )
        if not parts.profile.test_commands_for(job.repository):
            self._proof = CommitProof(files=files)
            return "no-command"
        with_unmerged_libraries = len(job.heads) > 1 or job.has_unmoved_pins
        fetcher = SiblingFetcher(parts, job.repository, is_quiet=True)
        siblings = await fetcher.fetch(job.issues, only_merged=True)
        if not with_unmerged_libraries:
            siblings = drop_pinned_libraries(siblings, job.pinned_libraries, parts.profile, job.repository)
        surroundings = await gather_surroundings(
            parts,
            job.repository,
            base.remote,
            commit,
            [await self._merger.add_unmerged_work(sibling) for sibling in siblings],
            with_unmerged_libraries=with_unmerged_libraries,
        )
        self._has_unmerged_libraries = bool(surroundings.unmerged_libraries)
        base = await supply_local_files(parts, base, commit, surroundings.siblings)
        target = CheckoutTarget(name_test_checkout(job.number), base.branch, commit, base)
        before_plan = partial(prepare_base_before_plan, parts, base, self._tester.log, dict(job.commits_before_plan))
        judge = CommitJudge(self._tester, target, surroundings, is_merge=True, other_baselines=(before_plan,))
        judgement = await judge.judge()
        self.missing_programs = judgement.run.missing_programs
        self.withheld_files = judgement.withheld_files
        base_run = judgement.base_run
        if judgement.run.set_up_failure:
            now = time.time()
            baseline = await prepare_base(parts, base, self._tester.log, with_tests=False)
            base_run = await baseline.run_for_work(surroundings.files, not_before=now)
        # A registry that is down says nothing about the base, and must not let an untested merge through.
        if base_run and base_run.set_up_failure:
            return "fault"
        proof = await self._prove_foreign_commits(judge, judgement, start)
        self._proof = replace(proof, files=files, new_failures=summarize_new_failures(judgement))
        if judgement.run.set_up_failure or judgement.comparison.new_failures:
            self._new_failures = judgement.name_new_failures()
            return "failed"
        if surroundings.unmerged_libraries and job.has_unmoved_pins:
            test_install_run = PinTestInstallRun(
                judge, job.tried_locks, keeps_pins=job.keeps_pins, awaits_pins=job.awaits_pins
            )
            self._test_install, self._tried_locks = await test_install_run.run()
        # The bot stops the merge if a command has checked nothing, unless the request's list said so.
        self._accepted = judgement
        return "passed"

    async def _has_base_outdated_script(self, base: BaseCommit, merged: str) -> bool:
        """Return whether the pull request has a script's result, and ``base`` has moved so that it gives another."""
        job = self._job
        has_moved = merged != job.heads[-1].commit
        is_done_there = base.remote.is_base_or_default(base.branch)
        if job.script_task is None or not (self._parts.profile.script and has_moved and is_done_there):
            return False
        return await is_result_outdated(self._parts, base, merged, job.script_task, self._files)

    async def _prove_foreign_commits(self, judge: CommitJudge, judgement: Judgement, start: str) -> CommitProof:
        job = self._job
        if not job.judges_foreign_commits:
            return CommitProof(comparison=judgement.summarize_for_review(judgement.base_run))
        head = job.heads[-1].commit
        start = await find_start_of_foreign_commits(
            self._parts.workspaces, judge.target, start, head, job.runner_commits
        )
        return await prove_changes(judge, judgement, start)

    async def _fetch_base(self) -> BaseCommit:
        job = self._job
        pull = IssueRef(RepoName(*job.repository.split("/")), job.number)
        remote = await self._parts.pulls.fetch_repository(pull.repo)
        branch = job.base or (await self._merger.fetch_branches(pull, remote)).base
        check_branch_name(branch, pull)
        tip = await self._parts.workspaces.get_clone(remote).fetch_tip(remote, branch)
        return BaseCommit(job.repository, remote, branch, tip, job.issues)
