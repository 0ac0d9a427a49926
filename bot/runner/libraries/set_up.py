"""Runs one command of a set-up, and describes its failure."""

from bot.runner.agents import launch, supervise
from bot.runner.agents.installed_programs import find_missing_program
from bot.runner.agents.set_up_failure import SetUpFailure
from bot.runner.libraries.surroundings import Surroundings
from bot.toolchains.project_command import ProjectCommand


async def run_set_up_command(
    launch_spec: launch.LaunchSpec, surroundings: Surroundings, command: ProjectCommand
) -> SetUpFailure | None:
    ending = await supervise.run_commands(launch_spec, "the set-up command", (command,))
    if ending.kind == "exited":
        return None
    return SetUpFailure(
        command,
        label=launch_spec.format_for_people(command),
        detail=ending.detail,
        output=ending.output,
        printed=ending.printed,
        is_link=command.words in launch_spec.link.commands,
        has_unmerged_libraries=bool(launch_spec.link.commands),
        unreadable=surroundings.find_unreadable_dependency(ending.output),
        missing_program=find_missing_program(launch_spec, ending.printed) if ending.kind == "crashed" else "",
    )
