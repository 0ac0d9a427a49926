"""Reads the environments in which Hatch runs tests, from ``hatch.toml`` or ``pyproject.toml``."""

import re
import shlex
from collections.abc import Iterator, Sequence
from itertools import groupby, islice

from bot.toolchains.project_command import Command
from bot.toolchains.python.environments import UNKNOWN, Environment, split_words
from bot.toolchains.python.pytest_command import has_python_tests
from bot.toolchains.python.requirements import list_requirements, parse_requirement
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml

_BUILT_IN = "hatch-test"
"""The environment of ``hatch test``, which exists without any settings."""
_BUILT_IN_SETTINGS: Table = {
    "template": _BUILT_IN,
    # Their versions change with Hatch's, which a project does not state.
    "dependencies": ["pytest", "pytest-mock", "pytest-randomly", "pytest-rerunfailures", "pytest-xdist"],
    "scripts": {"run": "pytest{env:HATCH_TEST_ARGS:} {args}"},
}
_ENVIRONMENT_NAMES = (_BUILT_IN, "test", "tests", "testing", "default")
_SCRIPT_NAMES = ("test", "tests", "run", "cov")
_SHELL_OPERATORS = ("&&", "||", "|", ";", ">")
_FIELD = re.compile(r"\{([^{}]*)\}")
_KNOWN_FIELDS = {"root": ".", "root:real": ".", "/": "/", "verbosity:flag": ""}
_MAX_LINES = 50
_MAX_LENGTH = 10_000
_MAX_DEPTH = 6
"""The limits that end the reading of settings which refer to themselves."""


def list_hatch_environments(files: ProjectFiles) -> Iterator[Environment]:
    """Yield the environments that may run the tests, the likeliest first."""
    of_pyproject = as_table(parse_toml(files.texts.get("pyproject.toml", "")), "tool", "hatch")
    written = as_table({**of_pyproject, **parse_toml(files.texts.get("hatch.toml", ""))}, "envs")
    tables = {**written, _BUILT_IN: {**_BUILT_IN_SETTINGS, **as_table(written, _BUILT_IN)}}
    for name in filter(written.__contains__, _ENVIRONMENT_NAMES):
        settings = _inherit_settings(tables, name)
        yield _read_built_in(files, settings) if name == _BUILT_IN else _read_own_environment(files, settings)
    has_own_way = "manage.py" in files.names or any("test" in as_table(written, name, "scripts") for name in written)
    if written and not has_own_way and has_python_tests(files) and not _is_pytest_declared(files):
        yield _read_built_in(files, _BUILT_IN_SETTINGS)


def _is_pytest_declared(files: ProjectFiles) -> bool:
    requirements = (item for path, text in files.texts.items() for item in list_requirements(path, text))
    return any(item.name.startswith("pytest") for item in requirements)


def _inherit_settings(tables: Table, name: str) -> Table:
    """Return the settings of an environment with those of its templates. Only scripts are inherited one by one."""
    settings: Table = {}
    for _ in range(_MAX_DEPTH):
        table = as_table(tables, name)
        settings = {**table, **settings, "scripts": {**as_table(table, "scripts"), **as_table(settings, "scripts")}}
        if not table.get("detached"):
            name = get_text(table, "template") or "default"
    return settings


def _read_built_in(files: ProjectFiles, settings: Table) -> Environment:
    """Return what ``hatch test`` does, if it is started without arguments."""
    options = [*map(str, as_list(settings.get("extra-args")))]
    if not settings.get("randomize"):
        options += ["-p", "no:randomly"]
    if settings.get("parallel"):
        options += ["-n", "logical"]
    for key, option in (("retries", "--reruns"), ("retry-delay", "--reruns-delay")):
        if key in settings:
            options += [option, str(settings[key])]
    arguments = as_list(settings.get("default-args", ["tests"] if "tests" in files.names else []))
    lines = (
        re.sub(r"\{env:HATCH_TEST_ARGS:?\}", lambda _: f" {shlex.join(options)}", line)
        for line in _expand_script(settings, "run")
    )
    return _build_environment(settings, [_fill_fields(line, shlex.join(map(str, arguments))) for line in lines])


def _read_own_environment(files: ProjectFiles, settings: Table) -> Environment:
    lines = [_fill_fields(line) for name in _SCRIPT_NAMES for line in _expand_script(settings, name)]
    requirements = map(parse_requirement, _list_texts(settings, "dependencies", "extra-dependencies"))
    if any(item and item.name.startswith("pytest") for item in requirements) and has_python_tests(files):
        lines.append("pytest")  # `hatch run pytest` needs no script.
    return _build_environment(settings, lines)


def _build_environment(settings: Table, lines: Sequence[str]) -> Environment:
    return Environment(
        commands=tuple(command for line in lines for command in _split_commands(line)),
        requirements=_list_texts(settings, "dependencies", "extra-dependencies"),
        extras=_list_texts(settings, "features"),
        groups=_list_texts(settings, "dependency-groups"),
        variables={key: _fill_fields(str(value)) for key, value in as_table(settings, "env-vars").items()},
    )


def _list_texts(settings: Table, *keys: str) -> tuple[str, ...]:
    return tuple(_fill_fields(str(item)) for key in keys for item in as_list(settings.get(key)))


def _expand_script(settings: Table, name: str) -> list[str]:
    """Return the lines of a script, with those of each script that it calls in their place."""
    scripts = {**as_table(settings, "extra-scripts"), **as_table(settings, "scripts")}

    def expand(line: str) -> list[str]:
        called, _, arguments = line.partition(" ")
        if called not in scripts:
            return [line]
        inner_lines = as_list(scripts[called]) or [scripts[called]]
        return [f"{inner} {arguments}".removeprefix("- ")[:_MAX_LENGTH] for inner in inner_lines[:_MAX_LINES]]

    lines = [name] if name in scripts else []
    for _ in range(_MAX_DEPTH):
        lines = [*islice((inner for line in lines for inner in expand(line)), _MAX_LINES)]
    return lines


def _fill_fields(text: str, arguments: str = "") -> str:
    """Put in what Hatch would, if it is started without variables."""

    def get_value(match: re.Match[str]) -> str:
        kind, _, rest = match[1].partition(":")
        if kind == "args":
            return arguments[:_MAX_LENGTH] or rest
        if kind == "env" and ":" in rest:
            return rest.partition(":")[2]
        return _KNOWN_FIELDS.get(match[1], UNKNOWN)

    for _ in range(_MAX_DEPTH):
        text = _FIELD.sub(get_value, text[:_MAX_LENGTH])
    return text


def _split_commands(line: str) -> list[Command]:
    """Return the commands of a line, which Hatch gives to a shell."""
    groups = groupby(split_words(line), key=_SHELL_OPERATORS.__contains__)
    return [tuple(words) for is_operator, words in groups if not is_operator]
