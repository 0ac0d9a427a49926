"""Runs one test command, and reads what it says about its tests."""

import asyncio
from dataclasses import dataclass, replace

from bot.runner.agents.launch import LaunchJob
from bot.runner.agents.log import TAIL_CHARACTERS
from bot.runner.agents.suite_output import SuiteOutput
from bot.runner.agents.supervise import ProgramEnding, run_commands
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.run_reports import ask_for_counts, read_test_output, shorten_output
from bot.toolchains.suites.conventions import RunReport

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


async def run_test_command(job: LaunchJob, command: ProjectCommand) -> SuiteCommandEnding:
    """Run ``command`` with the options that make it report its tests. Raises CannotStart and OSError."""
    output = SuiteOutput()
    counting_command = replace(command, words=ask_for_counts(command.words))
    ending = await run_commands(job, "the test command", (counting_command,), output)
    text = await asyncio.to_thread(output.read_text, job)
    report = await asyncio.to_thread(read_test_output, text, command.words, is_complete=output.is_complete)
    if counting_command != command:
        text = await asyncio.to_thread(shorten_output, text, command.words)
        ending = replace(ending, command=command, output=text[-TAIL_CHARACTERS:] or ending.output)
    if ending.kind == "crashed" and ending.exit_code == _NO_TEST_EXIT_CODE and report.had_no_test:
        ending = replace(ending, kind="exited")
    return SuiteCommandEnding(ending, report, text)
