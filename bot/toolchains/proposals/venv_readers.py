"""Recognises the linters that would read the packages in a project's ``.venv``, and so fail on any commit."""

import re
from collections.abc import Iterator, Sequence

from bot.toolchains.proposals.programs import get_program, unwrap_call
from bot.toolchains.suites.calls import Call
from bot.toolchains.suites.change import CommitFiles

_PROGRAMS = ("flake", "pycodestyle")
"""The linters that neither skip ``.venv`` nor read ``.gitignore``. ``flake`` is the name of flake8."""
_SETTINGS_FILES = (".flake8", "setup.cfg", "tox.ini", "pyproject.toml")
_OPTIONS_WITH_VALUE = (
    *("--select", "--ignore", "--exclude", "--extend-select", "--extend-ignore", "--extend-exclude"),
    *("--config", "--max-line-length", "--max-complexity"),
)
_NAMES_VENV = re.compile(r"""\.venv\b|\*v?env\b|[\s,="'/]\.\?*\*""")
"""Matches ``.venv``, or a pattern such as ``.*`` that excludes it."""


def list_unfiltered_folders(calls: Sequence[Call], files: CommitFiles) -> Iterator[str]:
    """Yield each folder that one of a command's ``calls`` lints as a whole, with its ``.venv``."""
    calls = [*map(unwrap_call, calls)]
    if any(get_program(call) == "pre-commit" for call in calls):  # It names the files that git knows.
        return
    for call in calls:
        if get_program(call) in _PROGRAMS and {*call.list_operands(_OPTIONS_WITH_VALUE)} <= {".", "./"}:
            paths = map(call.locate, (*_SETTINGS_FILES, *call.list_values(("--config",))))
            if not any(map(_NAMES_VENV.search, (" ".join(call.words), *map(files.read_text, paths)))):
                yield call.folder
