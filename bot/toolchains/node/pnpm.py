"""The row of pnpm."""

from collections.abc import Callable, Collection, Mapping, Sequence
from copy import replace
from functools import partial
from pathlib import PurePath

from bot.toolchains.changed_files import accepts_each_change
from bot.toolchains.checks import Proposal
from bot.toolchains.node.checks import propose_node_commands
from bot.toolchains.node.committed_builds import is_built_from_git
from bot.toolchains.node.downloads import DEFAULT_REGISTRY, format_specifier, list_git_requirements, list_registries
from bot.toolchains.node.link import build_refusal, is_other_series, prepare_script_link
from bot.toolchains.node.move_preparation import prepare_node_moves
from bot.toolchains.node.options import list_move_options
from bot.toolchains.node.package_json import (
    MANIFEST,
    list_declared,
    list_dependencies,
    moves_only_in_manifest,
    parse_json,
    read_manifest,
    read_members,
)
from bot.toolchains.node.pins import find_package_pins, find_passed_on_pins
from bot.toolchains.node.pnpm_lock import (
    LOCK_FILE,
    Dependency,
    list_locked_dependencies,
    list_locked_packages,
    moves_only_in_lock,
)
from bot.toolchains.node.pnpm_move import prepare_pnpm_move
from bot.toolchains.node.pnpm_settings import (
    SETTINGS_FILE,
    list_young_releases,
    moves_only_in_settings,
    read_catalogs,
    read_overrides,
    read_settings,
    resolve_catalogs,
)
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
from bot.toolchains.unchecked import Table, as_table, get_text, parse_yaml

_INSTALL_VERBS = ("install", "i", "ci", "add", "update", "prune", "dedupe")
_TOLERANT_VARIABLES = (("pnpm_config_strict_dep_builds", "false"),)
"""Without this, pnpm 11 and later fail if a package has a build script that the project has not decided on."""


