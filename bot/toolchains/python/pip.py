"""The row for Python projects without a ``uv.lock``, whose packages pip or ``uv pip`` installs."""

import re
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path, PurePath

from bot.system.places import get_venv_python
from bot.system.terminal import WINDOWS
from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal
from bot.toolchains.project_command import Command
from bot.toolchains.python.checks import (
    list_python_checks,
)
from bot.toolchains.python.exports import (
    INDEX_SOURCE,
    changes_only_required_packages,
    list_exports,
    list_required_packages,
    merge_versions,
)
from bot.toolchains.python.installable import is_installable
from bot.toolchains.python.installations import find_tool_sources, list_installations, read_requirements
from bot.toolchains.python.link import PythonEnvironment, prepare_python_link
from bot.toolchains.python.moves import (
    UV_PYTHON,
    add_builds,
    add_export,
    list_resolver_options,
    list_upgrade_options,
    prepare_edits,
)
from bot.toolchains.python.pins import (
    find_requirement_pins,
    list_passed_requirements,
    select_manifests,
)
from bot.toolchains.python.pytest_command import (
    PYTEST_SETTINGS_FILES,
    has_python_tests,
    list_separate_projects,
    list_subprojects,
)
from bot.toolchains.python.requirements import (
    get_exact_version,
    get_program_name,
    is_project_manifest,
)
from bot.toolchains.python.stated_tests import find_stated_tests
from bot.toolchains.python.suite import PYTHON_SUITE
from bot.toolchains.toolchain import (
    Library,
    Link,
    LinkRequest,
    MoveRequest,
    Pin,
    PinMove,
    ProjectFiles,
    ResolvedPackage,
    Toolchain,
)

_PYTHON_PROGRAMS = ("python3", "python", "py")
"""The names under which Python may be installed."""
_USUAL_PYTHON = "python" if WINDOWS else "python3"
_OTHER_LOCK_FILES = ("poetry.lock", "pdm.lock", "Pipfile.lock")
"""The lock files that a moved pin would leave outdated."""


class Pip(Toolchain):
    name = "pip"
    suite = PYTHON_SUITE
    manifests = (*("*requirements*.txt", "*requirements*.in", "*constraints*.txt", "setup.py"), *PYTEST_SETTINGS_FILES)
    default_source = INDEX_SOURCE
    installed_folders = (".venv", ".tox", ".nox", "site-packages")
    # Windows has a `python` that only advertises its store, and Debian's lacks ensurepip at first.
    probes = dict.fromkeys(_PYTHON_PROGRAMS, ("-I", "-m", "ensurepip", "--version"))

    def is_used(self, files: ProjectFiles) -> bool:
        return "uv.lock" not in files.names and (bool(read_requirements(files)) or has_python_tests(files))

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        python: Command
        install: Command
        uses_uv = has_program("uv")
        if uses_uv:
            create: Command = ("uv", "venv", "--allow-existing")
            python = UV_PYTHON
            install = ("uv", "pip", "install")
        elif program := next(filter(has_program, _PYTHON_PROGRAMS), None):
            create = (program, "-m", "venv", ".venv")
            python = (get_venv_python(Path(".venv")).as_posix(),)
            install = (*python, "-m", "pip", "install")
        else:
            return None
        stated = find_stated_tests(files)
        installations = list_installations(files, stated, uses_uv=uses_uv)
        if installations is None:
            return None
        setup = [create, *((*install, *arguments) for arguments in installations)]
        if not uses_uv and any("--group" in arguments for arguments in installations):
            setup.insert(1, (*install, "--upgrade", "pip"))  # An older one knows no groups.
        members = {*list_subprojects(files)} - {*list_separate_projects(files)} if has_python_tests(files) else ()
        return Proposal(
            setup=tuple(setup),
            checks=list_python_checks(files, stated, python, is_installed=is_installable(files)),
            members=tuple(sorted(members)),
            tools=find_tool_sources(files, install, installations),
            task_prefix=python[:-1],
        )

    def is_install_command(self, command: Command) -> bool:
        is_pip = re.fullmatch(r"pip[\d.]*", get_program_name(command)) or "pip" in command
        return bool(is_pip) and not {"install", "sync"}.isdisjoint(command)

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        if any(name in files.names for name in _OTHER_LOCK_FILES):
            return []
        requirements = [item for items in read_requirements(files).values() for item in items]
        return find_requirement_pins(self.name, requirements, files.texts, library)

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        requirements = list_passed_requirements(files, folder)
        return find_requirement_pins(self.name, requirements, select_manifests(files, folder), library)

    def prepare_link(self, request: LinkRequest) -> Link:
        manifests = read_requirements(request.files)
        requirements = [item for items in manifests.values() for item in items]
        install_commands = [*filter(self.is_install_command, request.setup)]
        return prepare_python_link(
            request,
            _find_environment(install_commands),
            requirements=requirements,
            locked=[(item.name, get_exact_version(item)) for item in requirements],
            install_commands=install_commands,
        )

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        texts = {path: text for path, text in sorted(request.files.texts.items()) if is_project_manifest(path)}
        python = _find_base_python(request.setup)
        exports = list_exports(texts, "pip compile") if python == UV_PYTHON else []
        compiled = {export.path for export in exports}
        move = prepare_edits({path: text for path, text in texts.items() if path not in compiled}, request.targets)
        targets = [target for target in request.targets if target.pin.package not in move.refusals]
        if move.conflict or not targets:
            return move
        move = add_builds(move, targets, request.tree, python, manifests={})
        options = list_resolver_options(filter(self.is_install_command, request.setup))
        command = ("uv", "pip", "compile", "--refresh", *options, *list_upgrade_options(targets))
        for export in exports:
            preferred = merge_versions(texts[export.path], request.tried_locks.get(export.path, ""))
            move = add_export(move, export, command, preferred)
        return move

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        return list_required_packages(path, text)

    def build_cacheless_variables(self, empty_folder: PurePath) -> Mapping[str, str]:
        return {"PIP_NO_CACHE_DIR": "1"}

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(changes_only_required_packages, packages=packages))


