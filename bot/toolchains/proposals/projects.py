"""Finds the projects of a repository, and all commands that might check them."""

import posixpath
import re
from collections.abc import Callable, Iterator, Mapping
from copy import replace
from dataclasses import dataclass
from functools import lru_cache

from bot.toolchains.checks import Check, CheckKind, Proposal, list_named_checks
from bot.toolchains.project_command import Command, ProjectCommand
from bot.toolchains.project_folders import DOCUMENT_FOLDERS, enter_folder, is_project_folder, list_project_folders
from bot.toolchains.python.nox import NOX_FILE, read_nox_sessions
from bot.toolchains.python.pytest_command import list_test_files
from bot.toolchains.python.tox import read_tox_environments
from bot.toolchains.suites.task_files import TASK_FILE_NAMES, list_tasks
from bot.toolchains.table import ALL_TOOLCHAINS, is_manifest
from bot.toolchains.toolchain import BasicToolchain, ProjectFiles

PYTHON_RUNNERS = {"tox": ("-e",), "nox": ("-s",), "pre-commit": ("run", "--all-files")}
"""The programs that need not be on the PATH, since they are Python packages, with their words before a task's name."""
_IN_CI = (("CI", "true"),)
_OTHER_REQUIREMENTS = re.compile(r"(?:(?P<project>.+)/)?(?:requirements/[^/]+|tests?/[^/]*requirements[^/]*)\.txt")
_MAX_READ_TESTS = 3
"""If no more files than these are named like Python tests, their texts decide whether they are tests."""


@dataclass(frozen=True, slots=True)
class Project:
    """A folder that one toolchain can set up."""

    folder: str
    toolchain: BasicToolchain
    proposal: Proposal

    @property
    def folders(self) -> tuple[str, ...]:
        """Its own folder and those of its members, from the repository's root."""
        return self.folder, *(posixpath.join(self.folder, member) for member in self.proposal.members)

    def place_command(self, words: Command, member: str = "") -> ProjectCommand:
        """Return ``words`` as a command that runs in this project, or in one of its members."""
        folder = posixpath.join(self.folder, member) if member else self.folder
        return ProjectCommand(words, folder, (*_IN_CI, *self.proposal.variables))

    def place_check(self, check: Check) -> ProjectCommand:
        command = self.place_command(check.words, check.member)
        return replace(command, variables=tuple(dict((*check.variables, *command.variables)).items()))


def list_needed_paths(files: ProjectFiles) -> list[str]:
    """Return the manifests and other files whose texts a proposal needs in any case, from the root down."""
    tests = list_test_files(files)
    paths = [
        path
        for path in files.paths
        if (_is_project_file(posixpath.basename(path)) and is_project_folder(posixpath.dirname(path)))
        or ((match := _OTHER_REQUIREMENTS.fullmatch(path)) and is_project_folder(match["project"] or ""))
    ]
    paths += tests if len(tests) <= _MAX_READ_TESTS else ()
    return sorted(paths, key=lambda path: (path.count("/"), "lock" in path, path))


def find_projects(files: ProjectFiles, has_program: Callable[[str], bool]) -> list[Project]:
    """Return the projects that the installed programs can set up, from the root down."""
    projects: list[Project] = []
    for folder in _list_folders(files):
        own_files = enter_folder(files, folder)
        for toolchain in ALL_TOOLCHAINS:
            is_taken = any(other.toolchain.suite is toolchain.suite and folder in other.folders for other in projects)
            if not is_taken and toolchain.is_used(own_files):
                proposal = toolchain.propose_commands(own_files, has_program)
                projects += [Project(folder, toolchain, proposal)] if proposal else []
    return projects


def list_task_checks(files: ProjectFiles, has_program: Callable[[str], bool]) -> Iterator[tuple[Check, ProjectCommand]]:
    """Yield the checks among the tasks of make, just, Task, tox, nox and pre-commit, each with its command."""
    for folder in _list_folders(files):
        for check in _list_folder_checks(enter_folder(files, folder).texts):
            program = check.words[0]
            # pre-commit reads only the settings in the root.
            if (program not in PYTHON_RUNNERS and not has_program(program)) or (folder and program == "pre-commit"):
                continue
            # In a manual's folder, that task counts what is documented.
            if not (check.words[-1] == "coverage" and posixpath.basename(folder) in DOCUMENT_FOLDERS):
                yield check, ProjectCommand(check.words, folder, _IN_CI)


def _list_folder_checks(texts: Mapping[str, str]) -> Iterator[Check]:
    tasks = list_tasks(texts)
    tasks["tox"] = [*read_tox_environments(lambda path: texts.get(path, ""))]
    tasks["nox"] = [*read_nox_sessions(texts.get(NOX_FILE, ""))]
    for program in sorted(tasks, key=lambda name: name == "pre-commit"):
        for check in list_named_checks((program, *PYTHON_RUNNERS.get(program, ())), tasks[program]):
            # The tests run in the project's own environment, which has the unmerged libraries.
            if program not in ("tox", "nox") or check.kind not in (CheckKind.TESTS, CheckKind.BUILD):
                yield check


def _list_folders(files: ProjectFiles) -> list[str]:
    return [*dict.fromkeys(("", *list_project_folders(files, _is_project_file)))]


@lru_cache(maxsize=20_000)
def _is_project_file(name: str) -> bool:
    return name in (*TASK_FILE_NAMES, NOX_FILE, "tox.toml", "hatch.toml") or is_manifest(name, ALL_TOOLCHAINS)
