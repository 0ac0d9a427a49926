"""Formats the test of a base branch for the terminal."""

import re

from bot.runner_api.preflight.report import BaseTest, CommandOutcome
from bot.runner_api.preflight.texts import (
    describe_base_outcome,
    describe_command_result,
    describe_other_clone,
    format_local_files_advice,
)
from bot.system.terminal import substitute_program_name

SHOWN_OUTPUT_LINES = 12
_STACK_FRAME = re.compile(r"\s+at \S")
"""Node, Java and .NET print these lines after the error, which they would push out of the shown ones."""


def format_base_test(test: BaseTest) -> list[str]:
    """Return a line for each command, with its first failed tests or else its last output, and then the outcome."""
    lines = [f"Tests of {test.repository}, as they run on {test.branch} today:"] if test.commands else []
    for result in test.commands:
        lines.append(f"  {describe_command_result(result)}")
        if result.outcome is CommandOutcome.OLD_FAILURES:
            lines += (f"    - {name}" for name in result.first_failures)
            if unnamed_count := result.failed_count - len(result.first_failures):
                lines.append(f"    - and {unnamed_count} more")
        else:
            output = [line for line in result.output.splitlines() if not _STACK_FRAME.match(line)]
            lines += (f"    | {line}" for line in output[-SHOWN_OUTPUT_LINES:])
    if other_clone := describe_other_clone(test):
        lines.append(f"Warning: {other_clone}")
    prefix = "Warning: " if test.has_problem else ""
    return [*lines, prefix + substitute_program_name(describe_base_outcome(test)), *format_local_files_advice(test)]
