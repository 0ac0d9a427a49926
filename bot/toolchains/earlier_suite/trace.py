"""Follows the test commands through wrappers, recipes and scripts to the files that they use."""

import posixpath
import re
from collections import deque
from collections.abc import Iterator, Sequence

from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.suites.calls import (
    VERBS_BY_WRAPPER,
    WRAPPERS,
    Call,
    StartedFile,
    Step,
    UsedFiles,
    name_program,
    split_calls,
)
from bot.toolchains.suites.change import CommitFiles, FileRole
from bot.toolchains.suites.conventions import CallFollower
from bot.toolchains.suites.task_files import expand_variables, follow_just, follow_make, follow_pre_commit, follow_task
from bot.toolchains.table import SUITES

MAX_STEPS = 20_000
"""The number of steps after which a trace ends, since scripts may call each other in ever new folders."""

_VERBS_OF_WRAPPERS = ("run", "exec", "cover", "report")
_ASSIGNMENT = re.compile(r"\w+=")
_WINDOWS_SUFFIXES = (".cmd", ".bat", ".exe", ".com", ".ps1")
_TOOL_PATH = re.compile(
    r"(?<![a-z])(?:(?:run)?(?:test|check)s?|specs?|verify|smoke|suite|ci|lint|build|scripts?|tools?"
    r"|manage|gradlew|mvnw)(?![a-z])",
    re.IGNORECASE,
)
_TEST_CALLS = "|".join(pattern for suite in SUITES for pattern in suite.test_call_patterns)
_STARTS_TESTS = re.compile(rf"(?<!\w)(?:{_TEST_CALLS}|make test)\b")
_PROCESS_START = re.compile(
    r"\b(?:run|run_path|call|check_call|check_output|Popen|system|fork|(?:exec|spawn)\w*)\(([^)]{1,500})"
)
_SHELL_TEMPLATE = re.compile(r"(?<![\w$])\$`([^`]{1,500})`")
"""Matches a command line as bun and zx run it."""
_ARGUMENT = re.compile(r"""(["'`])(.*?)\1|sys\.executable|process\.execPath""")
_OWN_INTERPRETERS = {"sys.executable": "python", "process.execPath": "node"}


def trace_commands(commands: Sequence[ProjectCommand], files: CommitFiles, *, with_guesses: bool = True) -> list[Step]:
    """Return each step that ``commands`` can take in a commit, the nearest first."""
    # Windows finds a script however its name is capitalised.
    spellings = {path.lower(): path for path in files.paths}
    pending: deque[Step] = deque(Call(command.words, command.folder) for command in commands)
    steps: dict[Step, None] = {}
    while pending and len(steps) < MAX_STEPS:
        step = pending.popleft()
        if step in steps or (isinstance(step, Call) and step.is_guess and not with_guesses):
            continue
        steps[step] = None
        if isinstance(step, Call) and step.words:
            pending.extend(follow_call(step, files))
        elif isinstance(step, StartedFile):
            path = step.path if step.path in files.paths else spellings.get(step.path.lower(), step.path)
            pending.extend(follow_script(path, step.folder, files))
    return list(steps)


def follow_call(call: Call, files: CommitFiles) -> Iterator[Step]:
    """Yield the steps that ``call`` takes itself."""
    # Windows looks for a program in the current folder first, so a new `npm.cmd` takes the place of npm.
    for suffix in ("", *_WINDOWS_SUFFIXES):
        yield StartedFile(call.locate(call.words[0] + suffix), call.folder)
    program = name_program(call.words[0])
    is_wrapper = program not in _PROGRAMS and (program in WRAPPERS or program in VERBS_BY_WRAPPER)
    if is_wrapper or _ASSIGNMENT.match(call.words[0]):
        yield from _follow_wrapper(call, files)
    elif follow := _PROGRAMS.get(program):
        yield from follow(call, files)


def _follow_wrapper(call: Call, files: CommitFiles) -> Iterator[Step]:
    """Yield the call inside one such as ``uv run --locked pytest``."""
    call = call.enter_folder(("--directory",))
    for position, word in enumerate(call.words[1:], 1):
        previous = call.words[position - 1]
        if previous == "--with":
            continue
        # Without `./`, a file further on may be the argument of a linter.
        is_script = call.locate(word) in files.paths and word.startswith(("./", ".\\"))
        is_operand = previous == "run" or (position == 1 and word not in _VERBS_OF_WRAPPERS)
        is_other_program = is_operand and word[:1].isalpha()
        if name_program(word) in _PROGRAMS or is_script or is_other_program:
            yield call.skip_words(position)
            return


def _follow_shell(call: Call, _files: CommitFiles) -> Iterator[Step]:
    for position, word in enumerate(call.words, 1):
        if re.fullmatch(r"-[elux]*c|/[ck]|-command", word.lower()):
            yield from split_calls(" ".join(call.words[position:]), call.folder)
            return
    options = [word for word in call.words if re.fullmatch(r"-[eux]*o|-ep|-executionpolicy", word.lower())]
    for script in call.list_operands(options)[:1]:
        yield StartedFile(call.locate(script), call.folder)


def follow_script(path: str, folder: str, files: CommitFiles) -> Iterator[Step]:
    """Yield the steps that the script ``path`` takes when it is started in ``folder``."""
    if path not in files.paths:
        # A word such as the `*` of a shell's `case` is no pattern of programs.
        if not set(path) & set("*?["):
            yield UsedFiles(path, FileRole.COMMAND)
        return
    text = files.read_text(path)
    is_tool = _TOOL_PATH.search(path) or (_STARTS_TESTS.search(text) and "def test" not in text)
    # A test may start the product. With the product's earlier version, it would pass whatever the commit does.
    if not is_tool or path.startswith(("src/", "lib/")):
        yield UsedFiles(path, FileRole.UNTOLD)
    else:
        yield UsedFiles(path, FileRole.COMMAND)
    if path.endswith((".py", ".js", ".mjs", ".cjs", ".ts", ".mts")):
        text = "\n".join((*map(_join_arguments, _PROCESS_START.findall(text)), *_SHELL_TEMPLATE.findall(text)))
    text = expand_variables(text)
    yield from split_calls(text, folder)
    yield from split_calls(text, posixpath.dirname(path))


def _join_arguments(source: str) -> str:
    """Return the command line in the arguments of a function such as ``subprocess.run``."""
    return " ".join(_OWN_INTERPRETERS.get(match[0], match[2]) for match in _ARGUMENT.finditer(source))


_PROGRAMS: dict[str, CallFollower] = {
    **dict.fromkeys(("sh", "bash", "dash", "zsh", "source", ".", "cmd", "powershell", "pwsh"), _follow_shell),
    **dict.fromkeys(("make", "gmake", "mingw32-make", "nmake"), follow_make),
    "just": follow_just,
    "task": follow_task,
    "pre-commit": follow_pre_commit,
    **{name: follow for suite in SUITES for name, follow in suite.programs.items()},
}