def _find_base_python(setup: Sequence[Command]) -> Command:
    """Return a command that starts Python before the set-up has made an environment."""
    if "uv" in map(get_program_name, setup):
        return UV_PYTHON
    programs = (command[0] for command in setup if re.fullmatch(r"py(thon)?[\d.]*", get_program_name(command)))
    return (next((name for name in programs if Path(name).is_absolute() or Path(name).name == name), _USUAL_PYTHON),)


def _find_environment(install_commands: Sequence[Command]) -> PythonEnvironment:
    """Return the environment into which the last of ``install_commands`` installs."""
    command = install_commands[-1] if install_commands else (_USUAL_PYTHON, "-m", "pip")
    chosen = _find_python_option(command)
    if get_program_name(command) == "uv":
        python = ("uv", "run", "--no-project", *(("--python", chosen) if chosen else ()), "python")
        # The option may name a version, a program or a folder, so only uv knows where it leads.
        is_in_tree = not chosen and "--system" not in command
        return PythonEnvironment(python, uses_uv=True, is_in_tree=is_in_tree)
    program: Command
    if chosen:
        is_program = re.fullmatch(r"(python|pypy)[\d.]*", get_program_name([chosen]))
        program = (chosen if is_program else get_venv_python(Path(chosen)).as_posix(),)
    elif command[0] in ("pip", "pip3"):
        program = (_USUAL_PYTHON,)
    elif "pip" in command[1:]:
        start = command[: command.index("pip", 1)]
        program = start[:-1] if start[-1] == "-m" else (*start, "python")
    else:
        program = (re.sub(r"(?i)pip(?=[^/\\]*$)", "python", command[0]),)
    is_in_tree = re.match(r"(\./|\{workspace\}/)?\.?\w[\w.-]*[/\\]", program[0]) is not None
    return PythonEnvironment(program, uses_uv=False, is_in_tree=is_in_tree)


def _find_python_option(command: Command) -> str:
    """Return the value of ``--python`` or ``-p`` in ``command``, or "" if it has none."""
    for word, next_word in pairwise((*command, "")):
        if option := re.fullmatch(r"(?:--python(?:=|$)|-p=?)(.*)", word):
            return option[1] or next_word
    return ""
