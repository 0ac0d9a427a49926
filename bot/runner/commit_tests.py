"""Runs a profile's set-up and tests in a fresh checkout of a commit, and remembers what has passed."""

import hashlib
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from bot.runner.agents import launch, supervise
from bot.runner.agents.log import add_to_log
from bot.runner.folder import IssueFiles
from bot.runner.git.fresh_checkout import CheckoutTarget, FreshCheckout, check_out_fresh
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.system.files import remove_file

MAX_REMEMBERED_PASSES = 500
"""The number of passed tests that the runner remembers for each repository."""


@dataclass(frozen=True, slots=True)
class CommandFailure:
    """A set-up or test command that has failed."""

    job: launch.LaunchJob
    ending: supervise.ProgramEnding
    is_set_up: bool
    unreadable: str = ""
    """The git dependency that the set-up had no access to, if that is the cause."""

    @property
    def is_link(self) -> bool:
        """Whether the command was to link a stand-in."""
        return self.ending.command in self.job.link.commands


async def run_set_up(job: launch.LaunchJob, surroundings: Surroundings) -> CommandFailure | None:
    ending = await supervise.run_setup(job)
    if ending.kind == "exited":
        return None
    unreadable = surroundings.find_unreadable_dependency(ending.output)
    return CommandFailure(job, ending, is_set_up=True, unreadable=unreadable)


async def run_test_commands(job: launch.LaunchJob) -> CommandFailure | None:
    ending = await supervise.run_tests(job)
    return None if ending.kind == "exited" else CommandFailure(job, ending, is_set_up=False)


@dataclass(frozen=True, slots=True)
class CommitTester:
    """Runs commands in fresh checkouts, with the scratch folder of ``files``.

    Its methods raise Outage, OSError and CannotStart.
    """

    parts: RunnerParts
    files: IssueFiles
    log: Path

    async def test_unless_passed(
        self, target: CheckoutTarget, surroundings: Surroundings
    ) -> CommandFailure | None:
        """Run set-up and tests on ``target``, unless they have passed on the same files, base and siblings."""
        marker = await self._locate_pass_marker(target, surroundings)
        if marker.exists():
            add_to_log(self.log, f"=== the files of {target.commit[:12]} have passed already")
            return None
        add_to_log(self.log, f"=== a fresh checkout of {target.commit[:12]}")
        failure = await self.test(target, surroundings)
        if failure is None:
            _remember_pass(marker)
        return failure

    async def test(
        self, target: CheckoutTarget, surroundings: Surroundings, *, with_tests: bool = True
    ) -> CommandFailure | None:
        """Run the set-up on ``target``, and the tests if ``with_tests``. Return the failure, if there is one."""
        async with self.check_out(target, surroundings) as (_, job):
            failure = await run_set_up(job, surroundings)
            return await run_test_commands(job) if with_tests and not failure else failure

    @asynccontextmanager
    async def check_out(
        self, target: CheckoutTarget, surroundings: Surroundings
    ) -> AsyncIterator[tuple[FreshCheckout, launch.LaunchJob]]:
        """Yield a fresh checkout of ``target``, and the job with which commands run there."""
        parts = self.parts
        async with check_out_fresh(parts.workspaces, target, surroundings.siblings) as checkout:
            job = launch.LaunchJob(
                parts.profile,
                target.base.repository,
                workspace=checkout.folder.tree,
                clone=parts.workspaces.get_clone(target.base.remote).path / "objects",
                folder=self.files.scratch,
                log=self.log,
                environment=parts.environment,
                tokens=(parts.pulls.token(),),
                siblings=checkout.folder.list_copies(),
            )
            job = surroundings.add_to_job(job)
            checkout.tree.write_dependency_files(surroundings.served_copies, job.link.files)
            yield checkout, job

    async def _locate_pass_marker(self, target: CheckoutTarget, surroundings: Surroundings) -> Path:
        """Return the file whose existence says that these commands have passed under these conditions.

        Its name depends on the commit's files and not on its id, which is new each time the commit is built.
        """
        profile = self.parts.profile
        repository = target.base.repository
        clone = self.parts.workspaces.get_clone(target.base.remote)
        conditions = (
            await clone.git("rev-parse", f"{target.commit}^{{tree}}"),
            target.base.commit,
            [
                (row.id, row.commit, row.stands_in_for)
                for row in surroundings.list_sibling_commits()
            ],
            profile.setup_commands_for(repository),
            profile.link_commands_for(repository),
            profile.test_commands_for(repository),
            (profile.name, profile.variables, profile.environment),
            (profile.wrapper, profile.bubblewrap),
        )
        return clone.folder / "passed" / hashlib.sha256(ascii(conditions).encode()).hexdigest()[:32]


def _remember_pass(marker: Path) -> None:
    """Create ``marker``, and remove the oldest ones. If that fails, the test is only repeated."""
    with suppress(OSError):
        marker.parent.mkdir(exist_ok=True)
        marker.touch()
        oldest_first = sorted(marker.parent.iterdir(), key=lambda path: path.stat().st_mtime)
        for old_marker in oldest_first[:-MAX_REMEMBERED_PASSES]:
            remove_file(old_marker)
