"""The row of npm."""

from collections.abc import Callable, Collection, Mapping
from copy import replace
from functools import partial
from pathlib import PurePath

from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal
from bot.toolchains.node.checks import propose_node_commands
from bot.toolchains.node.committed_builds import is_built_from_git
from bot.toolchains.node.downloads import DEFAULT_REGISTRY, list_git_requirements, list_registries
from bot.toolchains.node.link import build_refusal, is_other_series, prepare_script_link
from bot.toolchains.node.move_preparation import prepare_node_moves
from bot.toolchains.node.npm_lock import (
    LOCK_FILES,
    find_lock_file,
    get_installed_name,
    get_specifier,
    is_lock_complete,
    list_locked_packages,
    moves_only_in_lock,
    read_entries,
)
from bot.toolchains.node.npm_move import prepare_npm_move
from bot.toolchains.node.options import list_move_options
from bot.toolchains.node.package_json import (
    MANIFEST,
    list_declared,
    list_dependencies,
    moves_only_in_manifest,
    parse_json,
    read_manifest,
    read_workspace_members,
)
from bot.toolchains.node.pins import find_package_pins, find_passed_on_pins
from bot.toolchains.node.specifiers import is_git_specifier
from bot.toolchains.node.suite import NODE_SUITE
from bot.toolchains.project_command import Command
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
from bot.toolchains.unchecked import Table, as_table, get_text

_FILES_OF_OTHER_TOOLS = (
    *("pnpm-lock.yaml", "pnpm-workspace.yaml"),
    *("yarn.lock", ".yarnrc.yml", "bun.lock", "bun.lockb"),
)
_INSTALL_VERBS = ("ci", "clean-install", "install", "i", "add", "update", "prune", "dedupe")


class Npm(Toolchain):
    """npm, with or without a lock file."""

    name = "npm"
    suite = NODE_SUITE
    manifests = (MANIFEST, *LOCK_FILES)
    lock_files = LOCK_FILES
    default_source = DEFAULT_REGISTRY
    installed_folders = ("node_modules", ".npm")

    def is_used(self, files: ProjectFiles) -> bool:
        if MANIFEST not in files.texts:
            return False
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("npm@")
        return _has_lock(files) or not any(name in files.names for name in _FILES_OF_OTHER_TOOLS)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("npm"):
            return None
        members = read_workspace_members(files)
        install: Command = ("npm", "ci")
        if not _has_lock(files):
            install = ("npm", "install", "--no-package-lock")
        elif not is_lock_complete(_read_lock(files), {"": read_manifest(files), **members}):
            # This takes the locked versions that still fit, writes no file, and accepts peers that do not fit.
            install = ("npm", "install", "--no-save", "--force")
        install += _list_needed_permissions(files)
        return propose_node_commands(files, members, install=install, execute=("npm", "exec", "--no", "--"))

    def is_install_command(self, command: Command) -> bool:
        return (
            command[:1] in (("npm",), ("npm.cmd",))
            and "run" not in command
            and any(word in _INSTALL_VERBS for word in command)
        )

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        locked = [(name, specifier) for _, name, specifier in _list_locked(files)]
        return find_package_pins(self.name, library, _list_declared(files), locked)

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        return find_passed_on_pins(self.name, files, folder, library)

    def prepare_link(self, request: LinkRequest) -> Link:
        locked = _list_locked(request.files)

        def list_exceptions(pin: Pin) -> list[str]:
            return [
                location
                for location, name, specifier in locked
                if name == pin.package and is_other_series(specifier, pin.current)
            ]

        members = read_workspace_members(request.files)
        link = prepare_script_link(self, request, members, list_exceptions=list_exceptions)
        for unmerged_library in request.unmerged_libraries:
            if refusal := _refuse_override(request.files, unmerged_library.pin.package):
                return replace(link, commands=build_refusal(refusal))
        return link

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        prepare_move = partial(prepare_npm_move, setup_options=tuple(list_move_options(self, request.setup)))
        return prepare_node_moves(request, _list_declared(request.files), _refuse_override, prepare_move)

    def is_set_up_by_users(self, files: ProjectFiles) -> bool:
        return is_built_from_git(files)

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        if path.endswith(LOCK_FILES):
            return list_locked_packages(parse_json(text))
        return list_git_requirements(list_dependencies(parse_json(text)))

    def list_registries(self, files: ProjectFiles) -> set[str]:
        return list_registries(list_locked_packages(_read_lock(files)))

    def build_cacheless_variables(self, empty_folder: PurePath) -> Mapping[str, str]:
        return {"npm_config_cache": str(empty_folder / "npm")}

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    if path in LOCK_FILES:
        return moves_only_in_lock(parse_json(before), parse_json(after), packages)
    return f"/{path}".endswith(f"/{MANIFEST}") and moves_only_in_manifest(before, after, packages)


def _refuse_override(files: ProjectFiles, package: str) -> str:
    """Return a refusal if an override gives ``package`` a version of its own, since npm then installs no other."""
    for key, value in as_table(read_manifest(files).get("overrides")).items():
        specifier = value if isinstance(value, str) else get_text(as_table(value), ".")
        if f"{key}@".startswith(f"{package}@") and specifier and not specifier.startswith("$"):
            return (
                f"ecos cannot link or move {package}, since `overrides` in {MANIFEST} sets its version. "
                f'Set the version among the dependencies, and write "${package}" as the override.'
            )
    return ""


def _list_needed_permissions(files: ProjectFiles) -> Command:
    """Return the options without which npm 12 refuses the project's packages. An older npm ignores them."""
    required = (pair for entry in read_entries(_read_lock(files)).values() for pair in list_dependencies(entry))
    specifiers = {specifier for _, specifier in (*_list_declared(files), *required)}
    from_git = set(filter(is_git_specifier, specifiers))
    has_address = any(specifier.startswith(("http://", "https://")) for specifier in specifiers - from_git)
    return (*(["--allow-git=all"] if from_git else []), *(["--allow-remote=all"] if has_address else []))


def _has_lock(files: ProjectFiles) -> bool:
    return find_lock_file(files) is not None


def _read_lock(files: ProjectFiles) -> Table:
    return parse_json(files.texts.get(find_lock_file(files) or "", ""))


def _list_locked(files: ProjectFiles) -> list[tuple[str, str, str]]:
    """Return the folder, name and specifier of each locked package, beginning with the least nested."""
    entries = read_entries(_read_lock(files))
    locations = sorted(filter(get_installed_name, entries), key=lambda path: path.count("node_modules/"))
    return [
        (location, get_installed_name(location), get_specifier(location, entries[location])) for location in locations
    ]


def _list_declared(files: ProjectFiles) -> list[tuple[str, str]]:
    members = read_workspace_members(files)
    # npm takes a member of the workspace for a range, without asking the registry.
    local_names = {get_text(manifest, "name") for manifest in members.values()}
    return [pair for pair in list_declared(files, members) if pair[0] not in local_names]
