"""Says which tools a command runs on which files, so that no two commands do the same."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise

from bot.toolchains.project_folders import is_inside
from bot.toolchains.proposals.programs import NODE_MANAGERS, PYTHONS, get_program, list_operands, unwrap_call
from bot.toolchains.suites.calls import Call

_PYTHON_LINTERS = (
    *("mypy", "pyright", "basedpyright", "ty", "pyrefly", "ruff check", "ruff format", "flake", "black", "isort"),
    *("pylint", "pyflakes", "pycodestyle", "pydocstyle", "bandit", "codespell", "yamllint"),
)
_TEST_TOOLS = (
    *("pytest", "manage.py test", "go test", "cargo test", "invoke-pester"),
    *("jest", "vitest", "mocha", "bun test", "node --test", "tsx --test"),
)
_TOOLS = {
    *_PYTHON_LINTERS,
    *_TEST_TOOLS,
    *("tsc", "eslint", "prettier", "go vet", "golangci-lint", "cargo clippy", "cargo fmt"),
    *("xo", "standard", "semistandard", "ts-standard", "biome", "oxlint", "jshint", "stylelint", "tsd", "knip"),
    *("markdownlint", "cspell", "shellcheck", "actionlint", "rubocop", "staticcheck", "gofmt", "svelte-check"),
}
"""The tools that take the whole project unless their arguments name a part. ``flake`` is the name of flake8."""
_TOOLS_BY_OTHER_NAME = {
    **dict.fromkeys(("next lint", "expo lint", "ng lint"), "eslint"),
    **dict.fromkeys(("unittest", "py.test"), "pytest"),
    "markdownlint-cli": "markdownlint",
    "_mocha": "mocha",
    "ruff": "ruff check",
    "vue-tsc": "tsc",
    "react-scripts test": "jest",
    "cargo nextest": "cargo test",
}
_RUNNERS = {
    *NODE_MANAGERS,
    *("make", "just", "task", "pre-commit", "tox", "nox"),
    *("turbo", "lerna", "nx", "npm-run-all", "run-s", "run-p", "concurrently"),
    *("sh", "bash", "cmd", "pwsh", "powershell"),
}
"""The programs that only lead to other calls."""
_IDLE_PROGRAMS = {
    *("echo", "printf", "true", "false", "exit", ":", "$", "}", "fi", "done", "set", "export", "source", "."),
    *("rm", "rimraf", "mkdir", "sleep", "coverage", "istanbul", "uv", "poetry"),
}
_WHOLE_PROJECT = {"run", ".", "./", "./...", "discover"}
_SETTINGS_OPTIONS = ("-c", "--config", "-p", "--project", "--rootdir")
_FILTER_OPTION = re.compile(r"-[kmt]|--(?:noEmit|lib|doc|dir|grep|ignore.*|exclude|testPath.*|testName.*|select.*)")
_REPORTING_OPTIONS = {
    *("--reporter", "--test-reporter", "--format", "--output-format", "--max-warnings", "--ext", "--tb", "-o", "-n"),
    *("--cov", "--cov-report", "--maxWorkers", "--timeout", "-timeout", "--import", "--require", "--loader", "-D"),
    "--report",
}
"""The options whose value does not choose what is checked."""


@dataclass(frozen=True, slots=True)
class ToolRun:
    """One call that checks or builds something."""

    tool: str
    """A name such as ``cargo test``. For a program that ecos does not know, it is the whole call."""
    folder: str
    parts: frozenset[str] = frozenset()
    """The paths and filters that narrow it. Without any, it takes the whole project."""
    settings: tuple[str, ...] = ()
    """The files of settings that it uses in place of the usual ones."""

    @property
    def is_test(self) -> bool:
        return self.tool in _TEST_TOOLS

    @property
    def is_linter(self) -> bool:
        """Whether the tool is known to run no tests."""
        return self.tool in _TOOLS and not self.is_test

    @property
    def python_package(self) -> str:
        """The package that brings the tool. It is empty unless that is pytest or a linter written in Python."""
        if self.tool not in ("pytest", *_PYTHON_LINTERS):
            return ""
        return "flake8" if self.tool == "flake" else self.tool.split()[0]

    def has_same_tool(self, other: ToolRun) -> bool:
        return (self.tool, self.folder) == (other.tool, other.folder)

    def includes(self, other: ToolRun) -> bool:
        """Return whether this run checks all that ``other`` checks."""
        if not self.has_same_tool(other) or self.settings != other.settings:
            return False
        if not self.parts or not other.parts:
            return not self.parts
        has_filters = any(part.startswith("-") for part in self.parts)
        if has_filters:
            return self.parts == other.parts
        paths = [part for part in other.parts if not part.startswith("-")]
        return bool(paths) and all(any(is_inside(path, own) for own in self.parts) for path in paths)


def list_tool_runs(calls: Sequence[Call]) -> frozenset[ToolRun]:
    """Return what the ``calls`` of one command run. It is empty if they only print."""
    calls = [unwrap_call(call) for call in calls]
    runs = frozenset(filter(None, map(identify_run, calls)))
    if runs or any(get_program(call) in _IDLE_PROGRAMS for call in calls):
        return runs
    # ecos cannot see what this runner does, as for a target that make builds by its own rules.
    last = calls[-1]
    words = (get_program(last), *(word for word in list_operands(last) if word != "run"))
    return frozenset({ToolRun(" ".join(words), last.folder)})


def identify_run(call: Call) -> ToolRun | None:
    """Return what an unwrapped ``call`` checks or builds, or ``None`` if it only leads to other calls."""
    program = get_program(call)
    if program in PYTHONS and call.words[1:2] == ("manage.py",):
        return identify_run(call.skip_words(1))
    verb = "--test" if "--test" in call.words else "".join(call.words[1:2])
    for name in (f"{program} {verb}", program):
        if (tool := _TOOLS_BY_OTHER_NAME.get(name, name)) in _TOOLS:
            arguments = [word for word in call.words[1:] if name == program or word != verb]
            settings = tuple(map(call.locate, call.list_values(_SETTINGS_OPTIONS)))
            usual_folders = {call.locate("tests"), call.locate("test")} if tool == "pytest" else set()
            return ToolRun(tool, call.folder, frozenset(_list_parts(call, arguments)) - usual_folders, settings)
    if program in NODE_MANAGERS:
        # `yarn eslint .` starts a program, and no script.
        position = 2 if verb == "run" else 1
        inner = identify_run(call.skip_words(position)) if call.words[position:] else None
        return inner if inner and inner.tool in _TOOLS else None
    is_script = call.words[0].endswith((".sh", ".ps1", ".cmd", ".bat"))
    if program in _RUNNERS or program in _IDLE_PROGRAMS or is_script or re.match(r"\w+=", call.words[0]):
        return None
    return ToolRun(" ".join((program, *call.words[1:])), call.folder)


def _list_parts(call: Call, arguments: Sequence[str]) -> Iterable[str]:
    for previous, word in pairwise(("", *arguments)):
        if word.startswith("-"):
            if _FILTER_OPTION.fullmatch(word.partition("=")[0]):
                yield word
        elif word not in _WHOLE_PROJECT and previous not in (*_REPORTING_OPTIONS, *_SETTINGS_OPTIONS):
            yield call.locate(word)
