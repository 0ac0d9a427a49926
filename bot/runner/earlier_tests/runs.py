"""Runs the test commands on other commits than the work's, in the same way as they ran on the work."""

from collections.abc import Awaitable
from dataclasses import dataclass, replace

from bot.errors import Outage
from bot.runner.agents.launch import CannotStart, LaunchJob
from bot.runner.agents.log import add_to_log
from bot.runner.blame.base import gather_base_surroundings
from bot.runner.commit_tests import CommitTester, SuiteRun, run_test_commands
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.surroundings import Surroundings


@dataclass(frozen=True, slots=True)
class ExtraRuns:
    """Runs tests whose result holds nothing up. A run that is not possible is logged, and gives ``None``."""

    tester: CommitTester
    target: CheckoutTarget
    """The checkout of the work."""
    surroundings: Surroundings
    workspace: Workspace
    workspace_job: LaunchJob | None = None
    """The job that runs commands in the workspace, if the tests pass only there."""

    async def run_earlier_tests(self, commit: str) -> SuiteRun | None:
        return await self._try("the earlier tests", self._run(commit, self.surroundings))

    async def run_start(self, commit: str) -> SuiteRun | None:
        return await self._try("the tests before the change", self._run(commit, self.surroundings))

    async def run_base(self) -> SuiteRun | None:
        return await self._try(f"the tests of {self.target.base.branch}", self._run_base())

    async def recall_pass(self, commit: str) -> SuiteRun | None:
        return await self.tester.recall_pass(replace(self.target, commit=commit), self.surroundings)

    async def _run_base(self) -> SuiteRun:
        base = self.target.base
        return await self._run(base.commit, await gather_base_surroundings(self.tester.parts, base))

    async def _run(self, commit: str, surroundings: Surroundings) -> SuiteRun:
        if self.workspace_job:
            async with self.workspace.discard_test_writes(commit):
                return await run_test_commands(self.workspace_job)
        target = replace(self.target, commit=commit)
        return await self.tester.run_unless_passed(target, surroundings)

    async def _try(self, name: str, run: Awaitable[SuiteRun]) -> SuiteRun | None:
        add_to_log(self.tester.log, f"=== {name}, only for comparison")
        try:
            return await run
        except (Outage, OSError, CannotStart) as error:
            self.log_error(error)
            return None

    def log_error(self, error: Exception) -> None:
        reason = self.tester.parts.gather_secrets().mask(str(error))
        add_to_log(self.tester.log, f"=== no comparison with the earlier tests: {reason}")
