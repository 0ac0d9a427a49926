"""Proposes a test command by the names of a repository's files, and saves those that the user accepts.

The commands come from a fixed list, so no repository can supply one.
"""

import os
import sys
from collections.abc import Collection, Mapping

import yaml

from bot.config.plain_text import read_text
from bot.errors import Misconfigured
from bot.runner.agents.profiles import Steps, load_accepted, locate_accepted
from bot.system.files import replace_file

_PYTEST = Steps(test=(("pytest", "-q"),))
_NPM_TEST = (("npm", "test"),)
_BY_FILE = {
    "uv.lock": Steps(setup=(("uv", "sync"),), test=(("uv", "run", "pytest", "-q"),)),
    "Cargo.toml": Steps(test=(("cargo", "test"),)),
    "go.mod": Steps(test=(("go", "test", "./..."),)),
    "pytest.ini": _PYTEST,
    "conftest.py": _PYTEST,
    "pyproject.toml": _PYTEST,
    "setup.py": _PYTEST,
    "package-lock.json": Steps(setup=(("npm", "ci"),), test=_NPM_TEST),
    "package.json": Steps(setup=(("npm", "install", "--no-package-lock"),), test=_NPM_TEST),
    "Makefile": Steps(test=(("make", "test"),)),
}
"""The first file that a repository has decides."""


def propose_tests(files: Collection[str]) -> Steps | None:
    """Return the usual commands for a repository with these ``files`` in its root."""
    return next((steps for file, steps in _BY_FILE.items() if file in files), None)


def accept_tests(proposals: Mapping[str, Steps], environment: Mapping[str, str]) -> None:
    """Add them to the end of the user's file, whose other lines stay. Raises Misconfigured."""
    file = locate_accepted(environment)
    if file is None:
        raise Misconfigured("There is no home folder in which to save the test commands: set HOME")
    known = load_accepted(environment)
    entries = [
        _format_entry(name, steps)
        for name, steps in proposals.items()
        if name.casefold() not in known
    ]
    fresh = file.with_name(f"{file.name}.{os.getpid()}.new")
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        before = read_text(file).splitlines() if file.exists() else []
        fresh.write_text("".join(f"{line}\n" for line in (*before, *entries)), "utf-8")
        replace_file(fresh, file)
    except OSError as error:
        raise Misconfigured(
            f"{file} cannot be written ({error.strerror}): mend this, and try again"
        ) from None


def _format_entry(repository: str, steps: Steps) -> str:
    given = {"setup": steps.setup, "test": steps.test}
    keys = {
        key: [list(command) for command in commands] for key, commands in given.items() if commands
    }
    return (
        f"{repository}: {yaml.safe_dump(keys, default_flow_style=True, width=sys.maxsize).strip()}"
    )
