"""Reads ``package-lock.json``, and compares two versions of it."""

import re
from collections.abc import Collection, Iterator, Mapping

from bot.toolchains.node.downloads import (
    DEFAULT_REGISTRY,
    add_digest,
    format_specifier,
    identify_download,
    is_from_git,
    rename_package,
)
from bot.toolchains.node.package_json import NAME_PATTERN, SECTIONS, list_dependencies, moves_only_specifiers
from bot.toolchains.node.specifiers import VERSION_PATTERN, is_range, parse_git_specifier
from bot.toolchains.toolchain import ProjectFiles, ResolvedPackage
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys

LOCK_FILES = ("npm-shrinkwrap.json", "package-lock.json")
"""The lock files, of which npm reads the first that exists."""
_DESCRIPTIVE_KEYS = (
    *("dev", "devOptional", "optional", "peer", "extraneous"),
    *("license", "funding", "deprecated", "engines", "libc"),
)
"""The keys that follow from the rest of the file, or that only some versions of npm write."""


def find_lock_file(files: ProjectFiles) -> str | None:
    return next((name for name in LOCK_FILES if name in files.texts), None)


def read_entries(lock: Table) -> dict[str, Table]:
    """Return the entries of a lock file by their folder, such as ``node_modules/a/node_modules/b``."""
    if "packages" not in lock:
        return _read_nested_entries(lock)
    return {location: as_table(entry) for location, entry in as_table(lock["packages"]).items()}


def _read_nested_entries(lock: Table) -> dict[str, Table]:
    """Return the entries of the format 1, which the format 2 repeats, in the shape of the later formats."""
    entries: dict[str, Table] = {}
    waiting = [("", lock)]
    while waiting:
        prefix, parent = waiting.pop()
        for name, value in as_table(parent.get("dependencies")).items():
            nested = as_table(value)
            entry = {**omit_keys(nested, ("requires", "from"))}
            entry["dependencies"] = nested.get("requires", {})
            if not VERSION_PATTERN.fullmatch(get_text(nested, "version")):
                entry["resolved"] = nested.get("version")
            entries[f"{prefix}node_modules/{name}"] = entry
            waiting.append((f"{prefix}node_modules/{name}/", nested))
    return entries


def omit_entries(lock: Table, locations: Collection[str], prefix: str = "") -> Table:
    """Return ``lock`` without the entries at ``locations``, in the format that npm reads."""
    if "packages" in lock:
        return {**lock, "packages": omit_keys(as_table(lock, "packages"), locations)}
    nested: dict[str, Table] = {}
    for name, value in as_table(lock, "dependencies").items():
        location = f"{prefix}node_modules/{name}"
        entry = omit_entries(as_table(value), locations, f"{location}/")
        if location not in locations:
            nested[name] = entry
        elif entry["dependencies"]:
            # npm replaces a version that fits nothing, and keeps the packages inside its entry.
            nested[name] = {"version": "0.0.0-0", **{key: entry.get(key, {}) for key in ("requires", "dependencies")}}
    return {**lock, "dependencies": nested}


def get_installed_name(location: str) -> str:
    """Return the name under which a package is installed. It is empty for a folder of the project."""
    _, separator, name = location.rpartition("node_modules/")
    return name if separator else ""


def get_specifier(location: str, entry: Table) -> str:
    return format_specifier(identify_entry(location, entry))


def is_lock_complete(lock: Table, manifests: Mapping[str, Table]) -> bool:
    """Return whether ``npm ci`` accepts ``lock`` for ``manifests``, which are given by their folder."""
    entries = read_entries(lock)
    return all(
        as_table(entries.get(folder), section) == as_table(manifest, section)
        for folder, manifest in manifests.items()
        for section in SECTIONS
    ) and all(_has_dependencies(location, entries) for location in entries)


def _has_dependencies(location: str, entries: Mapping[str, Table]) -> bool:
    """Return whether all that the entry at ``location`` needs is locked, in a major version that it accepts."""
    entry = entries[location]
    for name, specifier in list_dependencies(entry):
        found = _find_dependency(location, name, entries)
        if found is None:
            if _needs_entry(entry, name):
                return False
        elif name in as_table(entry, "peerDependencies") and _excludes_major(specifier, get_text(found, "version")):
            return False
    return True


def _find_dependency(location: str, name: str, entries: Mapping[str, Table]) -> Table | None:
    """Return the entry that the package at ``location`` gets for ``name``."""
    folders = location.split("/")
    paths = ("/".join([*folders[:depth], "node_modules", name]).lstrip("/") for depth in range(len(folders), -1, -1))
    return next((entries[path] for path in paths if path in entries), None)


