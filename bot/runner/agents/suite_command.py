"""Runs one test command, and reads what it says about its tests."""

import asyncio
from copy import replace
from dataclasses import dataclass
from functools import partial

from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.log import TAIL_CHARACTERS, strip_control_characters
from bot.runner.agents.names_request import NamesRequest, build_names_request
from bot.runner.agents.suite_output import SuiteOutput, hide_secrets_and_folder
from bot.runner.agents.supervise import run_commands
from bot.runner.agents.supervised_program import ProgramEnding
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.run_reports import read_test_output, tidy_names
from bot.toolchains.suites.conventions import RunReport
from bot.toolchains.type_errors import read_type_errors

_NO_TEST_EXIT_CODE = 5
"""The code with which pytest and unittest exit if they find no test."""


@dataclass(frozen=True, slots=True)
class SuiteCommandEnding:
    """How one test command has ended."""

    ending: ProgramEnding
    """Its kind is ``exited`` if the command succeeded, or found no test."""
    report: RunReport
    output: str
    """What the command wrote, without its wrapper, its folder and secrets."""


async def run_test_command(launch_spec: LaunchSpec, command: ProjectCommand) -> SuiteCommandEnding:
    """Run ``command`` with the options that make it report its tests. Raises CannotStart and OSError."""
    request = await asyncio.to_thread(build_names_request, launch_spec, command)
    ended = await _run_request(launch_spec, command, request)
    if ended.ending.kind == "crashed" and request.may_have_caused(ended.output, ended.report):
        ended = await _run_request(launch_spec, command, NamesRequest(command.words))
    return ended


async def _run_request(launch_spec: LaunchSpec, command: ProjectCommand, request: NamesRequest) -> SuiteCommandEnding:
    output = SuiteOutput()
    asking_spec = replace(launch_spec, added_options=request.added_options)
    try:
        ending = await run_commands(asking_spec, "the test command", (replace(command, words=request.words),), output)
        return await asyncio.to_thread(_read_ending, launch_spec, replace(ending, command=command), output, request)
    finally:
        request.remove_report()


def _read_ending(
    launch_spec: LaunchSpec, ending: ProgramEnding, output: SuiteOutput, request: NamesRequest
) -> SuiteCommandEnding:
    command = ending.command
    text = output.read_text(launch_spec)
    report = read_test_output(
        text,
        command.words,
        is_complete=output.is_complete,
        written=request.read_report(),
        writer=request.call.reader if request.call else None,
    )
    if ending.kind == "crashed" and output.is_complete and report == RunReport():
        report = read_type_errors(text)
    report = tidy_names(report, command.folder, partial(_clean_names, launch_spec))
    if _was_killed(ending):
        report = replace(report, has_names=False)
    if (shortened := request.shorten_output(text)) != text:
        ending = replace(ending, output=shortened[-TAIL_CHARACTERS:] or ending.output)
    if ending.kind == "crashed" and ending.exit_code == _NO_TEST_EXIT_CODE and report.had_no_test:
        ending = replace(ending, kind="exited")
    return SuiteCommandEnding(ending, report, shortened)


def _clean_names(launch_spec: LaunchSpec, names: str) -> str:
    """Clean names that NUL separates as the output is cleaned."""
    printable = (name if name.isprintable() else strip_control_characters(name) for name in names.split("\0"))
    return hide_secrets_and_folder(launch_spec, "\0".join(printable))


def _was_killed(ending: ProgramEnding) -> bool:
    """Return whether a limit, a signal or an exception of Windows has ended the command."""
    return ending.kind not in ("exited", "crashed") or not 0 <= (ending.exit_code or 0) <= 128
