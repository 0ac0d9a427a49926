"""Lists the crates of a repository, and their dependencies."""

import posixpath
from copy import replace

from bot.basics.record import Record
from bot.toolchains.cargo.manifest import MANIFEST, Declaration, list_declarations
from bot.toolchains.toolchain import ProjectFiles
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, parse_toml
from bot.toolchains.workspaces import list_members

_FOREIGN_FOLDERS = {"vendor", "third_party", "tests", "examples", "fixtures", "testdata"}
"""The folders whose crates may have the names of other people's."""


class Crate(Record):
    """A package of a repository, with what it inherits from its workspace."""

    folder: str
    version: str
    may_be_published: bool
    dependencies: tuple[Declaration, ...]
    """The dependencies that its dependents get too."""


def list_member_folders(files: ProjectFiles) -> list[str]:
    root = _read_manifest(files, "")
    patterns = as_list(as_table(root.get("workspace")).get("members"))
    folders = [get_text(declaration.settings, "path") for declaration in list_declarations(root)]
    return list_members(files, MANIFEST, patterns + list(folders))


def list_declared(files: ProjectFiles) -> list[tuple[str, Declaration]]:
    """Return each dependency of the project and its members, with the path of its manifest."""
    return [
        (posixpath.join(folder, MANIFEST), declaration)
        for folder in ("", *list_member_folders(files))
        for declaration in list_declarations(_read_manifest(files, folder))
    ]


def map_crates(files: ProjectFiles) -> dict[str, Crate]:
    """Return the crates in all folders, by name."""
    crates: dict[str, Crate] = {}
    for folder in ("", *list_member_folders(files), *list_members(files, MANIFEST, ["**"])):
        manifest = _read_manifest(files, folder)
        name = get_text(as_table(manifest, "package"), "name")
        if name and name not in crates:
            crates[name] = _read_crate(folder, manifest, _find_workspace(files, folder))
    return crates


def _read_crate(folder: str, manifest: Table, workspace: Table) -> Crate:
    package = {
        key: as_table(workspace, "package").get(key) if as_table(value).get("workspace") else value
        for key, value in as_table(manifest, "package").items()
    }
    shared = {item.keys[-1]: item.settings for item in list_declarations({"workspace": workspace})}
    dependencies = (
        replace(item, settings=shared.get(item.keys[-1], {})) if item.settings.get("workspace") else item
        for item in list_declarations(manifest)
        if item.keys[0] not in ("patch", "workspace") and "dev-dependencies" not in item.keys
    )
    return Crate(
        folder=folder,
        version=get_text(package, "version") or "0.0.0",
        may_be_published=bool(package.get("publish", True)) and _FOREIGN_FOLDERS.isdisjoint(folder.split("/")),
        dependencies=tuple(dependencies),
    )


def _find_workspace(files: ProjectFiles, folder: str) -> Table:
    while folder and "workspace" not in _read_manifest(files, folder):
        folder = posixpath.dirname(folder)
    return as_table(_read_manifest(files, folder), "workspace")


def _read_manifest(files: ProjectFiles, folder: str) -> Table:
    return parse_toml(files.texts.get(posixpath.join(folder, MANIFEST), ""))
