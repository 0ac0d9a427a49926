"""Tells a linter, formatter or type checker from tests and builds."""

import re

from bot.toolchains.checks import CheckKind, classify_name
from bot.toolchains.earlier_suite.trace import trace_commands
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.programs import get_program, unwrap_call
from bot.toolchains.proposals.tool_runs import list_tool_runs
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles

_LINT_KINDS = (CheckKind.TYPES, CheckKind.LINT, CheckKind.FORMAT)
_IMPORT_CHECKERS = ("mypy", "pyright", "basedpyright", "ty", "pyrefly", "pylint")
_STYLE_NAME = re.compile(r"pre-commit|pep8|codespell|spelling")


def is_lint_command(command: ProjectCommand, files: CommitFiles) -> bool:
    """Return whether ``command`` only reads the code, by the tools that it starts or the name of its task."""
    runs = list_tool_runs(_list_calls(command, files))
    kind = classify_name(command.words[-1])
    # A script called `build` may consist of tsc alone.
    if kind is CheckKind.BUILD or any(run.is_test for run in runs):
        return False
    if runs and all(run.is_linter for run in runs):
        return True
    return kind in _LINT_KINDS or any(map(_STYLE_NAME.fullmatch, command.words))


def checks_imports_elsewhere(command: ProjectCommand, files: CommitFiles) -> bool:
    """Return whether ``command`` follows imports in an environment of tox or nox, which has no unmerged libraries."""
    calls = _list_calls(command, files)
    has_own_environment = any(get_program(unwrap_call(call)) in ("tox", "nox") for call in calls)
    return has_own_environment and any(run.tool in _IMPORT_CHECKERS for run in list_tool_runs(calls))


def _list_calls(command: ProjectCommand, files: CommitFiles) -> list[Call]:
    steps = trace_commands((command,), files, with_guesses=False)
    return [step for step in steps if isinstance(step, Call) and step.words]
