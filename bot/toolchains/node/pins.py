"""Finds the pins of a library's packages among the dependencies of a project."""

import posixpath
from collections.abc import Sequence

from bot.basics.vocabulary import PinKind
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.node.package_json import (
    MANIFEST,
    NAME_PATTERN,
    list_dependencies,
    read_manifest,
    read_members,
    read_workspace_members,
)
from bot.toolchains.node.pnpm_settings import read_settings, resolve_catalogs
from bot.toolchains.node.specifiers import is_range, parse_git_specifier, read_folder, read_lowest_version, read_ref
from bot.toolchains.toolchain import Library, Pin, ProjectFiles
from bot.toolchains.unchecked import as_table, get_text, omit_keys

_FOLDERS_OF_SAMPLES = {"node_modules", "vendor", "test", "tests", "__tests__", "fixtures", "__fixtures__", "examples"}


def find_package_pins(
    toolchain: str, library: Library, declared: Sequence[tuple[str, str]], locked: Sequence[tuple[str, str]]
) -> list[Pin]:
    """List the pins of ``library`` among the names and specifiers of the manifests, or else of the lock file."""
    folders = map_released_packages(library.files)
    declared_names = {name for name, _ in declared}
    transitive = [(name, specifier) for name, specifier in locked if name not in declared_names]
    pins: dict[str, Pin] = {}
    for name, specifier in (*declared, *transitive):
        if name in pins or not NAME_PATTERN.fullmatch(name):
            continue
        specifiers = (text for other, text in (*locked, *declared) if other == name)
        if is_address_of(specifier, library):
            refs = (read_ref(text) for text in specifiers if is_address_of(text, library))
            commit = next(filter(is_commit_id, refs), "")
            pins[name] = Pin(toolchain, name, PinKind.COMMIT, commit, read_ref(specifier), read_folder(specifier))
        elif name in folders and is_range(specifier):
            version = next(filter(None, map(read_lowest_version, specifiers)), "")
            if folders[name] or not _is_namesake_of_root(version, library):
                pins[name] = Pin(toolchain, name, PinKind.RELEASE, version, folder=folders[name])
    return list(pins.values())


def _is_namesake_of_root(version: str, library: Library) -> bool:
    """Return whether the root of ``library`` is private, and has not reached the major release of ``version``.

    Neither is enough alone: a private root may be published from its build, and a release may set the version.
    """
    root = read_manifest(library.files)
    own_major = get_text(root, "version").partition(".")[0] or "0"
    major = version.partition(".")[0]
    return bool(root.get("private")) and (len(major), major) > (len(own_major), own_major)


def find_passed_on_pins(toolchain: str, files: ProjectFiles, folder: str, library: Library) -> list[Pin]:
    """List the pins of ``library`` that are installed along with the package in ``folder``."""
    manifest = read_manifest(files, posixpath.join(folder, MANIFEST))
    peers = {
        name: specifier
        for name, specifier in as_table(manifest, "peerDependencies").items()
        if not as_table(manifest, "peerDependenciesMeta", name).get("optional")
    }
    required = list_dependencies({**omit_keys(manifest, ("devDependencies",)), "peerDependencies": peers})
    return find_package_pins(toolchain, library, resolve_catalogs(files, required), ())


def is_address_of(specifier: str, library: Library) -> bool:
    address = parse_git_specifier(specifier)
    return address is not None and address.leads_to(library.repository)


def map_released_packages(files: ProjectFiles) -> dict[str, str]:
    """Map the name of each package that a library may release to its folder."""
    members = read_workspace_members(files) | read_members(files, read_settings(files).get("packages"))
    root_name = get_text(read_manifest(files), "name")
    if not members and not root_name:
        found = read_members(files, ["**"])
        members = {folder: found[folder] for folder in found if _FOLDERS_OF_SAMPLES.isdisjoint(folder.split("/"))}
    public = {get_text(manifest, "name"): folder for folder, manifest in members.items() if not manifest.get("private")}
    return {root_name: ""} | public
