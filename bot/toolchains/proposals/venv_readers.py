"""Keeps linters out of a project's ``.venv``, where they would take many minutes, and fail on any commit."""

import re
from collections.abc import Collection, Sequence
from copy import replace

from bot.toolchains.project_command import ProjectCommand
from bot.toolchains.proposals.programs import get_program, unwrap_call
from bot.toolchains.python.environments import UNKNOWN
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
_EXTENDS_EXCLUSIONS = re.compile(r"extend[-_]exclude")


def exclude_venv(
    command: ProjectCommand, calls: Sequence[Call], venv_folders: Collection[str], files: CommitFiles
) -> ProjectCommand | None:
    """Return ``command`` so that none of its ``calls`` lints a ``.venv``, or ``None`` if ecos cannot arrange that."""
    calls = [*map(unwrap_call, calls)]
    if any(get_program(call) == "pre-commit" for call in calls):  # It names the files that git knows.
        return command
    readers = [call for call in calls if call.folder in venv_folders and _reads_venv(call, files)]
    if not readers:
        return command
    linter = readers[0]
    is_whole_environment = command.words[:2] == ("tox", "-e") and calls[1:] == [linter]
    can_repeat = get_program(linter) == "flake" and linter.folder == command.folder and UNKNOWN not in str(linter.words)
    # The option would replace a setting of the same name.
    if is_whole_environment and can_repeat and not _EXTENDS_EXCLUSIONS.search(_read_settings(linter, files)):
        return replace(
            command, words=("tox", "exec", *command.words[1:], "--", *linter.words, "--extend-exclude=.venv")
        )
    return None


def _reads_venv(call: Call, files: CommitFiles) -> bool:
    lints_folder = get_program(call) in _PROGRAMS and {*call.list_operands(_OPTIONS_WITH_VALUE)} <= {".", "./"}
    return lints_folder and not _NAMES_VENV.search(_read_settings(call, files))


def _read_settings(call: Call, files: CommitFiles) -> str:
    paths = map(call.locate, (*_SETTINGS_FILES, *call.list_values(("--config",))))
    return "\n".join((" ".join(call.words), *map(files.read_text, paths)))
