"""Tells a linter, formatter or type checker from tests and builds."""

import re

from bot.toolchains.checks import CheckKind, classify_name
from bot.toolchains.earlier_suite.trace import trace_commands
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.tool_runs import list_tool_runs
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles

_LINT_KINDS = (CheckKind.TYPES, CheckKind.LINT, CheckKind.FORMAT)
_STYLE_NAME = re.compile(r"pre-commit|pep8|codespell|spelling")


def is_lint_command(command: ProjectCommand, files: CommitFiles) -> bool:
    """Return whether ``command`` only reads the code, by the tools that it starts or the name of its task."""
    steps = trace_commands((command,), files, with_guesses=False)
    runs = list_tool_runs([step for step in steps if isinstance(step, Call) and step.words])
    kind = classify_name(command.words[-1])
    # The trace of tox has the commands of all its environments.
    runs_tests = any(run.is_test for run in runs) and "-e" not in command.words
    # A script called `build` may consist of tsc alone.
    if runs_tests or kind is CheckKind.BUILD:
        return False
    if runs and all(run.is_linter for run in runs):
        return True
    return kind in _LINT_KINDS or any(map(_STYLE_NAME.fullmatch, command.words))
