"""Reads ``pnpm-lock.yaml`` in the format 9, and compares two versions of it."""

import json
from collections.abc import Callable, Collection

import yaml

from bot.basics.record import Record
from bot.toolchains.node.allowed_builds import split_key
from bot.toolchains.node.downloads import add_digest, identify_download, is_from_git, rename_package
from bot.toolchains.node.package_json import SECTIONS, moves_only_in_groups
from bot.toolchains.node.specifiers import convert_archive
from bot.toolchains.toolchain import ResolvedPackage
from bot.toolchains.unchecked import Table, as_table, get_text, omit_keys, parse_documents, parse_yaml

LOCK_FILE = "pnpm-lock.yaml"
_FOLDER_SOURCE = "folder"


class Dependency(Record):
    """What a project or a locked package gets under one name."""

    dependent: str
    """The key of the package, or the folder of the project after ``./``."""
    key: str
    package: ResolvedPackage
    """The package, under the name that its dependent calls it."""


def list_locked_dependencies(lock: Table) -> list[Dependency]:
    """List all dependencies, beginning with the project's own."""
    downloads = _map_downloads(lock)
    # The versions of the peers follow a key in brackets.
    dependents = (
        *((f"./{folder}", importer) for folder, importer in as_table(lock, "importers").items()),
        *((key.partition("(")[0], snapshot) for key, snapshot in as_table(lock, "snapshots").items()),
    )
    dependencies = []
    for dependent, sections in dependents:
        for section in SECTIONS:
            for name, entry in as_table(sections, section).items():
                reference = str(as_table(entry).get("version", entry)).partition("(")[0]
                # An alias has the whole key as its reference.
                key = reference if reference in downloads else f"{name}@{reference}"
                download = downloads.get(key) or ResolvedPackage(name, reference, _FOLDER_SOURCE)
                dependencies.append(Dependency(dependent, key, rename_package(download, name)))
    return dependencies


def list_locked_packages(lock: Table) -> set[ResolvedPackage]:
    dependencies = list_locked_dependencies(lock)
    used_keys = {dependency.key for dependency in dependencies}
    unused = {package for key, package in _map_downloads(lock).items() if key not in used_keys}
    return unused | {dependency.package for dependency in dependencies if dependency.package.source != _FOLDER_SOURCE}


def _map_downloads(lock: Table) -> dict[str, ResolvedPackage]:
    return {key: _identify(key, as_table(entry, "resolution")) for key, entry in as_table(lock, "packages").items()}


def _identify(key: str, resolution: Table) -> ResolvedPackage:
    place = omit_keys(resolution, ("integrity", "gitHosted", "path"))
    if place.keys() == {"repo", "commit", "type"} and place["type"] == "git":
        address = f"{place['repo']}#{place['commit']}"
    elif place.keys() <= {"tarball"}:
        address = convert_archive(get_text(place, "tarball"))
    else:
        address = json.dumps(place, sort_keys=True)
    if "path" in resolution:
        address += f"&path:{resolution['path']}"
    package = identify_download(*split_key(key), address)
    return package if is_from_git(package) else add_digest(package, resolution.get("integrity"))


def unlock_packages(text: str, old_text: str, is_unlocked: Callable[[ResolvedPackage], bool]) -> str:
    """Return the lock file ``text`` without some packages, so that pnpm resolves these again, and keeps the others.

    ``pnpm update`` would not do, since in pnpm 10 it forgets the locked versions of their dependencies.
    """
    if not (parse_documents(text) and parse_documents(old_text)):
        return old_text
    try:
        lock, old = (as_table([*yaml.safe_load_all(each)][-1]) for each in (text, old_text))
    except yaml.YAMLError, ValueError:
        return old_text
    unlocked = [row for row in list_locked_dependencies(parse_yaml(text)) if is_unlocked(row.package)]
    if not unlocked:
        return text
    keys = {row.key for row in unlocked}

    def omit_unlocked(dependent: str, sections: object) -> Table:
        names = {row.package.name for row in unlocked if row.dependent == dependent}
        return {
            key: omit_keys(as_table(value), names) if key in SECTIONS else value
            for key, value in as_table(sections).items()
        }

    changed = {
        # With other overrides than the project's, pnpm reads the manifests of the dependents again.
        "overrides": {**as_table(old, "overrides"), **{row.package.name: "file:unlocked" for row in unlocked}},
        "importers": {key: omit_unlocked(f"./{key}", entry) for key, entry in as_table(lock, "importers").items()},
        # The overrides of a test install have changed the peers in these entries.
        "packages": {
            key: as_table(old, "packages").get(key, entry)
            for key, entry in omit_keys(as_table(lock, "packages"), keys).items()
        },
        "snapshots": {
            key: omit_unlocked(dependent, entry)
            for key, entry in as_table(lock, "snapshots").items()
            if (dependent := str(key).partition("(")[0]) not in keys
        },
    }
    # An earlier document locks pnpm itself.
    earlier, separator, _ = old_text.replace("\r\n", "\n").rpartition("\n---\n")
    return earlier + separator + yaml.safe_dump({**lock, **changed}, sort_keys=False)


def moves_only_in_lock(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two lock files differ only in the ranges of ``packages``, and in the listed packages."""
    *old_others, old = parse_documents(before) or [{}]
    *new_others, new = parse_documents(after) or [{}]
    compared_below = ("importers", "catalogs", "packages", "snapshots")
    return (
        "snapshots" in old
        and old_others == new_others
        and omit_keys(old, compared_below) == omit_keys(new, compared_below)
        and moves_only_in_groups(_read_specifiers(old), _read_specifiers(new), packages)
        and _keeps_wiring(old, new)
    )


def _keeps_wiring(before: Table, after: Table) -> bool:
    """Return whether no name leads to a new folder, and no kept package gets something else than another version."""
    old = list_locked_dependencies(before)
    old_wires = {(row.dependent, row.package.name, row.package.source) for row in old}
    old_packages = {row.package for row in old}
    members = {f"link:{folder}" for folder in as_table(before, "importers")}
    entries = as_table(before, "packages")
    for row in list_locked_dependencies(after):
        package = row.package
        is_kept = row.dependent in entries or row.dependent.startswith("./")
        is_peer = package.name in as_table(entries, row.dependent, "peerDependencies")
        if is_kept and not is_peer and (row.dependent, package.name, package.source) not in old_wires:
            return False
        if package.source == _FOLDER_SOURCE and package not in old_packages and package.version not in members:
            return False
    return True


def _read_specifiers(lock: Table) -> dict[str, Table]:
    """Return the specifiers that a lock file repeats, for each catalog and each section of a project."""
    groups = dict(as_table(lock.get("catalogs")))
    for folder, importer in as_table(lock.get("importers")).items():
        groups |= {f"{folder} {section}": entries for section, entries in as_table(importer).items()}
    return {
        group: {name: as_table(entry).get("specifier", entry) for name, entry in as_table(entries).items()}
        for group, entries in groups.items()
    }