class Pnpm(Toolchain):
    """pnpm 9 and later."""

    name = "pnpm"
    suite = NODE_SUITE
    manifests = (MANIFEST, LOCK_FILE, SETTINGS_FILE)
    lock_files = (LOCK_FILE,)
    default_source = DEFAULT_REGISTRY
    installed_folders = ("node_modules", ".pnpm-store")

    def is_used(self, files: ProjectFiles) -> bool:
        if manager := get_text(read_manifest(files), "packageManager"):
            return manager.startswith("pnpm@")
        has_npm_lock = "package-lock.json" in files.names
        return LOCK_FILE in files.texts or (SETTINGS_FILE in files.texts and not has_npm_lock)

    def propose_commands(self, files: ProjectFiles, has_program: Callable[[str], bool]) -> Proposal | None:
        if not has_program("pnpm"):
            return None
        members = read_members(files, read_settings(files).get("packages"))
        install = ("pnpm", "install", "--frozen-lockfile" if _is_lock_current(files, members) else "--no-lockfile")
        proposal = propose_node_commands(files, members, install=install, execute=("pnpm", "exec"))
        return replace(proposal, variables=_TOLERANT_VARIABLES)

    def is_install_command(self, command: Command) -> bool:
        return (
            any(word in ("pnpm", "pnpm.cmd") for word in command[:2])  # also after `corepack`
            and "run" not in command
            and any(word in _INSTALL_VERBS for word in command)
        )

    def find_pins(self, files: ProjectFiles, library: Library) -> list[Pin]:
        locked = _list_locked(list_locked_dependencies(_read_lock(files)))
        return find_package_pins(self.name, library, _list_declared(files), locked)

    def find_required_pins(self, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
        return find_passed_on_pins(self.name, files, folder, library)

    def prepare_link(self, request: LinkRequest) -> Link:
        dependencies = list_locked_dependencies(_read_lock(request.files))

        def list_exceptions(pin: Pin) -> list[str]:
            return [
                dependency.dependent
                for dependency in dependencies
                if dependency.package.name == pin.package and is_other_series(dependency.package.version, pin.current)
            ]

        members = read_members(request.files, read_settings(request.files).get("packages"))
        link = prepare_script_link(self, request, members, list_exceptions=list_exceptions)
        for unmerged_library in request.unmerged_libraries:
            if refusal := _refuse_override(request.files, unmerged_library.pin.package):
                return replace(link, commands=build_refusal(refusal))
        return link

    def prepare_moves(self, request: MoveRequest) -> PinMove:
        prepare_move = partial(prepare_pnpm_move, setup_options=tuple(list_move_options(self, request.setup)))
        return prepare_node_moves(request, _list_declared(request.files), _refuse_override, prepare_move)

    def is_set_up_by_users(self, files: ProjectFiles) -> bool:
        return is_built_from_git(files)

    def list_packages(self, path: str, text: str) -> set[ResolvedPackage]:
        if path.endswith(LOCK_FILE):
            return list_locked_packages(parse_yaml(text))
        if path.endswith(SETTINGS_FILE):
            settings = parse_yaml(text)
            declared = (pair for catalog in read_catalogs(settings).values() for pair in catalog.items())
            return list_git_requirements(declared) | list_young_releases(settings)
        return list_git_requirements(list_dependencies(parse_json(text)))

    def list_registries(self, files: ProjectFiles) -> set[str]:
        return list_registries(list_locked_packages(_read_lock(files)))

    def build_cacheless_variables(self, empty_folder: PurePath) -> Mapping[str, str]:
        return dict.fromkeys(("npm_config_store_dir", "pnpm_config_store_dir"), str(empty_folder / "pnpm"))

    def moves_only_pins(self, before: ProjectFiles, after: ProjectFiles, packages: Collection[str]) -> bool:
        if SETTINGS_FILE in after.texts:
            # pnpm creates this file if it must note a release of the last day.
            before = replace(before, texts={SETTINGS_FILE: "{}", **before.texts})
        return accepts_each_change(before, after, partial(_moves_only_in_file, packages))


def _moves_only_in_file(packages: Collection[str], path: str, before: str, after: str) -> bool:
    if path == LOCK_FILE:
        return moves_only_in_lock(before, after, packages)
    if path == SETTINGS_FILE:
        return moves_only_in_settings(before, after, packages)
    return f"/{path}".endswith(f"/{MANIFEST}") and moves_only_in_manifest(before, after, packages)


def _refuse_override(files: ProjectFiles, package: str) -> str:
    """Return a refusal if ``package`` has an override, which pnpm would install instead of any other version."""
    manifest = read_manifest(files)
    tables = (
        read_overrides(read_settings(files)),
        as_table(manifest.get("pnpm")).get("overrides"),
        manifest.get("resolutions"),
    )
    if not any(package in as_table(table) for table in tables):
        return ""
    return (
        f"ecos cannot link or move {package}, since an override in {SETTINGS_FILE} or {MANIFEST} "
        "sets its version. Remove the override, or give the profile its own `link` and `pin`."
    )


def _is_lock_current(files: ProjectFiles, members: Mapping[str, Table]) -> bool:
    """Return whether the lock file has today's format, and the dependencies that the manifests have."""
    lock = _read_lock(files)
    if not get_text(lock, "lockfileVersion").startswith("9."):
        return False
    for folder, manifest in {".": read_manifest(files), **members}.items():
        locked = {
            (name, get_text(as_table(entry), "specifier"))
            for section in as_table(lock, "importers", folder).values()
            for name, entry in as_table(section).items()
        }
        declared = dict(reversed(list_dependencies(manifest)))
        may_differ = {*as_table(lock, "overrides"), *as_table(manifest, "peerDependencies")}
        if {name for name, _ in locked ^ declared.items()} - may_differ:
            return False
    return True


def _read_lock(files: ProjectFiles) -> Table:
    return parse_yaml(files.texts.get(LOCK_FILE, ""))


def _list_locked(dependencies: Sequence[Dependency]) -> list[tuple[str, str]]:
    """Return the name and the specifier of each locked dependency."""
    return [(dependency.package.name, format_specifier(dependency.package)) for dependency in dependencies]


def _list_declared(files: ProjectFiles) -> list[tuple[str, str]]:
    members = read_members(files, read_settings(files).get("packages"))
    return resolve_catalogs(files, list_declared(files, members))
