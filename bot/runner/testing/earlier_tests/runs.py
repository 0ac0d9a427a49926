"""Runs the test commands on other commits than the work's, in the same way as they ran on the work."""

import time
from collections.abc import Awaitable
from copy import replace
from dataclasses import dataclass

from bot.basics.errors import Outage
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.git.fresh_checkout import CheckoutTarget
from bot.runner.git.workspace import Workspace
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.testing.baselines import prepare_base
from bot.runner.testing.commit_tests import CommitTester
from bot.runner.testing.memory import RESULT_LIFETIME_SECONDS
from bot.runner.testing.results import SuiteRun
from bot.runner.testing.second_try import combine_tries


@dataclass(frozen=True, slots=True)
class CommitRuns:
    """Runs tests whose result holds nothing up. A run that is not possible is logged, and gives ``None``."""

    tester: CommitTester
    target: CheckoutTarget
    """The checkout of the work."""
    surroundings: Surroundings

    async def run_earlier_tests(self, commit: str) -> SuiteRun | None:
        return await self._try("the earlier tests", self._run(commit))

    async def try_again(self, commit: str, first: SuiteRun) -> SuiteRun | None:
        """Repeat the failed run ``first`` of ``commit``, and return what has failed twice."""
        return await self._try("the earlier tests once more", self._try_again(commit, first))

    async def run_start(self, commit: str) -> SuiteRun | None:
        return await self._try("the tests before the change", self._run(commit))

    async def run_base(self) -> SuiteRun | None:
        return await self._try(f"the tests of {self.target.base.branch}", self._run_base())

    async def recall_run(self, commit: str) -> SuiteRun | None:
        known = await self.tester.open_memory(replace(self.target, commit=commit)).recall(self.surroundings)
        return known.run if known else None

    async def _try_again(self, commit: str, first: SuiteRun) -> SuiteRun:
        return await self.tester.try_again(replace(self.target, commit=commit), self.surroundings, first)

    async def _run_base(self) -> SuiteRun:
        baseline = await prepare_base(self.tester.parts, self.target.base, self.tester.log)
        return await baseline.run_for_work(self.surroundings.files, time.time() - RESULT_LIFETIME_SECONDS)

    async def _run(self, commit: str) -> SuiteRun:
        return (await self.tester.run_unless_known(replace(self.target, commit=commit), self.surroundings)).run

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


@dataclass(frozen=True)
class ExtraRuns(CommitRuns):
    """The runs of an attempt, whose tests may pass only in its workspace."""

    workspace: Workspace
    workspace_spec: LaunchSpec | None = None
    """The launch spec for commands in the workspace, if the tests pass only there."""
    is_built: bool = True
    """Whether ``target`` was built for a push. If not, GitHub has the work already."""

    async def _try_again(self, commit: str, first: SuiteRun) -> SuiteRun:
        if self.workspace_spec:
            return combine_tries(first, await self._run(commit))
        return await super()._try_again(commit, first)

    async def _run_base(self) -> SuiteRun:
        return await (self._run(self.target.base.commit) if self.workspace_spec else super()._run_base())

    async def _run(self, commit: str) -> SuiteRun:
        if self.workspace_spec is None:
            return await super()._run(commit)
        async with self.workspace.discard_test_writes(commit):
            return await self.tester.run_in_workspace(replace(self.target, commit=commit), self.workspace_spec)
