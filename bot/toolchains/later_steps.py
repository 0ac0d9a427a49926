"""Tells whether a failed test command has steps after its tests, as ``pytest && ruff check`` has."""

import posixpath
import re
from collections.abc import Iterator

from bot.toolchains.earlier_suite.trace import MAX_STEPS, follow_call
from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suite_calls import find_suite_call
from bot.toolchains.suites.calls import Call, StartedFile, name_program, split_calls
from bot.toolchains.suites.change import CommitFiles
from bot.toolchains.suites.task_files import expand_variables
from bot.toolchains.table import SUITES, is_install_command

_TOOLS = {tool for suite in SUITES for tool in suite.tools}
_SHELL_SUFFIXES = ("", ".sh", ".bash", ".ps1", ".cmd", ".bat")
_TEST_WORD = re.compile(r"(?<![a-z])tests?(?![a-z])")


def has_later_steps(command: ProjectCommand, suite_count: int, files: CommitFiles) -> bool:
    """Return whether ``command`` goes on after the ``suite_count`` suites that have reported.

    After a failed test, such a step does not run, or its own failure cannot be seen.
    """
    checks = [call for call in _list_programs(command, files) if _is_check(call)]
    reported = ([call for call in checks if _runs_tests(call)] or checks)[:suite_count]
    return reported[-1:] != checks[-1:]


def _list_programs(command: ProjectCommand, files: CommitFiles) -> Iterator[Call]:
    """Yield the calls that ``command`` makes through recipes and scripts, in the order in which they are written."""
    pending = [Call(command.words, command.folder)]
    seen: set[Call] = set()
    while pending and len(seen) < MAX_STEPS:
        call = pending.pop()
        if call in seen:
            continue
        seen.add(call)
        is_test_program = not find_suite_call(call.words).is_hidden
        started = [] if is_test_program else [row for row in _follow(call, files) if row.words and not row.is_guess]
        pending += reversed(started)
        if not started:
            yield call


def _follow(call: Call, files: CommitFiles) -> Iterator[Call]:
    for step in follow_call(call, files):
        if isinstance(step, Call):
            yield step
        elif isinstance(step, StartedFile) and posixpath.splitext(step.path)[1] in _SHELL_SUFFIXES:
            yield from split_calls(expand_variables(files.read_text(step.path)), step.folder)


def _is_check(call: Call) -> bool:
    is_tool = name_program(call.words[0]) in _TOOLS or not find_suite_call(call.words).is_hidden
    return is_tool and not is_install_command(call.words)


def _runs_tests(call: Call) -> bool:
    """Return whether ``call`` starts a test program, or something like ``manage.py test`` or ``tests/run.js``."""
    is_script = name_program(call.words[0]) in ("python", "py", "node") and _TEST_WORD.search(" ".join(call.words))
    return bool(is_script) or not find_suite_call(call.words).is_hidden
