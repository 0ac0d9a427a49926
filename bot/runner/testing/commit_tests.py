"""Runs a profile's set-up and tests in a fresh checkout of a commit."""

import asyncio
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from bot.runner.agents import launch
from bot.runner.agents.log import add_to_log
from bot.runner.folder import IssueFiles
from bot.runner.git.clone import BareClone
from bot.runner.git.fresh_checkout import CheckoutTarget, FreshCheckout, check_out_fresh
from bot.runner.libraries.builds import BuildFailed, SiblingBuilder
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.testing.command_runs import inspect_runs, record_proven_commands, run_command
from bot.runner.testing.memory import RememberedRun, ResultFile
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.run_lock import take_run_lock
from bot.runner.testing.second_try import combine_tries, select_commands_to_repeat
from bot.runner.testing.set_up import run_set_up
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.table import build_cacheless_variables


@dataclass(frozen=True, slots=True)
class CommitTester:
    """Runs commands in fresh checkouts, with the scratch folder of ``files``.

    Its methods raise Outage, OSError and CannotStart.
    """

    parts: RunnerParts
    files: IssueFiles
    log: Path
    with_tests: bool = True
    """False to run only the set-up."""
    skipped_set_up: tuple[ProjectCommand, ...] = ()
    with_caches: bool = True
    """False to make the installers download their packages again."""

    async def run_unless_passed(self, target: CheckoutTarget, surroundings: Surroundings) -> SuiteRun:
        """Run set-up and tests on ``target``, unless they have passed on the same files, base and siblings."""
        known = await self.recall(target, surroundings)
        if known and known.run.has_passed:
            add_to_log(self.log, f"=== the files of {target.commit[:12]} have passed already")
            return known.run
        add_to_log(self.log, f"=== a fresh checkout of {target.commit[:12]}")
        started_at = time.time()
        run = await self.run(target, surroundings)
        if run.has_passed:
            await self.remember(target, surroundings, run, started_at)
        return run

    async def run(self, target: CheckoutTarget, surroundings: Surroundings) -> SuiteRun:
        """Run the set-up on ``target``, and then each test command, also if an earlier one has failed."""
        return await self._run(target, surroundings, self._list_test_commands(target), is_alone=False)

    async def try_again(self, target: CheckoutTarget, surroundings: Surroundings, first: SuiteRun) -> SuiteRun:
        """Repeat the failed run ``first`` with no other run of the repository beside it, and combine both.

        The checkout is new, since a test may pass on what its failed try left behind.
        """
        commands = self._list_test_commands(target)
        if first.failed_commands and first.has_set_up_worked:
            commands = select_commands_to_repeat(first)
        add_to_log(self.log, f"=== {target.commit[:12]} once more, with no other test run beside it")
        return combine_tries(first, await self._run(target, surroundings, commands, is_alone=True))

    async def run_in_workspace(self, target: CheckoutTarget, job: launch.LaunchJob) -> SuiteRun:
        """Run the test commands in the workspace of ``job``, which is set up and has the files of ``target``."""
        async with take_run_lock(self.parts.workspaces.git, self._get_clone(target).folder, is_alone=False):
            runs = [await run_command(job, command) for command in self._list_test_commands(target)]
        return SuiteRun(await inspect_runs(job, self._get_clone(target).git, target.commit, runs))

    async def recall(self, target: CheckoutTarget, surroundings: Surroundings | None) -> RememberedRun | None:
        """Return the remembered result of ``target``. Without ``surroundings``, it is the last with any siblings."""
        files = await self._locate_results(target, surroundings)
        return await asyncio.to_thread(files[0].read)

    async def remember(
        self, target: CheckoutTarget, surroundings: Surroundings, run: SuiteRun, started_at: float
    ) -> None:
        for file in await self._locate_results(target, surroundings):
            await asyncio.to_thread(file.write, run, started_at)

    @asynccontextmanager
    async def check_out(
        self, target: CheckoutTarget, surroundings: Surroundings
    ) -> AsyncIterator[tuple[FreshCheckout, launch.LaunchJob]]:
        """Yield a fresh checkout of ``target``, and the job with which commands run there. Raises BuildFailed."""
        parts = self.parts
        async with check_out_fresh(parts.workspaces, target, surroundings.list_copies()) as checkout:
            if surroundings.move_tree not in (None, checkout.folder.tree):
                raise OSError(f"the checkout {surroundings.move_tree} cannot be used again, as the trial of pins needs")
            job = launch.LaunchJob(
                parts.profile,
                target.base.repository,
                workspace=checkout.folder.tree,
                clone=self._get_clone(target).path / "objects",
                folder=self.files.scratch,
                log=self.log,
                environment=parts.environment,
                tokens=(parts.pulls.token(),),
                siblings=checkout.folder.list_copies(),
            )
            job = surroundings.add_to_job(job)
            if not self.with_caches:
                job = _leave_out_caches(job)
            checkout.tree.write_dependency_files(surroundings.served_copies, job.link.files)
            checkout.tree.write_builds(await SiblingBuilder(parts, target.base, surroundings, job).provide_archives())
            checkout.write_move_files(surroundings.move_files)
            yield checkout, job

    async def _run(
        self, target: CheckoutTarget, surroundings: Surroundings, commands: Sequence[ProjectCommand], *, is_alone: bool
    ) -> SuiteRun:
        git = self._get_clone(target).git
        try:
            async with (
                take_run_lock(self.parts.workspaces.git, self._get_clone(target).folder, is_alone=is_alone),
                self.check_out(target, surroundings) as (_, job),
            ):
                set_up = await run_set_up(job, surroundings, self.skipped_set_up)
                await record_proven_commands(job, git, target, set_up.working_proposals)
                if set_up.failure:
                    return SuiteRun(set_up_failure=set_up.failure)
                runs = [*map(CommandRun.from_unproven_set_up, set_up.unproven_failures)]
                if not set_up.lacks_links:
                    runs += [await run_command(job, command) for command in commands]
        except BuildFailed as error:
            return SuiteRun(set_up_failure=error.failure)
        working_proposals = [run.command for run in runs if run.is_unproven and run.checks_something]
        await record_proven_commands(job, git, target, working_proposals)
        inspected = await inspect_runs(job, git, target.commit, runs)
        return SuiteRun(inspected, lacks_links=set_up.lacks_links)

    def _list_test_commands(self, target: CheckoutTarget) -> list[ProjectCommand]:
        commands = self.parts.profile.test_commands_for(target.base.repository) if self.with_tests else ()
        return [*dict.fromkeys(commands)]

    def _get_clone(self, target: CheckoutTarget) -> BareClone:
        return self.parts.workspaces.get_clone(target.base.remote)

    async def _locate_results(self, target: CheckoutTarget, surroundings: Surroundings | None) -> list[ResultFile]:
        """Return the place for the result in these ``surroundings``, if there are any, and for the last result.

        They depend on the commit's files and not on its id, which is new each time the commit is built.
        """
        profile = self.parts.profile
        repository = target.base.repository
        clone = self._get_clone(target)
        conditions = (
            await clone.git("rev-parse", f"{target.commit}^{{tree}}"),
            target.base.commit,
            profile.setup_commands_for(repository),
            self.skipped_set_up,
            profile.link_commands_for(repository),
            self._list_test_commands(target),
            (profile.name, profile.variables, profile.environment),
            (profile.wrapper, profile.bubblewrap),
        )
        last = ResultFile.locate(clone.folder, conditions)
        if surroundings is None:
            return [last]
        return [ResultFile.locate(clone.folder, (conditions, surroundings.list_test_conditions())), last]


def _leave_out_caches(job: launch.LaunchJob) -> launch.LaunchJob:
    """Return ``job`` with the variables that keep its installers from their caches."""
    profile = job.profile
    names = (*profile.variables, *profile.environment)
    variables = build_cacheless_variables(job.workspace, profile.setup_commands_for(job.repository), names)
    return replace(job, link=replace(job.link, variables={**job.link.variables, **variables}))
