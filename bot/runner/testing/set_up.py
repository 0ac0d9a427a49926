"""Runs the set-up commands of a checkout."""

from collections.abc import Collection
from copy import replace
from dataclasses import dataclass

from bot.runner.agents.installed_programs import explain_bubblewrap_fault, name_missing_program
from bot.runner.agents.launch import CannotStart, LaunchJob
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.libraries.set_up import run_set_up_command
from bot.runner.libraries.surroundings import Surroundings
from bot.toolchains.project_command import ProjectCommand


@dataclass(frozen=True, slots=True)
class SetUpRun:
    """The result of a set-up."""

    failure: SetUpFailure | None = None
    """The failure that has ended it."""
    unproven_failures: tuple[SetUpFailure, ...] = ()
    """The failures of proposals that have never worked. They stop no work."""
    lacks_links: bool = False
    """Whether one of those has kept the stand-ins from being linked, so that no test would mean anything."""
    working_proposals: tuple[ProjectCommand, ...] = ()
    """The unproven commands that have worked this time."""

    @property
    def first_failure(self) -> SetUpFailure | None:
        return next(iter(self.unproven_failures), self.failure)

    @property
    def last_failure(self) -> SetUpFailure | None:
        """The failure at which the set-up has ended early, also if it is only that of a proposal."""
        return self.unproven_failures[-1] if self.lacks_links else self.failure


async def run_set_up(job: LaunchJob, surroundings: Surroundings, skipped: Collection[ProjectCommand] = ()) -> SetUpRun:
    """Run the set-up commands until a proven one fails. One whose folder is missing has nothing to set up."""
    if job.local_files_failure:
        return SetUpRun(job.local_files_failure)
    unproven_failures: list[SetUpFailure] = []
    working: list[ProjectCommand] = []
    for command in job.setup_commands:
        if command in skipped or not (job.workspace / command.folder).is_dir():
            continue
        accepted = _find_accepted_command(command, job)
        if not job.is_unproven(accepted):
            if failure := await run_set_up_command(job, surroundings, command):
                return SetUpRun(failure, tuple(unproven_failures), working_proposals=tuple(working))
        elif failure := await _try_unproven_command(job, surroundings, command):
            unproven_failures.append(replace(failure, command=accepted))
            if job.link.commands and not command.folder:
                return SetUpRun(None, tuple(unproven_failures), lacks_links=True, working_proposals=tuple(working))
        else:
            working.append(accepted)
    return SetUpRun(None, tuple(unproven_failures), working_proposals=tuple(working))


def _find_accepted_command(command: ProjectCommand, job: LaunchJob) -> ProjectCommand:
    """Return ``command`` as the profile has it, since a link may have put another in its place."""
    originals = {changed: original for original, changed in job.link.replaced_setup.items()}
    return command if command.folder else replace(command, words=originals.get(command.words, command.words))


async def _try_unproven_command(
    job: LaunchJob, surroundings: Surroundings, command: ProjectCommand
) -> SetUpFailure | None:
    try:
        return await run_set_up_command(job, surroundings, command)
    except CannotStart as error:
        output = job.secrets.mask(str(error))
        label = job.format_for_people(command)
        detail = "the set-up command cannot start" + explain_bubblewrap_fault(job, error)
        program = name_missing_program(job, error)
        return SetUpFailure(command, label, detail, output, printed=output, missing_program=program)
