"""The row of yarn."""

from collections.abc import Callable

from bot.toolchains.checks import Proposal
from bot.toolchains.node.checks import propose_node_commands
from bot.toolchains.node.package_json import MANIFEST, list_declared, read_manifest, read_workspace_members
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
from bot.toolchains.toolchain import BasicToolchain, ProjectFiles
from bot.toolchains.unchecked import get_text

_LOCK_FILE = "yarn.lock"
_SETTINGS_FILE = ".yarnrc.yml"


class Yarn(BasicToolchain):
    """yarn 1, and its later versions."""

    name = "yarn"
    suite = NODE_SUITE
    manifests = (MANIFEST, _LOCK_FILE)

    def is_used(self, files: ProjectFiles) -> bool:
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("yarn@")
        return MANIFEST in files.texts and (_LOCK_FILE in files.names or _SETTINGS_FILE in files.names)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("yarn"):
            return None
        members = read_workspace_members(files)
        if _is_first_version(files):
            # Unlike other managers, yarn 1 refuses a package that names another version of Node.js.
            install = ("yarn", "install", "--pure-lockfile", "--ignore-engines")
            return propose_node_commands(files, members, install=install, execute=("yarn", "run"))
        lock = files.texts.get(_LOCK_FILE, "")
        is_current = bool(lock) and all(
            f"{name}@npm:{specifier}" in lock or f"{name}@{specifier}" in lock
            for name, specifier in list_declared(files, members)
        )
        return propose_node_commands(
            files,
            members,
            install=("yarn", "install", "--immutable" if is_current else "--no-immutable"),
            execute=("yarn", "run"),
            no_hooks_option="--mode=skip-build",
        )

    def is_install_command(self, command: Command) -> bool:
        return command[:1] in (("yarn",), ("yarn.cmd",)) and (
            "install" in command or all(word.startswith("-") for word in command[1:])
        )


def _is_first_version(files: ProjectFiles) -> bool:
    if manager := get_text(read_manifest(files), "packageManager"):
        return manager.startswith("yarn@1.")
    if lock := files.texts.get(_LOCK_FILE):
        return "__metadata:" not in lock
    return _SETTINGS_FILE not in files.names
