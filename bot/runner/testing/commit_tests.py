"""Runs a profile's set-up and tests in a fresh checkout of a commit."""

from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents import launch
from bot.runner.agents.log import add_to_log
from bot.runner.folder import IssueFiles
from bot.runner.git.clone import BareClone
from bot.runner.git.fresh_checkout import CheckoutTarget, FreshCheckout, check_out_fresh
from bot.runner.libraries.builds import BuildFailed, SiblingBuilder
from bot.runner.libraries.checkout import PlainCheckout, prepare_checkout
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.testing.command_runs import inspect_runs, record_proven_commands, run_command
from bot.runner.testing.memory import RememberedRun, ResultMemory, SettledFailures
from bot.runner.testing.results import CommandRun, SuiteRun
from bot.runner.testing.run_lock import take_run_lock
from bot.runner.testing.second_try import combine_tries, select_commands_to_repeat
from bot.runner.testing.set_up import run_set_up
from bot.runner.testing.wording import explain_settled_failure, explain_withheld_files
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
    is_asked: bool = False
    """Whether each command must run whatever is known, as for a person who asks."""

    def open_memory(self, target: CheckoutTarget) -> ResultMemory:
        profile = self.parts.profile
        repository = target.base.repository
        set_up = profile.setup_commands_for(repository), self.skipped_set_up, profile.link_commands_for(repository)
        return ResultMemory(self.parts, target, (set_up, self._list_test_commands(target)))

    async def recall(self, target: CheckoutTarget, surroundings: Surroundings) -> RememberedRun | None:
        """Return the remembered result that can take the place of a run."""
        return None if self.is_asked else await self.open_memory(target).recall(surroundings)

    async def recall_settled_failures(self, target: CheckoutTarget, surroundings: Surroundings) -> SettledFailures:
        if self.is_asked:
            return SettledFailures()
        return await self.open_memory(target).recall_settled_failures(surroundings)

    async def run_unless_known(self, target: CheckoutTarget, surroundings: Surroundings) -> RememberedRun:
        """Run set-up and tests on ``target`` once, unless a remembered result holds."""
        if known := await self.recall(target, surroundings):
            outcome = "passed" if known.run.has_passed else "been tested"
            add_to_log(self.log, f"=== the files of {target.commit[:12]} have {outcome} already")
            return known
        add_to_log(self.log, f"=== a fresh checkout of {target.commit[:12]}")
        memory = self.open_memory(target)
        start = await memory.note_start()
        settled = await self.recall_settled_failures(target, surroundings)
        run = await self.run(target, surroundings, settled.failures)
        await memory.forget_refuted_base(run)
        await memory.remember(surroundings, run, start, is_confirmed=run.is_settled)
        return RememberedRun(run, start, target.commit, is_confirmed=run.is_settled)

    async def run(
        self, target: CheckoutTarget, surroundings: Surroundings, settled: Sequence[CommandRun] = ()
    ) -> SuiteRun:
        """Run the set-up on ``target``, and then each test command, also if an earlier one has failed.

        Each of the ``settled`` failures takes the place of its command's run.
        """
        return await self._run(target, surroundings, self._list_test_commands(target), settled, is_alone=False)

    async def try_again(self, target: CheckoutTarget, surroundings: Surroundings, first: SuiteRun) -> SuiteRun:
        """Repeat what may be flaky in ``first`` with no other run of the repository beside it, and combine both.

        The checkout is new, since a test may pass on what its failed try left behind.
        """
        if first.is_settled:
            return first
        commands = self._list_test_commands(target)
        settled = []
        if first.is_set_up_settled:
            commands = select_commands_to_repeat(first)
            settled = [run for run in first.failed_commands if run.is_settled and not run.can_be_compared]
        add_to_log(self.log, f"=== {target.commit[:12]} once more, with no other test run beside it")
        return combine_tries(first, await self._run(target, surroundings, commands, settled, is_alone=True))

    async def run_in_workspace(self, target: CheckoutTarget, launch_spec: launch.LaunchSpec) -> SuiteRun:
        """Run the test commands in the workspace of ``launch_spec``, which is set up with the files of ``target``."""
        async with take_run_lock(self.parts.workspaces.git, self._get_clone(target).folder, is_alone=False):
            runs = [await run_command(launch_spec, command) for command in self._list_test_commands(target)]
        return SuiteRun(await inspect_runs(launch_spec, self._get_clone(target).git, target.commit, runs))

    @asynccontextmanager
    async def check_out(
        self, target: CheckoutTarget, surroundings: Surroundings
    ) -> AsyncIterator[tuple[FreshCheckout, launch.LaunchSpec]]:
        """Yield a fresh checkout of ``target``, and the launch spec for commands there. Raises BuildFailed."""
        parts = self.parts
        async with check_out_fresh(parts.workspaces, target, surroundings.list_copies()) as checkout:
            if surroundings.move_tree not in (None, checkout.folder.tree):
                raise OSError(f"the checkout {surroundings.move_tree} cannot be used again, as the trial of pins needs")
            local_files = target.base.local_files
            if local_files.withheld_names:
                add_to_log(self.log, explain_withheld_files(local_files.withheld_names))
            launch_spec = launch.LaunchSpec(
                parts.profile,
                target.base.repository,
                workspace=checkout.folder.tree,
                clone=self._get_clone(target).path / "objects",
                folder=self.files.scratch,
                log=self.log,
                environment=parts.environment,
                tokens=(parts.pulls.token(),),
                public_words=await parts.find_public_words(
                    target.base.repository, self._get_clone(target).git, target.base.commit
                ),
                siblings=checkout.folder.list_copies(),
            )
            builder = SiblingBuilder(parts, target.base, surroundings)
            plain = PlainCheckout(checkout.tree, checkout.folder.tree)
            launch_spec = await prepare_checkout(
                plain, launch_spec, surroundings, local_files, builder.provide_archives
            )
            checkout.write_files(surroundings.move_files)
            yield checkout, launch_spec if self.with_caches else _leave_out_caches(launch_spec)

    async def _run(
        self,
        target: CheckoutTarget,
        surroundings: Surroundings,
        commands: Sequence[ProjectCommand],
        settled: Sequence[CommandRun],
        *,
        is_alone: bool,
    ) -> SuiteRun:
        git = self._get_clone(target).git
        for run in settled:
            add_to_log(self.log, explain_settled_failure(run))
        settled_set_up = [run for run in settled if run.is_set_up]
        skipped_set_up = [*self.skipped_set_up, *(run.command for run in settled_set_up)]
        settled_tests = {run.command: run for run in settled if not run.is_set_up}
        try:
            async with (
                take_run_lock(self.parts.workspaces.git, self._get_clone(target).folder, is_alone=is_alone),
                self.check_out(target, surroundings) as (_, launch_spec),
            ):
                set_up = await run_set_up(launch_spec, surroundings, skipped_set_up)
                await record_proven_commands(launch_spec, git, target, set_up.working_proposals)
                if set_up.failure:
                    return SuiteRun(set_up_failure=set_up.failure)
                runs = [*settled_set_up, *map(CommandRun.from_unproven_set_up, set_up.unproven_failures)]
                if not set_up.lacks_links:
                    runs += [
                        settled_tests.get(command) or await run_command(launch_spec, command) for command in commands
                    ]
        except BuildFailed as error:
            return SuiteRun(set_up_failure=error.failure)
        working_proposals = [run.command for run in runs if run.is_unproven and run.checks_something]
        await record_proven_commands(launch_spec, git, target, working_proposals)
        inspected = await inspect_runs(launch_spec, git, target.commit, runs)
        return SuiteRun(inspected, lacks_links=set_up.lacks_links)

    def _list_test_commands(self, target: CheckoutTarget) -> list[ProjectCommand]:
        commands = self.parts.profile.test_commands_for(target.base.repository) if self.with_tests else ()
        return [*dict.fromkeys(commands)]

    def _get_clone(self, target: CheckoutTarget) -> BareClone:
        return self.parts.workspaces.get_clone(target.base.remote)


def _leave_out_caches(launch_spec: launch.LaunchSpec) -> launch.LaunchSpec:
    """Return ``launch_spec`` with the variables that keep its installers from their caches."""
    user = launch_spec.gather_variables(agent=False)
    names = (*user.listed, *user.written)
    variables = build_cacheless_variables(
        launch_spec.workspace, launch_spec.profile.setup_commands_for(launch_spec.repository), names
    )
    return replace(launch_spec, link=replace(launch_spec.link, variables={**launch_spec.link.variables, **variables}))
