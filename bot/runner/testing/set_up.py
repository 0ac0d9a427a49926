"""Runs the set-up commands of a checkout."""

from collections.abc import Collection
from copy import replace
from dataclasses import dataclass

from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.installed_programs import explain_bubblewrap_fault, name_missing_program
from bot.runner.agents.launch import LaunchSpec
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
    """Whether one of those has kept the unmerged libraries from being linked, so that no test would mean anything."""
    working_proposals: tuple[ProjectCommand, ...] = ()
    """The unproven commands that have worked this time."""

    @property
    def first_failure(self) -> SetUpFailure | None:
        return next(iter(self.unproven_failures), self.failure)

    @property
    def last_failure(self) -> SetUpFailure | None:
        """The failure at which the set-up has ended early, also if it is only that of a proposal."""
        return self.unproven_failures[-1] if self.lacks_links else self.failure


async def run_set_up(
    launch_spec: LaunchSpec, surroundings: Surroundings, skipped: Collection[ProjectCommand] = ()
) -> SetUpRun:
    """Run the set-up commands until a proven one fails. One whose folder is missing has nothing to set up."""
    if launch_spec.local_files_failure:
        return SetUpRun(launch_spec.local_files_failure)
    unproven_failures: list[SetUpFailure] = []
    working: list[ProjectCommand] = []
    for command in launch_spec.setup_commands:
        if command in skipped or not (launch_spec.workspace / command.folder).is_dir():
            continue
        accepted = _find_accepted_command(command, launch_spec)
        if not launch_spec.is_unproven(accepted):
            if failure := await run_set_up_command(launch_spec, surroundings, command):
                return SetUpRun(failure, tuple(unproven_failures), working_proposals=tuple(working))
        elif failure := await _try_unproven_command(launch_spec, surroundings, command):
            unproven_failures.append(replace(failure, command=accepted))
            if launch_spec.link.commands and not command.folder:
                return SetUpRun(None, tuple(unproven_failures), lacks_links=True, working_proposals=tuple(working))
        else:
            working.append(accepted)
    return SetUpRun(None, tuple(unproven_failures), working_proposals=tuple(working))


def _find_accepted_command(command: ProjectCommand, launch_spec: LaunchSpec) -> ProjectCommand:
    """Return ``command`` as the profile has it, since a link may have put another in its place."""
    originals = {changed: original for original, changed in launch_spec.link.replaced_setup.items()}
    return command if command.folder else replace(command, words=originals.get(command.words, command.words))


async def _try_unproven_command(
    launch_spec: LaunchSpec, surroundings: Surroundings, command: ProjectCommand
) -> SetUpFailure | None:
    try:
        return await run_set_up_command(launch_spec, surroundings, command)
    except CannotStart as error:
        output = launch_spec.secrets.mask(str(error))
        label = launch_spec.format_for_people(command)
        detail = "the set-up command cannot start" + explain_bubblewrap_fault(launch_spec, error)
        program = name_missing_program(launch_spec, error)
        return SetUpFailure(command, label, detail, output, printed=output, missing_program=program)
