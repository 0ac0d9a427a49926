"""Finds how tox, nox or Hatch run a project's tests, so that ecos can run them alike in the project's ``.venv``.

Those tools make environments of their own, which lack the unmerged libraries of unmerged libraries.
"""

import posixpath
import re
from collections.abc import Iterator
from itertools import pairwise

from bot.basics.record import Record
from bot.toolchains.checks import CheckKind, classify_name
from bot.toolchains.project_command import Command
from bot.toolchains.project_folders import is_inside
from bot.toolchains.python.environments import UNKNOWN, Environment
from bot.toolchains.python.hatch import list_hatch_environments
from bot.toolchains.python.nox import NOX_FILE, read_nox_sessions
from bot.toolchains.python.requirements import normalize_name, parse_requirement
from bot.toolchains.python.tox import read_tox_environments
from bot.toolchains.suites.calls import name_program
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import as_table, parse_toml

_PYTHON_FACTOR = re.compile(r"py(?:thon)?[\d.]*|3\.\d+")
_PROGRAMS = {"pytest": "pytest", "py.test": "pytest", "unittest": "unittest"}
_STARTERS = ("python", "coverage", "uv", "poetry", *_PROGRAMS)
_REPORT_OPTION = re.compile(r"--(?:cov|cov-(?:report|config|context|fail-under)|junit-?xml|html|basetemp|durations)")
"""The options of pytest that take a value, and only concern its reports. These would lie among the agent's work."""
_IDLE_OPTION = re.compile(r"--(?:no-)?cov.*|--self-contained-html|-[qv]+|--verbose|--quiet|--color=.*")
_UNSAFE_WORD = re.compile(rf"[{UNKNOWN}{{}}$\n]")
_FOREIGN_VARIABLE = re.compile(
    r"""PATH(?:EXT)? | CI | HOME | USERPROFILE | COMSPEC | SHELL | (?:BASH_)?ENV | NoDefaultCurrentDirectoryInExePath
    | (?: COVERAGE | PIP | UV | VIRTUALENV | TOX | ECOS | GH | GITHUB | GIT(?!_AUTHOR_|_COMMITTER_) | SSH | XDG
        | LD | DYLD | GCONV | GLIBC | DOCKER | COMPOSE | PODMAN | CONTAINERS? )_.*
    | .*_PROXY | .*(?:TOKEN|\W).* | \d.* |""",
    re.VERBOSE | re.IGNORECASE | re.ASCII,
)
"""The variables that concern the tool or the machine, and not the tests. A wrapper would get them outside its box."""


class StatedTests(Record):
    """How a project runs its tests. Each word is safe as an argument, and each group and file exists."""

    program: str = ""
    """``pytest`` or ``unittest``. It is empty if the project does not say."""
    arguments: Command = ()
    variables: tuple[tuple[str, str], ...] = ()
    packages: tuple[str, ...] = ()
    """Requirements such as ``pytest>=8``."""
    requirement_files: tuple[str, ...] = ()
    constraint_files: tuple[str, ...] = ()
    extras: tuple[str, ...] = ()
    groups: tuple[str, ...] = ()


def find_stated_tests(files: ProjectFiles) -> StatedTests:
    """Return what the project's usual environment for tests says."""
    for environment in _list_test_environments(files):
        for words in environment.commands:
            programs = [*map(name_program, words)]
            start = next((position for position, name in enumerate(programs) if name in _PROGRAMS), None)
            if start is not None and programs[0] in _STARTERS and "install" not in words:
                return _describe_tests(files, environment, _PROGRAMS[programs[start]], words[start + 1 :])
    return StatedTests()


def _list_test_environments(files: ProjectFiles) -> Iterator[Environment]:
    """Yield the environments that are named like those for tests, the plainest and newest first."""

    def rank(name: str) -> tuple[bool, bool, int, int]:
        # A name with more factors is a variant, such as `py312-oldest`.
        version = "".join(re.findall(r"\d", _list_factors(name)[0]))[:4]
        return name == "py", "cov" in name, len(re.split("[-_]", name)), -int(version or 0)

    tox = read_tox_environments(lambda path: files.texts.get(path, ""))
    for environments in (tox, read_nox_sessions(files.texts.get(NOX_FILE, ""))):
        for name in sorted(environments, key=rank):
            if classify_name("-".join(_name_factor(factor) for factor in _list_factors(name))) is CheckKind.TESTS:
                yield environments[name]
    yield from list_hatch_environments(files)


