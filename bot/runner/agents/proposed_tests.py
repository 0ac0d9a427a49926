"""Proposes a test command by the names of a repository's files, and saves those that the user accepts.

The commands come from a fixed list, so no repository can supply one.
"""

import os
import sys
from collections.abc import Collection, Mapping

import yaml

from bot.config.plain_text import read_text
from bot.errors import Misconfigured
from bot.runner.agents.profiles import RepositorySteps, load_accepted_tests, locate_accepted_tests
from bot.system.files import replace_file

_PYTEST_STEPS = RepositorySteps(test=(("pytest", "-q"),))
_NPM_TEST = (("npm", "test"),)
_STEPS_BY_MARKER_FILE = {
    "uv.lock": RepositorySteps(setup=(("uv", "sync"),), test=(("uv", "run", "pytest", "-q"),)),
    "Cargo.toml": RepositorySteps(test=(("cargo", "test"),)),
    "go.mod": RepositorySteps(test=(("go", "test", "./..."),)),
    "pytest.ini": _PYTEST_STEPS,
    "conftest.py": _PYTEST_STEPS,
    "pyproject.toml": _PYTEST_STEPS,
    "setup.py": _PYTEST_STEPS,
    "package-lock.json": RepositorySteps(setup=(("npm", "ci"),), test=_NPM_TEST),
    "package.json": RepositorySteps(
        setup=(("npm", "install", "--no-package-lock"),), test=_NPM_TEST
    ),
    "Makefile": RepositorySteps(test=(("make", "test"),)),
}
"""The commands to propose for a repository that has a certain file. The first file that it has decides."""


def propose_tests(files: Collection[str]) -> RepositorySteps | None:
    """Return the usual commands for a repository with these ``files`` in its root."""
    return next((steps for file, steps in _STEPS_BY_MARKER_FILE.items() if file in files), None)


def accept_tests(proposals: Mapping[str, RepositorySteps], environment: Mapping[str, str]) -> None:
    """Append ``proposals`` to the user's file of accepted test commands, whose other lines stay as they are.

    Raises Misconfigured.
    """
    file = locate_accepted_tests(environment)
    if file is None:
        raise Misconfigured("There is no home folder in which to save the test commands: set HOME")
    already_accepted = load_accepted_tests(environment)
    entries = [
        _format_yaml_entry(name, steps)
        for name, steps in proposals.items()
        if name.casefold() not in already_accepted
    ]
    temporary_file = file.with_name(f"{file.name}.{os.getpid()}.new")
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        existing_lines = read_text(file).splitlines() if file.exists() else []
        temporary_file.write_text(
            "".join(f"{line}\n" for line in (*existing_lines, *entries)), "utf-8"
        )
        replace_file(temporary_file, file)
    except OSError as error:
        raise Misconfigured(
            f"{file} cannot be written ({error.strerror}): fix this, and try again"
        ) from None


def _format_yaml_entry(repository: str, steps: RepositorySteps) -> str:
    commands_by_key = {"setup": steps.setup, "test": steps.test}
    mapping = {
        key: [list(command) for command in commands]
        for key, commands in commands_by_key.items()
        if commands
    }
    return f"{repository}: {yaml.safe_dump(mapping, default_flow_style=True, width=sys.maxsize).strip()}"
