"""Sets the workspace of an attempt up, and tests the commit that would publish its work."""

from dataclasses import dataclass, replace

from bot.record.clients import AgentAttemptEnding
from bot.record.proof import EarlierTestsCheck
from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.log import add_to_log
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.claim import AttemptClaim
from bot.runner.commit_tests import CommandFailure, CommitTester, SuiteRun, run_set_up, run_test_commands
from bot.runner.earlier_tests.runs import ExtraRuns
from bot.runner.earlier_tests.work_check import WorkChecker
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.siblings import SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult
from bot.toolchains.suites.conventions import RunReport


@dataclass(frozen=True, slots=True)
class PassedWork:
    """Says that the work has passed, or that the profile has no tests for it."""

    surroundings: Surroundings
    only_in_workspace: bool = False
    earlier_tests: EarlierTestsCheck | None = None
    """``None`` without a test command, and if a repair has no commit to publish."""
    test_output: str = ""
    """The end of what the commit's own tests wrote."""


class WorkTester:
    """Runs the set-up and the tests of one attempt."""

    def __init__(self, parts: RunnerParts, claim: AttemptClaim, blame: FailureJudge) -> None:
        self._parts = parts
        self._claim = claim
        self._blame = blame
        self._job = claim.job
        files = parts.folder.get_issue_files(claim.job.item)
        self._commit_tester = CommitTester(parts, files, files.log)
        is_retest = "dependency-changed" in claim.job.needs_repair
        self._siblings = SiblingFetcher(parts, claim.job.repository, merges_bases=is_retest)

    async def place_surroundings(self, workspace: Workspace) -> Surroundings:
        """Fetch what the workspace's files need of other repositories, and put the siblings beside it."""
        siblings = await self._siblings.fetch(workspace.issues)
        surroundings = await gather_surroundings(
            self._parts, self._job.repository, workspace.remote, workspace.commit_to_set_up, siblings
        )
        await workspace.place_siblings(siblings, [row.sibling for row in surroundings.stand_ins])
        return surroundings

    def build_launch_job(self, workspace: Workspace, surroundings: Surroundings) -> LaunchJob:
        return surroundings.add_to_job(self._parts.build_launch_job(self._job, workspace))

    async def set_up_workspace(self, workspace: Workspace, surroundings: Surroundings) -> AttemptResult | None:
        """Run the set-up and link the stand-ins if that is due. Return a result only if that fails."""
        job = self.build_launch_job(workspace, surroundings)
        await workspace.write_dependency_files(surroundings.served_copies, job.link.files)
        if not (workspace.needs_setup and job.setup_commands):
            return None
        self._claim.activity = "setting up"
        await workspace.begin_set_up()
        failure = await run_set_up(job, surroundings)
        if failure is None:
            await workspace.finish_set_up()
            return None
        await workspace.undo_set_up()
        return await self._blame.judge_set_up(workspace, failure) or _blame_work(failure)

    async def test_commit(
        self, workspace: Workspace, commit: str, surroundings: Surroundings
    ) -> PassedWork | AttemptResult:
        """Test ``commit``, which has the workspace's files, in a fresh checkout. Return a result if that fails."""
        profile = self._parts.profile
        repository = self._job.repository
        if not (profile.setup_commands_for(repository) or profile.test_commands_for(repository)):
            return PassedWork(surroundings)
        base = self._blame.get_base(workspace)
        target = CheckoutTarget(name_test_checkout(self._job.number), workspace.branch, commit, base)
        extra_runs = ExtraRuns(self._commit_tester, target, surroundings, workspace)
        run = await self._commit_tester.run_unless_passed(target, surroundings)
        failure = run.failure
        if failure is None:
            return await self._describe_pass(run, extra_runs)
        await self._claim.ensure_still_valid()
        if failure.is_set_up:
            return await self._blame.judge_set_up(workspace, failure) or _blame_work(failure)
        base_failure = await self._blame.test_base(workspace)
        if base_failure is None:
            return _blame_work(failure)
        return await self._test_in_workspace(extra_runs, base_failure)

    async def _test_in_workspace(
        self, extra_runs: ExtraRuns, base_failure: CommandFailure
    ) -> PassedWork | AttemptResult:
        """Test the work where the agent did it, since the tests may need what it installed, or ignored files."""
        workspace = extra_runs.workspace
        surroundings = extra_runs.surroundings
        add_to_log(self._commit_tester.log, "=== the agent's workspace, since the base fails too")
        if result := await self.set_up_workspace(workspace, surroundings):
            return result
        job = self.build_launch_job(workspace, surroundings)
        async with workspace.discard_test_writes():
            run = await run_test_commands(job)
        if run.failure is None:
            return await self._describe_pass(run, replace(extra_runs, workspace_job=job))
        fault = await self._blame.judge_tests(workspace, run.failure, base_failure)
        return fault or _blame_work(run.failure)

    async def _describe_pass(self, run: SuiteRun, extra_runs: ExtraRuns) -> PassedWork:
        """Return the result of work that has passed ``run``, together with what the earlier tests say."""
        check = await self._check_earlier_tests(run, extra_runs)
        if check and check.changed_files and not check.agent_reason:
            summary = self._parts.get_agent_summary(self._job)
            check = replace(check, agent_reason=summary.read_reason_for_changed_tests(self._job.turn))
        return PassedWork(
            extra_runs.surroundings,
            only_in_workspace=extra_runs.workspace_job is not None,
            earlier_tests=check,
            test_output=run.output,
        )

    async def _check_earlier_tests(self, run: SuiteRun, extra_runs: ExtraRuns) -> EarlierTestsCheck | None:
        job = self._job
        workspace = extra_runs.workspace
        if not self._parts.profile.test_commands_for(job.repository):
            return None
        if extra_runs.target.commit != workspace.commit:
            return await WorkChecker(job, extra_runs, extra_runs.target.commit, run.report).check()
        # No commit was built, since GitHub has the work already.
        commit = workspace.published_commit
        push = job.earlier_push if job.earlier_push and job.earlier_push.commit == commit else None
        if push and push.proof and push.proof.earlier_tests:
            return push.proof.earlier_tests
        if job.turn and not push:
            return None
        is_tested = commit == workspace.commit  # Other issues may have joined since.
        report = run.report if is_tested or run.report.had_no_test else RunReport()
        return await WorkChecker(job, extra_runs, commit, report).check()


def _blame_work(failure: CommandFailure) -> AttemptResult:
    ending = failure.ending
    cause = f", since it has no access to {failure.unreadable}" if failure.unreadable else ""
    return AttemptResult(AgentAttemptEnding.TESTS_FAILED, f"{ending.detail}{cause}", ending.output)
