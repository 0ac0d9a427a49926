"""Sets the workspace of an attempt up, and tests the commit that would publish its work."""

from dataclasses import dataclass

from bot.record.clients import AgentAttemptEnding
from bot.record.proof import EarlierTestsCheck
from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.log import add_to_log
from bot.runner.blame.failure_judge import FailureJudge
from bot.runner.claim import AttemptClaim
from bot.runner.commit_tests import CommandFailure, CommitTester, run_set_up, run_test_commands
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.work_folder import name_test_checkout
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.siblings import SiblingFetcher
from bot.runner.libraries.surroundings import Surroundings, gather_surroundings
from bot.runner.parts import RunnerParts
from bot.runner.result import AttemptResult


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
            self._parts,
            self._job.repository,
            workspace.remote,
            workspace.commit_to_set_up,
            siblings,
        )
        await workspace.place_siblings(siblings, [row.sibling for row in surroundings.stand_ins])
        return surroundings

    def build_launch_job(self, workspace: Workspace, surroundings: Surroundings) -> LaunchJob:
        return surroundings.add_to_job(self._parts.build_launch_job(self._job, workspace))

    async def set_up_workspace(
        self, workspace: Workspace, surroundings: Surroundings
    ) -> AttemptResult | None:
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
        target = CheckoutTarget(
            name_test_checkout(self._job.number), workspace.branch, commit, base
        )
        failure = await self._commit_tester.test_unless_passed(target, surroundings)
        if failure is None:
            return PassedWork(surroundings)
        await self._claim.ensure_still_valid()
        if failure.is_set_up:
            return await self._blame.judge_set_up(workspace, failure) or _blame_work(failure)
        base_failure = await self._blame.test_base(workspace)
        if base_failure is None:
            return _blame_work(failure)
        return await self._test_in_workspace(workspace, surroundings, base_failure)

    async def _test_in_workspace(
        self, workspace: Workspace, surroundings: Surroundings, base_failure: CommandFailure
    ) -> PassedWork | AttemptResult:
        """Test the work where the agent did it, since the tests may need what it installed, or ignored files."""
        add_to_log(self._commit_tester.log, "=== the agent's workspace, since the base fails too")
        if result := await self.set_up_workspace(workspace, surroundings):
            return result
        async with workspace.discard_test_writes():
            failure = await run_test_commands(self.build_launch_job(workspace, surroundings))
        if failure is None:
            return PassedWork(surroundings, only_in_workspace=True)
        fault = await self._blame.judge_tests(workspace, failure, base_failure)
        return fault or _blame_work(failure)


def _blame_work(failure: CommandFailure) -> AttemptResult:
    ending = failure.ending
    cause = f", since it has no access to {failure.unreadable}" if failure.unreadable else ""
    return AttemptResult(AgentAttemptEnding.TESTS_FAILED, f"{ending.detail}{cause}", ending.output)
