"""Finds the files of tests that no command runs."""

import posixpath
import re
from collections.abc import Collection, Iterable, Sequence

from bot.toolchains.project_folders import is_inside
from bot.toolchains.proposals.programs import PYTHONS, get_program, unwrap_call
from bot.toolchains.proposals.tool_runs import ToolRun, identify_run
from bot.toolchains.python.reach import list_pytest_reach
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles

_PYTHON_TEST = r"test_.*\.py|.*_test\.py"
_NODE_TEST = r".*\.(?:test|spec)\.[cm]?[jt]sx?"
_PESTER_TEST = r"(?i:.*\.tests\.ps1)"
_OTHER_TEST = r".*_test\.go|.*\.bats|.*_(?:spec|test)\.rb|.*Tests?\.(?:java|kt|cs|php|swift)"
_TEST_NAME = re.compile(f"{_PYTHON_TEST}|{_NODE_TEST}|{_PESTER_TEST}|{_OTHER_TEST}")
_NAMES_BY_TOOL = {
    **dict.fromkeys(("pytest", "manage.py test"), _PYTHON_TEST),
    **dict.fromkeys(("jest", "vitest", "mocha", "bun test", "node --test", "tsx --test"), _NODE_TEST),
    "invoke-pester": _PESTER_TEST,
    "go test": r".*_test\.go",
}
_COPY_FOLDER = re.compile(r"(?:^|/)(?:node_modules|\.?venv|site-packages|vendor|third_party|templates?|fixtures?)/")


def list_unrun_tests(files: CommitFiles, commands: Iterable[Sequence[Call]]) -> tuple[str, ...]:
    """Return the files that are named like tests, and that none of ``commands``, each given as its calls, reaches."""
    all_tests = {path for path in files.paths if _TEST_NAME.fullmatch(posixpath.basename(path))}
    tests = {path for path in all_tests if not _COPY_FOLDER.search(path)}
    for call in dict.fromkeys(unwrap_call(call) for calls in commands for call in calls):
        if get_program(call) in ("pytest", "py.test"):
            tests -= set(list_pytest_reach(call, files))
        elif run := identify_run(call):
            tests -= _select_reached(call, run, all_tests)
    return tuple(sorted(tests))


def _select_reached(call: Call, run: ToolRun, tests: Collection[str]) -> set[str]:
    if run.is_linter:
        return set()
    places = [re.sub(r"/?(?:\.\.\.|[^/]*[*{].*)$", "", call.locate(word)) for word in call.words[1:]]
    # An unknown program may run any tests in its folder, but is unlikely to start Python or PowerShell.
    is_python = get_program(call) in PYTHONS
    pattern = _NAMES_BY_TOOL.get(run.tool, _PYTHON_TEST if is_python else f"{_NODE_TEST}|{_OTHER_TEST}")
    fitting = {path for path in tests if re.fullmatch(pattern, posixpath.basename(path))}
    named = {path for place in filter(None, places) for path in fitting if is_inside(path, place)}
    if named or (is_python and "test" not in run.tool):
        return named
    return {path for path in fitting if is_inside(path, run.folder)}
