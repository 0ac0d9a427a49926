"""The table of toolchains, and the questions that concern all its rows."""

from collections.abc import Iterable, Sequence
from copy import replace
from fnmatch import fnmatchcase
from pathlib import PurePath

from bot.toolchains.cargo.row import Cargo
from bot.toolchains.go.row import Go
from bot.toolchains.node.bun import Bun
from bot.toolchains.node.npm import Npm
from bot.toolchains.node.pnpm import Pnpm
from bot.toolchains.node.yarn import Yarn
from bot.toolchains.pester import Pester
from bot.toolchains.project_command import Command, ProjectCommand
from bot.toolchains.python.pip import Pip
from bot.toolchains.python.poetry import Poetry
from bot.toolchains.python.uv import Uv
from bot.toolchains.submodules import Submodules
from bot.toolchains.suites.other_languages import OTHER_SUITES
from bot.toolchains.toolchain import EMPTY_CACHE_FOLDER, BasicToolchain, Library, Link, Pin, ProjectFiles, Toolchain

TOOLCHAINS: tuple[Toolchain, ...] = (Submodules(), Uv(), Cargo(), Go(), Pip(), Pnpm(), Npm())
"""The toolchains that know pins, in the order in which they are asked for one."""

ALL_TOOLCHAINS: tuple[BasicToolchain, ...] = (
    *(Submodules(), Cargo(), Go(), Pester()),
    *(Uv(), Poetry(), Pip()),
    *(Pnpm(), Npm(), Yarn(), Bun()),
)
"""All toolchains. Of those with the same ``suite``, the first that has a proposal for a folder counts."""

SUITES = (OTHER_SUITES, *dict.fromkeys(toolchain.suite for toolchain in TOOLCHAINS))
"""The conventions for tests, once for each language. If two know one program, the later counts."""


def get_toolchain(name: str) -> Toolchain | None:
    return next((toolchain for toolchain in TOOLCHAINS if toolchain.name == name), None)


def is_manifest(path: str, toolchains: Iterable[BasicToolchain] = TOOLCHAINS) -> bool:
    """Return whether the file ``path``, in any folder, is a manifest or lock file of one of ``toolchains``."""
    patterns = (pattern for toolchain in toolchains for pattern in toolchain.manifests)
    return any(fnmatchcase(f"/{path}", f"*/{pattern}") for pattern in patterns)


def is_install_command(command: Command) -> bool:
    """Return whether a set-up command installs the pinned packages of any toolchain."""
    return any(toolchain.is_install_command(command) for toolchain in ALL_TOOLCHAINS)


def add_link_to_setup(setup: Sequence[ProjectCommand], link: Link) -> tuple[ProjectCommand, ...]:
    """Return the set-up commands with those of ``link`` after the last that installs packages, so before a build."""
    installs = [position for position, command in enumerate(setup, 1) if is_install_command(command.words)]
    position = max(installs, default=len(setup))
    commands = [
        command if command.folder else replace(command, words=link.replaced_setup.get(command.words, command.words))
        for command in setup
    ]
    variables = list_install_variables(setup)
    linking = (ProjectCommand(words, variables=variables) for words in link.commands)
    return (*commands[:position], *linking, *commands[position:])


def list_install_variables(setup: Sequence[ProjectCommand]) -> tuple[tuple[str, str], ...]:
    """List the variables of the commands that install the project in the root. They may name its registry."""
    in_root = (command for command in setup if not command.folder and is_install_command(command.words))
    return tuple(dict(variable for command in in_root for variable in command.variables).items())


def build_cacheless_variables(
    tree: PurePath, setup: Sequence[ProjectCommand], variable_names: Iterable[str]
) -> dict[str, str]:
    """Return the variables with which ``setup`` downloads each package again in the working tree ``tree``.

    There are none if an option or one of the profile's ``variable_names`` keeps it offline, since it then needs caches.
    """
    names = (*variable_names, *(name for command in setup for name, _ in command.variables))
    has_offline_variable = any(name.upper().endswith("_OFFLINE") for name in names)
    if any("--offline" in command.words for command in setup) or has_offline_variable:
        return {}
    folder = tree / EMPTY_CACHE_FOLDER
    return {name: value for row in TOOLCHAINS for name, value in row.build_cacheless_variables(folder).items()}


def names_new_registry(before: ProjectFiles, after: ProjectFiles) -> bool:
    """Return whether a lock file of ``after`` names a registry that it did not name in ``before``."""
    return any(row.list_registries(after) - row.list_registries(before) for row in TOOLCHAINS)


def find_pins(files: ProjectFiles, library: Library) -> list[Pin]:
    """List the pins of ``library`` in the project with ``files``. Of one language, the first row with any counts."""
    pins_by_language: dict[object, list[Pin]] = {}
    for toolchain in TOOLCHAINS:
        if toolchain.is_used(files) and not pins_by_language.get(toolchain.suite):
            pins_by_language[toolchain.suite] = toolchain.find_pins(files, library)
    return [pin for pins in pins_by_language.values() for pin in pins]
