"""Reads ``pnpm-lock.yaml`` and ``pnpm-workspace.yaml``, and compares two versions of each."""

import json
import re
from collections.abc import Collection, Mapping

import yaml

from bot.toolchains.lock_graph import Dependency, LockedPackage, LockGraph, changes_only_needed
from bot.toolchains.node.npm_lock import DEFAULT_REGISTRY, identify_download
from bot.toolchains.node.package_json import SECTIONS, moves_only_in_section
from bot.toolchains.node.specifiers import VERSION_PATTERN, move_specifier
from bot.toolchains.unchecked import Table, as_table, get_text, omit_keys, parse_documents, parse_yaml

_YOUNG_RELEASES_KEY = "minimumReleaseAgeExclude"
"""The setting in which pnpm 11 and later note a release of the last day. Without it, they refuse the lock file."""
_GITHUB_ARCHIVE_PATTERN = re.compile(r"https://codeload\.github\.com/([^/]+/[^/]+)/tar\.gz/(\w+)")


def read_catalogs(settings: Table) -> dict[str, Table]:
    """Return the catalogs of ``pnpm-workspace.yaml``, each of which has specifiers by the package's name."""
    named = {name: as_table(catalog) for name, catalog in as_table(settings.get("catalogs")).items()}
    return {"default": as_table(settings.get("catalog"))} | named


def move_in_catalogs(text: str, package: str, target: str) -> str:
    """Return the text of ``pnpm-workspace.yaml`` with the specifiers of ``package`` moved to ``target``."""
    if not parse_yaml(text):
        return text
    # Only the loader in Python counts positions in characters.
    sections = _read_nodes(next(yaml.compose_all(text, yaml.BaseLoader)))
    catalogs = [sections.get("catalog"), *_read_nodes(sections.get("catalogs")).values()]
    nodes = [_read_nodes(catalog).get(package) for catalog in catalogs]
    scalars = [node for node in nodes if isinstance(node, yaml.ScalarNode)]
    for node in sorted(scalars, key=lambda scalar: -scalar.start_mark.index):
        start = node.start_mark.index
        end = node.end_mark.index
        moved = text[start:end].replace(node.value, move_specifier(node.value, target))
        text = text[:start] + moved + text[end:]
    return text


def _read_nodes(node: yaml.Node | None) -> dict[str, yaml.Node]:
    pairs = node.value if isinstance(node, yaml.MappingNode) else ()
    return {key.value: value for key, value in pairs}


def moves_only_in_settings(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of ``pnpm-workspace.yaml`` differ only in versions of ``packages``."""
    old = parse_yaml(before)
    new = parse_yaml(after)
    compared_below = ("catalog", "catalogs", _YOUNG_RELEASES_KEY)
    return (
        len(parse_documents(before)) == len(parse_documents(after)) == 1
        and omit_keys(old, compared_below) == omit_keys(new, compared_below)
        and _list_other_exemptions(old, packages) == _list_other_exemptions(new, packages)
        and _moves_only_in_groups(read_catalogs(old), read_catalogs(new), packages)
    )


def _list_other_exemptions(settings: Table, packages: Collection[str]) -> list[object]:
    """Return the exemptions from the minimum age of releases, but for those of single versions of ``packages``."""

    def is_of_packages(exemption: object) -> bool:
        name, _, versions = str(exemption).rpartition("@")
        return name in packages and all(map(VERSION_PATTERN.fullmatch, versions.split(" || ")))

    value = settings.get(_YOUNG_RELEASES_KEY, [])
    return [entry for entry in value if not is_of_packages(entry)] if isinstance(value, list) else [value]


def read_graph(lock: Table) -> LockGraph:
    """Return the projects and packages of a lock file in the format 9."""
    entries = {key: as_table(entry) for key, entry in as_table(lock.get("packages")).items()}
    downloads = {key: _identify(key, entry) for key, entry in entries.items()}

    def resolve(name: str, reference: object) -> Dependency:
        # The versions of the peers follow in brackets. An alias has the whole key as its reference.
        version = str(reference).partition("(")[0]
        download = downloads.get(f"{name}@{version}") or downloads.get(version)
        return Dependency(name, download or LockedPackage(name, version, "missing"))

    graph = LockGraph(registries={DEFAULT_REGISTRY})
    for key, entry in entries.items():
        content = omit_keys(entry, ("deprecated", "engines", "libc"))
        graph.add(downloads[key], json.dumps(content, sort_keys=True), ())
        if downloads[key].source.startswith(DEFAULT_REGISTRY):
            graph.registries.add(downloads[key].source)
    for key, snapshot in as_table(lock.get("snapshots")).items():
        package = downloads.get(key.partition("(")[0], LockedPackage(key, "", "missing"))
        graph.dependencies.setdefault(package, set()).update(
            resolve(name, reference)
            for section in SECTIONS
            for name, reference in as_table(as_table(snapshot).get(section)).items()
        )
    for folder, importer in as_table(lock.get("importers")).items():
        dependencies = [
            resolve(name, as_table(entry).get("version"))
            for section in SECTIONS
            for name, entry in as_table(as_table(importer).get(section)).items()
        ]
        graph.add(LockedPackage(f"./{folder}", "", "folder"), "", dependencies)
    return graph


def _identify(key: str, entry: Table) -> LockedPackage:
    separator = key.find("@", 1)
    name = key[:separator]
    version = key[separator + 1 :]
    resolution = as_table(entry.get("resolution"))
    address = get_text(resolution, "tarball")
    if archive := _GITHUB_ARCHIVE_PATTERN.fullmatch(address):
        address = f"github:{archive[1]}#{archive[2]}"
    elif "repo" in resolution:
        address = f"{resolution['repo']}#{resolution.get('commit')}"
    if omit_keys(resolution, ("integrity", "tarball", "gitHosted", "repo", "commit", "type")):
        address = json.dumps(resolution)
    return identify_download(name, version, address)


def moves_only_in_lock(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a lock file differ only in what new versions of ``packages`` need."""
    *old_others, old = parse_documents(before) or [{}]
    *new_others, new = parse_documents(after) or [{}]
    compared_below = ("importers", "catalogs", "packages", "snapshots")
    old_graph = read_graph(old)
    # The lock file has a package under its own name, also if the project calls it by another.
    names = {
        dependency.package.name
        for dependencies in old_graph.dependencies.values()
        for dependency in dependencies
        if dependency.name in packages
    }
    return (
        "snapshots" in old
        and old_others == new_others
        and omit_keys(old, compared_below) == omit_keys(new, compared_below)
        and _moves_only_in_groups(_read_specifiers(old), _read_specifiers(new), packages)
        and changes_only_needed(old_graph, read_graph(new), names)
    )


def _read_specifiers(lock: Table) -> dict[str, Table]:
    """Return the specifiers that a lock file repeats, for each catalog and each section of a project."""
    groups = dict(as_table(lock.get("catalogs")))
    for folder, importer in as_table(lock.get("importers")).items():
        groups |= {f"{folder} {section}": entries for section, entries in as_table(importer).items()}
    return {
        group: {name: as_table(entry).get("specifier", entry) for name, entry in as_table(entries).items()}
        for group, entries in groups.items()
    }


def _moves_only_in_groups(before: Mapping[str, Table], after: Mapping[str, Table], packages: Collection[str]) -> bool:
    return before.keys() == after.keys() and all(
        moves_only_in_section(before[group], after[group], packages) for group in before
    )