def _list_factors(name: str) -> list[str]:
    """Return the factors of an environment's name, with that of Python first."""
    return sorted(name.split("-"), key=lambda factor: not _PYTHON_FACTOR.fullmatch(factor))


def _name_factor(factor: str) -> str:
    return "test" if _PYTHON_FACTOR.fullmatch(factor) else factor


def _describe_tests(files: ProjectFiles, environment: Environment, program: str, arguments: Command) -> StatedTests:
    pyproject = parse_toml(files.texts.get("pyproject.toml", ""))
    # nox leaves the installation to a command such as `uv sync --group test`.
    synced = [word for words in environment.commands if words[:2] == ("uv", "sync") for word in words]
    words = [part for word in (*environment.requirements, *synced) for part in _split_option(word)]

    def list_values(*options: str) -> list[str]:
        return [value for option, value in pairwise(words) if option in options]

    def list_files(*options: str) -> tuple[str, ...]:
        paths = map(posixpath.normpath, list_values(*options))
        return tuple(path for path in paths if path in files.paths and re.fullmatch(r"[\w.][\w./-]*", path))

    own_extras = (name for word in words for name in "".join(re.findall(r"^\./?\[(.*)\]$", word)).split(","))
    extras = map(str.strip, (*environment.extras, *own_extras, *list_values("--extra")))
    groups = (*environment.groups, *list_values("--group"))
    known_groups = {normalize_name(name): name for name in as_table(pyproject, "dependency-groups")}
    return StatedTests(
        program=program,
        arguments=_place_arguments(files, [*_select_arguments(arguments, program)], environment.folder),
        variables=tuple(
            (name, value)
            for name, value in environment.variables.items()
            if value and not _FOREIGN_VARIABLE.fullmatch(name) and not _UNSAFE_WORD.search(value)
        ),
        packages=tuple(dict.fromkeys(_list_packages(environment.requirements))),
        requirement_files=list_files("-r", "--requirement"),
        constraint_files=list_files("-c", "--constraint"),
        extras=tuple(dict.fromkeys(filter(None, map(normalize_name, extras)))),
        groups=tuple(
            known_groups[name] for name in dict.fromkeys(map(normalize_name, groups)) if name and name in known_groups
        ),
    )


def _split_option(word: str) -> Command:
    """Return an option of pip and its value, if ``word`` has both."""
    match = re.fullmatch(r"(-[rce]|--[\w-]+(?==))[= ]?(.+)", word)
    return (match[1], match[2]) if match else (word,)


def _list_packages(requirements: Command) -> Iterator[str]:
    for previous, word in pairwise(("", *requirements)):
        is_value = re.fullmatch(r"-[rcefi]|--(?:requirement|constraint|group|only-binary|no-binary)", previous)
        if not is_value and not _UNSAFE_WORD.search(word) and parse_requirement(word):
            yield word if ";" in word or "@" in word else word.replace(" ", "")


def _select_arguments(arguments: Command, program: str) -> Iterator[str]:
    """Yield the arguments that mean the same outside of the tool's environment."""
    for previous, word, following in zip(("", *arguments), arguments, (*arguments[1:], "-"), strict=False):
        if word.startswith("-"):
            # Without its value, an option would take the next word.
            takes_unknown_value = "=" not in word and following[:1] != "-" and _UNSAFE_WORD.search(following)
            is_idle = program == "pytest" and _IDLE_OPTION.fullmatch(word)
            if takes_unknown_value or is_idle or _REPORT_OPTION.fullmatch(word.partition("=")[0]):
                continue
        elif _REPORT_OPTION.fullmatch(previous):
            continue
        if word and not _UNSAFE_WORD.search(word):
            yield word


def _place_arguments(files: ProjectFiles, arguments: list[str], folder: str) -> Command:
    """Return the arguments of a command that runs in ``folder``, with their paths from the project's folder."""

    def exists(path: str) -> bool:
        return any(is_inside(other, path) for other in files.paths)

    folder = posixpath.normpath(folder)
    if not exists(folder):
        return tuple(arguments)
    paths = {word: posixpath.normpath(posixpath.join(folder, word)) for word in arguments}
    placed = [paths[word] if exists(paths[word]) else word for word in arguments]
    return tuple(placed) if placed != arguments else (*arguments, folder)
