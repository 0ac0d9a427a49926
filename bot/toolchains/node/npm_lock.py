"""Reads ``package-lock.json``, and compares two versions of it."""

import json
import re
from collections.abc import Collection, Mapping

from bot.toolchains.lock_graph import Dependency, LockedPackage, LockGraph, changes_only_needed
from bot.toolchains.node.package_json import NAME_PATTERN, SECTIONS, list_dependencies, moves_only_specifiers
from bot.toolchains.node.specifiers import VERSION_PATTERN, parse_git_specifier
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys

DEFAULT_REGISTRY = "registry "
"""The source of an entry without ``resolved``, which comes from the registry that the user has configured."""
_DESCRIPTIVE_KEYS = (
    *("dev", "devOptional", "optional", "peer", "extraneous"),
    *("license", "funding", "deprecated", "engines", "libc"),
)
"""The keys that follow from the rest of the file, or that only some versions of npm write."""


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


def get_installed_name(location: str) -> str:
    """Return the name under which a package is installed. It is empty for a folder of the project."""
    _, separator, name = location.rpartition("node_modules/")
    return name if separator else ""


def get_specifier(location: str, entry: Table) -> str:
    return format_specifier(_identify(location, entry))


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
    folders = location.split("/")
    parents = ["/".join([*folders[:depth], "node_modules"]).lstrip("/") for depth in range(len(folders), -1, -1)]
    for name, specifier in list_dependencies(entry):
        found = next((entries[path] for parent in parents if (path := f"{parent}/{name}") in entries), None)
        if found is None:
            is_bundled = name in as_list(entry.get("bundleDependencies"))
            if not (is_bundled or as_table(entry, "peerDependenciesMeta", name).get("optional")):
                return False
        elif name in as_table(entry, "peerDependencies") and _excludes_major(specifier, get_text(found, "version")):
            return False
    return True


def _excludes_major(specifier: str, version: str) -> bool:
    """Return whether a range such as ``^17 || ^18.2`` has no room for ``version``. Any other form of range has."""
    alternatives = [re.fullmatch(r"\s*[~^]?(\d+)[\w.-]*\s*", text) for text in specifier.split("||")]
    return bool(version) and all(match and match[1] != version.partition(".")[0] for match in alternatives)


def moves_only_in_lock(before: Table, after: Table, packages: Collection[str]) -> bool:
    """Return whether two lock files differ only in what new versions of ``packages`` need."""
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
        and changes_only_needed(build_graph(old), build_graph(new), packages)
        # The format 2 repeats its entries for npm 6, which must not get other packages.
        and _list_downloads(_read_nested_entries(after))
        <= _list_downloads(_read_nested_entries(before)) | _list_downloads(new)
    )


def _is_beside_entries(location: str, locations: Collection[str]) -> bool:
    """Return whether ``location`` is a package's folder in the ``node_modules`` of the project or of an entry."""
    parent, _, name = f"/{location}".rpartition("/node_modules/")
    has_parent = not parent or parent.removeprefix("/") in locations
    return has_parent and "node_modules/" in location and bool(NAME_PATTERN.fullmatch(name))


def _list_downloads(entries: Mapping[str, Table]) -> set[tuple[LockedPackage, str]]:
    """Return each package with its hash."""
    return {(_identify(location, entry), get_text(entry, "integrity")) for location, entry in entries.items()}


def build_graph(entries: Mapping[str, Table]) -> LockGraph:
    packages = {location: _identify(location, entry) for location, entry in entries.items()}
    sources = {package.source for package in packages.values()}
    graph = LockGraph(registries={DEFAULT_REGISTRY})
    graph.registries.update(source for source in sources if source.startswith(DEFAULT_REGISTRY))
    for location, entry in entries.items():
        dependencies = [
            Dependency(name, packages[found], specifier)
            for name, specifier in list_dependencies(entry)
            if (found := _resolve(entries, location, name))
        ]
        content = omit_keys(entry, _DESCRIPTIVE_KEYS)
        is_installed = bool(get_installed_name(location))
        text = json.dumps(content, sort_keys=True) if is_installed else ""
        graph.add(packages[location], text, dependencies)
    return graph


def _resolve(locations: Collection[str], dependent: str, name: str) -> str | None:
    """Return the folder in which Node finds the package ``name`` from the folder ``dependent``."""
    while True:
        location = f"{dependent}/node_modules/{name}".removeprefix("/")
        if location in locations:
            return location
        if not dependent:
            return None
        dependent = dependent.rpartition("/")[0]


def _identify(location: str, entry: Table) -> LockedPackage:
    name = get_installed_name(location)
    if not name:
        return LockedPackage(f"./{location}", "", "folder")
    if entry.get("link"):
        return LockedPackage(name, "", f"link {entry.get('resolved')}")
    published_name = get_text(entry, "name") or name
    package = identify_download(published_name, get_text(entry, "version"), get_text(entry, "resolved"))
    # An alias installs another package of the registry under this name, so it is another source.
    is_alias = published_name != name and package.source.startswith(DEFAULT_REGISTRY)
    source = f"alias {published_name} {package.source}" if is_alias else package.source
    return LockedPackage(name, package.version, source)


def identify_download(name: str, version: str, address: str) -> LockedPackage:
    """Return the package that is downloaded from ``address``, or from the user's registry if that is empty."""
    if repository := parse_git_specifier(address):
        return LockedPackage(name, address.partition("#")[2], f"git {repository}")
    registry, _, file = address.partition(f"/{name}/")
    is_in_registry = not address or (
        address.startswith(("https://", "http://"))
        and re.fullmatch(r"[\w@+./-]+", file)
        and ".." not in file
        and version in file
    )
    if is_in_registry and VERSION_PATTERN.fullmatch(version):
        return LockedPackage(name, version, f"{DEFAULT_REGISTRY}{registry}")
    return LockedPackage(name, version, f"other {address}")


def format_specifier(package: LockedPackage) -> str:
    """Return the specifier of exactly this package if it comes from a registry or from git, and else ``file:``."""
    kind, _, place = package.source.partition(" ")
    if kind == "git":
        return f"git://{place}#{package.version}"
    return package.version if package.source.startswith(DEFAULT_REGISTRY) else "file:"
