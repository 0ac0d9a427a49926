"""Runs an agent, a set-up command or a test command, and ends all of its processes afterwards.

To stop a program, cancel the call that runs it: the call returns when no process is left. Each call may raise
CannotStart, and OSError if the log cannot be written.
"""

import asyncio
import os
from collections.abc import Callable
from contextlib import suppress
from copy import replace
from pathlib import Path

from bot.runner.agents.acp_session import AcpSession
from bot.runner.agents.cannot_start import ProgramNotInWorkspace
from bot.runner.agents.gh_config import write_gh_config
from bot.runner.agents.launch import FAILED_OUTPUT_NAME, LaunchSpec
from bot.runner.agents.log import add_to_log
from bot.runner.agents.output import (
    READERS_BY_FORMAT,
    AcpUpdateReader,
    JsonEventReader,
)
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.source_checks import refuse_hidden_installer_settings, refuse_lost_sources
from bot.runner.agents.suite_output import SuiteOutput
from bot.runner.agents.summary import SummaryStore
from bot.runner.agents.supervised_program import ProgramEnding, SupervisedProgram, run_cleanup_command
from bot.system.files import remove_file, remove_tree
from bot.system.private_files import create_private_file, make_private_folder
from bot.system.process_tree import kill_marked_trees
from bot.toolchains.project_command import ProjectCommand


async def run_agent(launch_spec: LaunchSpec, prompt: str, progress: ProgramProgress) -> ProgramEnding:
    """Run the launch's agent with ``prompt``, save its final message, and return how it ended.

    The programs of the test commands are looked up first, so that no money is spent on work that this machine
    could not test.
    """
    refuse_lost_sources(launch_spec, agent=True)
    for command in launch_spec.profile.test_commands_for(launch_spec.repository):
        if launch_spec.is_unproven(command):
            continue
        with suppress(ProgramNotInWorkspace):  # the agent may write it
            command_spec = launch_spec.prepare_for(command)
            command_spec.resolve_program(command_spec.wrap_command(command.words))
    await end_leftover_processes(launch_spec)
    with suppress(PermissionError):  # a container wrote there as root
        remove_tree(launch_spec.agent_files_folder)
    _prepare_private_folders(launch_spec)
    prompt_bytes = prompt.encode(errors="replace")
    _write_agent_file(launch_spec.prompt_file, prompt_bytes)
    if launch_spec.failed_output:
        _write_agent_file(launch_spec.agent_files_folder / FAILED_OUTPUT_NAME, launch_spec.failed_output.read_bytes())
    profile = launch_spec.profile
    reader = (AcpUpdateReader if profile.acp else READERS_BY_FORMAT[profile.output])(launch_spec.agent_files_folder)
    run = SupervisedProgram(
        launch_spec,
        "the script" if profile.script else "the agent",
        launch_spec.build_agent_command(),
        reader,
        progress,
    )
    run.max_silence_seconds = profile.silence
    progress.most_dollars = None if launch_spec.dollars is None else progress.earlier_dollars + launch_spec.dollars
    progress.most_seconds = None if launch_spec.minutes is None else progress.earlier_seconds + 60 * launch_spec.minutes
    progress.has_new_process = run.has_new_process
    progress.shows_tools = isinstance(reader, JsonEventReader)
    if profile.acp:
        run.session = await asyncio.to_thread(_create_acp_session, run.process.write)
        ending = await run.run(lambda: run.run_acp_turn(prompt_bytes.decode()))
    else:
        ending = await run.run(lambda: run.wait_for_exit(prompt_bytes if launch_spec.reads_prompt_from_stdin else b""))
    SummaryStore(launch_spec.folder).save_message(launch_spec.secrets.mask(reader.find_summary()))
    return replace(ending, exit_code=run.process.returncode)


def _write_agent_file(path: Path, content: bytes) -> None:
    remove_file(path)
    with os.fdopen(create_private_file(path), "wb") as file:
        file.write(content)


def _create_acp_session(write: Callable[[bytes], None]) -> AcpSession:
    return AcpSession(write)


async def run_commands(
    launch_spec: LaunchSpec, name: str, commands: tuple[ProjectCommand, ...], output: SuiteOutput | None = None
) -> ProgramEnding:
    """Run ``commands`` in order until one fails, and return the last ending. ``name`` names them in messages."""
    ending = ProgramEnding("exited")
    for command in commands:
        await end_leftover_processes(launch_spec)
        _prepare_private_folders(launch_spec)
        progress = ProgramProgress(most_seconds=launch_spec.profile.timeout)
        command_spec = launch_spec.prepare_for(command)
        refuse_lost_sources(command_spec, agent=False)
        # A test command may install too, as `uv run` and `cargo test` do.
        if sources := ", ".join(command_spec.grant_variables(agent=False).withheld_sources):
            reason = f"{name} is not run, since another person's commits do not get the password in {sources}"
            add_to_log(launch_spec.log, f"--- {reason}")
            return ProgramEnding("crashed", reason, reason, command, printed=reason)
        refuse_hidden_installer_settings(command_spec, command.words)
        try:
            if not (launch_spec.workspace / command.folder).is_dir():
                raise ProgramNotInWorkspace(f"the repository has no folder {command.folder}")
            run = SupervisedProgram(command_spec, name, command_spec.wrap_command(command.words), None, progress)
        except ProgramNotInWorkspace as error:
            return ProgramEnding("crashed", f"{name} cannot start: {error}", str(error), command, printed=str(error))
        run.suite_output = output
        run.label = command_spec.format_for_people(replace(command, words=command_spec.expand_command(command.words)))
        ending = await run.run(run.wait_for_exit)
        ending = replace(ending, command=command, exit_code=run.process.returncode)
        if ending.kind != "exited":
            break
    return ending


async def end_leftover_processes(launch_spec: LaunchSpec) -> None:
    """End the processes that still run for this issue because an earlier runner was killed."""
    if (launch_spec.folder / "running").exists():
        await kill_marked_trees(launch_spec.id)
        await run_cleanup_command(launch_spec)
        remove_file(launch_spec.folder / "running")


def _prepare_private_folders(launch_spec: LaunchSpec) -> None:
    """Create the launch's private folders, and write the configuration that keeps ``gh`` signed out."""
    for folder in (launch_spec.folder, launch_spec.agent_files_folder):
        make_private_folder(folder)
    with suppress(PermissionError):  # a container wrote there as root, and it has no keyring
        write_gh_config(launch_spec.agent_files_folder)