def _needs_entry(dependent: Table, name: str) -> bool:
    is_bundled = name in as_list(dependent.get("bundleDependencies"))
    is_optional_peer = as_table(dependent, "peerDependenciesMeta", name).get("optional")
    return not is_bundled and (name in as_table(dependent, "dependencies") or not is_optional_peer)


def _excludes_major(specifier: str, version: str) -> bool:
    """Return whether a range such as ``^17 || ^18.2`` has no room for ``version``. Any other form of range has."""
    alternatives = [re.fullmatch(r"\s*[~^]?(\d+)[\w.-]*\s*", text) for text in specifier.split("||")]
    return bool(version) and all(match and match[1] != version.partition(".")[0] for match in alternatives)


def moves_only_in_lock(before: Table, after: Table, packages: Collection[str]) -> bool:
    """Return whether two lock files differ only in the ranges of ``packages``, and in the listed packages."""
    # npm copies these from the manifest or the folder's name whenever it writes the file.
    copied = ("name", "version", "license", "engines")
    compared_below = ("packages", "dependencies", *copied)
    old = read_entries(before)
    new = read_entries(after)
    folders = {location for location in (*old, *new) if not get_installed_name(location)}
    return (
        bool(old)
        and before.keys() - copied == after.keys() - copied
        and omit_keys(before, compared_below) == omit_keys(after, compared_below)
        and all(_is_beside_entries(location, new) for location in new.keys() - old.keys())
        and all(
            moves_only_specifiers(
                omit_keys(old.get(folder, {}), copied), omit_keys(new.get(folder, {}), copied), packages
            )
            for folder in folders
        )
        and _select_links(old) == _select_links(new)
        # The format 2 repeats its entries for npm 6, which must not get other packages.
        and _list_downloads(_read_nested_entries(after))
        <= _list_downloads(_read_nested_entries(before)) | _list_downloads(new)
    )


def _is_beside_entries(location: str, locations: Collection[str]) -> bool:
    """Return whether ``location`` is a package's folder in the ``node_modules`` of the project or of an entry."""
    parent, _, name = f"/{location}".rpartition("/node_modules/")
    has_parent = not parent or parent.removeprefix("/") in locations
    return has_parent and "node_modules/" in location and bool(NAME_PATTERN.fullmatch(name))


def _list_downloads(entries: Mapping[str, Table]) -> set[tuple[ResolvedPackage, str]]:
    """Return each package with its hash."""
    return {(identify_entry(location, entry), get_text(entry, "integrity")) for location, entry in entries.items()}


def _select_links(entries: Mapping[str, Table]) -> dict[str, object]:
    return {location: entry.get("resolved") for location, entry in entries.items() if entry.get("link")}


def list_locked_packages(lock: Table) -> set[ResolvedPackage]:
    packages = set()
    entries = read_entries(lock)
    for location, entry in entries.items():
        if get_installed_name(location) and not entry.get("link"):
            package = identify_entry(location, entry)
            # npm checks no hash of a commit, and only some of its versions write one.
            unchecked = ("integrity",) if is_from_git(package) else ()
            packages.add(add_digest(package, omit_keys(entry, (*_DESCRIPTIVE_KEYS, "resolved", *unchecked))))
            # For the format 1, npm reads the dependencies from the registry.
            if "packages" in lock:
                packages.update(_iter_unlocked_dependencies(location, entries))
    return packages


def _iter_unlocked_dependencies(location: str, entries: Mapping[str, Table]) -> Iterator[ResolvedPackage]:
    """Yield what an entry asks for, but no entry has from that source. ``npm install`` would fetch it."""
    for name, specifier in list_dependencies(entries[location]):
        found = _find_dependency(location, name, entries)
        if is_range(specifier):
            if found is None and _needs_entry(entries[location], name):
                yield ResolvedPackage(name, specifier, DEFAULT_REGISTRY)
        elif not (found and _has_source(found, name, specifier)):
            yield identify_download(name, "", specifier)


def _has_source(entry: Table, name: str, specifier: str) -> bool:
    """Return whether ``entry`` comes from the alias, repository, folder or address that ``specifier`` names."""
    resolved = get_text(entry, "resolved")
    if repository := parse_git_specifier(specifier):
        return repository == parse_git_specifier(resolved)
    return specifier == resolved or f"{specifier}@".startswith((f"npm:{entry.get('name', name)}@", "file:"))


def identify_entry(location: str, entry: Table) -> ResolvedPackage:
    name = get_installed_name(location)
    if not name or entry.get("link"):
        return ResolvedPackage(name, "", "folder")
    download = identify_download(
        get_text(entry, "name") or name, get_text(entry, "version"), get_text(entry, "resolved")
    )
    return rename_package(download, name)
