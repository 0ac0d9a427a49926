"""Lists the checks of a Python project, whichever package manager installs it."""

import re
from collections.abc import Collection

from bot.toolchains.checks import Check, CheckKind
from bot.toolchains.project_command import Command
from bot.toolchains.python.pytest_command import PYTEST_SETTINGS_FILES, build_pytest_arguments, has_python_tests
from bot.toolchains.python.requirements import list_requirements, normalize_name, parse_requirement
from bot.toolchains.python.stated_tests import StatedTests
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_table, parse_toml

_SETTINGS_BY_PLUGIN = {"pytest-cov": r"--cov\b", "pytest-asyncio": "asyncio_mode", "pytest-timeout": "--timeout"}
"""The settings with which pytest does not start, or skips tests, unless a plugin is installed."""


def list_declared_packages(files: ProjectFiles) -> set[str]:
    """Return the names of the packages that the project's own manifests ask for, in any group."""
    paths = [path for path in files.texts if "/" not in path or path.startswith("requirements/")]
    names = {item.name for path in paths for item in list_requirements(path, files.texts[path])}
    return names | {normalize_name(name) for group in list_poetry_groups(files).values() for name in group}


def select_missing_requirements(stated: StatedTests, installed: Collection[str]) -> list[str]:
    """Return the packages that are ``stated``, apart from those whose version another manifest fixes."""
    requirements = ((text, parse_requirement(text)) for text in stated.packages)
    return [text for text, requirement in requirements if requirement and requirement.name not in installed]


def list_poetry_groups(files: ProjectFiles) -> dict[str, Table]:
    """Return the dependencies in Poetry's own tables, by their group."""
    poetry = as_table(_parse_pyproject(files), "tool", "poetry")
    groups = {name: as_table(group, "dependencies") for name, group in as_table(poetry, "group").items()}
    dev = {**as_table(poetry, "dev-dependencies"), **groups.get("dev", {})}
    return groups | {"main": as_table(poetry, "dependencies"), "dev": dev}


def list_test_packages(files: ProjectFiles, stated: StatedTests) -> list[str]:
    """Return the packages without which the tests cannot start, apart from those that are ``stated`` by name."""
    settings = "\n".join(files.texts.get(name, "") for name in PYTEST_SETTINGS_FILES)
    plugins = [name for name, pattern in _SETTINGS_BY_PLUGIN.items() if re.search(pattern, settings)]
    # FastAPI's client for tests needs httpx, but does not ask for it.
    needs_client = "fastapi" in list_declared_packages(files) and has_python_tests(files)
    of_pytest = [] if stated.program == "unittest" else ["pytest", *plugins]
    listed = {requirement.name for requirement in map(parse_requirement, stated.packages) if requirement}
    return [name for name in (*of_pytest, *(["httpx"] if needs_client else [])) if name not in listed]


def list_python_checks(
    files: ProjectFiles, stated: StatedTests, python: Command, *, is_installed: bool, members: Collection[str] = ()
) -> tuple[Check, ...]:
    """Return the command with which ``python`` runs the project's tests, if it has any."""
    declared = list_declared_packages(files)
    if stated.program == "unittest":
        arguments: Command = ("-m", "unittest", *(stated.arguments or ["discover"]))
    elif not stated.program and "manage.py" in files.names and "django" in declared and "pytest-django" not in declared:
        arguments = ("manage.py", "test", "--noinput")
    elif stated.program or has_python_tests(files, members):
        arguments = build_pytest_arguments(files, stated.arguments, is_installed=is_installed, members=members)
    else:
        return ()
    return (Check(CheckKind.TESTS, (*python, *arguments), is_default=True, variables=stated.variables),)


def _parse_pyproject(files: ProjectFiles) -> Table:
    return parse_toml(files.texts.get("pyproject.toml", ""))
