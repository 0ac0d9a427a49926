"""Runs a profile's set-up and tests in a fresh checkout of a commit, and remembers what has passed."""

import hashlib
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path

import msgspec

from bot.runner.agents import launch, supervise
from bot.runner.agents.log import TAIL_CHARACTERS, add_to_log
from bot.runner.agents.suite_command import run_test_command
from bot.runner.folder import IssueFiles
from bot.runner.git.fresh_checkout import CheckoutTarget, FreshCheckout, check_out_fresh
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.system.files import remove_file
from bot.toolchains.run_reports import add_reports
from bot.toolchains.suites.conventions import RunReport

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
        return self.ending.command.words in self.job.link.commands


@dataclass(frozen=True, slots=True)
class SuiteRun:
    """The result of a run of the tests."""

    failure: CommandFailure | None = None
    report: RunReport = field(default_factory=RunReport)
    output: str = ""
    """The end of what the test commands wrote, with secrets masked."""

    @property
    def is_complete(self) -> bool:
        """Whether the tests have started, and have ended by themselves."""
        return not self.failure or not (self.failure.is_set_up or self.failure.ending.kind == "limit")


async def run_set_up(job: launch.LaunchJob, surroundings: Surroundings) -> CommandFailure | None:
    ending = await supervise.run_setup(job)
    if ending.kind == "exited":
        return None
    unreadable = surroundings.find_unreadable_dependency(ending.output)
    return CommandFailure(job, ending, is_set_up=True, unreadable=unreadable)


async def run_test_commands(job: launch.LaunchJob) -> SuiteRun:
    reports = []
    tail = ""
    failure = None
    for command in job.profile.test_commands_for(job.repository):
        ended = await run_test_command(job, command)
        reports.append(ended.report)
        tail = (tail + ended.output)[-TAIL_CHARACTERS:]
        if ended.ending.kind != "exited":
            failure = CommandFailure(job, ended.ending, is_set_up=False)
            break
    return SuiteRun(failure, add_reports(reports) if reports else RunReport(), tail)


@dataclass(frozen=True, slots=True)
class CommitTester:
    """Runs commands in fresh checkouts, with the scratch folder of ``files``.

    Its methods raise Outage, OSError and CannotStart.
    """

    parts: RunnerParts
    files: IssueFiles
    log: Path

    async def test_unless_passed(self, target: CheckoutTarget, surroundings: Surroundings) -> CommandFailure | None:
        """Return the failure of :meth:`run_unless_passed`, if there is one."""
        return (await self.run_unless_passed(target, surroundings)).failure

    async def run_unless_passed(self, target: CheckoutTarget, surroundings: Surroundings) -> SuiteRun:
        """Run set-up and tests on ``target``, unless they have passed on the same files, base and siblings."""
        marker = await self._locate_pass_marker(target, surroundings)
        if run := _read_pass(marker):
            add_to_log(self.log, f"=== the files of {target.commit[:12]} have passed already")
            return run
        add_to_log(self.log, f"=== a fresh checkout of {target.commit[:12]}")
        run = await self.run(target, surroundings)
        if run.failure is None:
            _remember_pass(marker, run)
        return run

    async def recall_pass(self, target: CheckoutTarget, surroundings: Surroundings) -> SuiteRun | None:
        """Return the run in which ``target`` has passed, if it is remembered."""
        return _read_pass(await self._locate_pass_marker(target, surroundings))

    async def run(self, target: CheckoutTarget, surroundings: Surroundings, *, with_tests: bool = True) -> SuiteRun:
        """Run the set-up on ``target``, and the tests if ``with_tests``."""
        async with self.check_out(target, surroundings) as (_, job):
            failure = await run_set_up(job, surroundings)
            return await run_test_commands(job) if with_tests and not failure else SuiteRun(failure)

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
        """Return the file which says that these commands have passed under these conditions.

        Its name depends on the commit's files and not on its id, which is new each time the commit is built.
        """
        profile = self.parts.profile
        repository = target.base.repository
        clone = self.parts.workspaces.get_clone(target.base.remote)
        conditions = (
            await clone.git("rev-parse", f"{target.commit}^{{tree}}"),
            target.base.commit,
            [(row.id, row.commit, row.stands_in_for) for row in surroundings.list_sibling_commits()],
            profile.setup_commands_for(repository),
            profile.link_commands_for(repository),
            profile.test_commands_for(repository),
            (profile.name, profile.variables, profile.environment),
            (profile.wrapper, profile.bubblewrap),
        )
        return clone.folder / "passed" / hashlib.sha256(ascii(conditions).encode()).hexdigest()[:32]


def _read_pass(marker: Path) -> SuiteRun | None:
    """Read a remembered pass. The empty marker of an earlier version has no counts, so its test is repeated."""
    with suppress(OSError, msgspec.DecodeError):
        report, output = msgspec.json.decode(marker.read_bytes(), type=tuple[RunReport, str])
        return SuiteRun(report=report, output=output)
    return None


def _remember_pass(marker: Path, run: SuiteRun) -> None:
    """Create ``marker``, and remove the oldest ones. If that fails, the test is only repeated."""
    with suppress(OSError):
        marker.parent.mkdir(exist_ok=True)
        marker.write_bytes(msgspec.json.encode((run.report, run.output)))
        oldest_first = sorted(marker.parent.iterdir(), key=lambda path: path.stat().st_mtime)
        for old_marker in oldest_first[:-MAX_REMEMBERED_PASSES]:
            remove_file(old_marker)
