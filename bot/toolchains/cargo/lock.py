"""Reads ``Cargo.lock``, and compares two versions of it."""

import json
import re
from collections.abc import Collection

from bot.toolchains.git_addresses import parse_git_address
from bot.toolchains.lock_graph import Dependency, LockedPackage, LockGraph, changes_only_needed
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys, parse_toml

_DEFAULT_REGISTRY = "registry+https://github.com/rust-lang/crates.io-index"


def read_graph(lock: Table) -> LockGraph:
    entries = [as_table(entry) for entry in as_list(lock.get("package"))]
    entries_by_name: dict[str, list[Table]] = {}
    for entry in entries:
        entries_by_name.setdefault(get_text(entry, "name"), []).append(entry)

    def resolve(reference: str) -> Dependency:
        # A reference has the version and the source only if the name is not enough.
        name, version, source, *_ = (*reference.split(" "), "", "")
        candidates = (
            _identify(entry)
            for entry in entries_by_name.get(name, ())
            if version in ("", entry.get("version")) and get_text(entry, "source").startswith(source.strip("()"))
        )
        return Dependency(name, next(candidates, LockedPackage(name, version, "missing")))

    graph = LockGraph(registries={_DEFAULT_REGISTRY})
    for entry in entries:
        package = _identify(entry)
        content = json.dumps(omit_keys(entry, ("dependencies", "source")), sort_keys=True, default=str)
        graph.add(package, content, map(resolve, map(str, as_list(entry.get("dependencies")))))
        if is_from_registry(package):
            graph.registries.add(package.source)
    return graph


def _identify(entry: Table) -> LockedPackage:
    name = get_text(entry, "name")
    source = get_text(entry, "source")
    if address := parse_git_address(re.split("[?#]", source)[0]):
        return LockedPackage(name, source.partition("#")[2], f"git {address}")
    return LockedPackage(name, get_text(entry, "version"), source)


def is_from_registry(package: LockedPackage) -> bool:
    return package.source.startswith(("registry+", "sparse+"))


def is_from_repository(package: LockedPackage, repository: str) -> bool:
    return package.source.startswith("git ") and package.source.endswith(f"/{repository.lower()}")


def draft_entry(text: str, crate: str, old: str, new: str) -> str:
    """Return a lock file in which ``crate`` has the version ``new``, for ``cargo update --precise`` to complete.

    cargo would ignore ``--precise`` for a locked version that the manifest no longer allows.
    """
    locked = [package for package in read_graph(parse_toml(text)).contents if is_from_registry(package)]
    if any((package.name, package.version) == (crate, new) for package in locked):
        return text
    # cargo raises only what the entry depends on, and only if it must. The new version may need any crate.
    others = [f"{package.name} {package.version} ({package.source})" for package in locked if package.name != crate]
    entry = (
        rf'(name = "{re.escape(crate)}"\s+version = )"{re.escape(old)}"(\s+source = "[^"]*")'
        r'(?:\s+checksum = "\w*")?(?:\s+dependencies = \[[^]]*\])?'
    )
    text = re.sub(entry, lambda match: f'{match[1]}"{new}"{match[2]}\ndependencies = {json.dumps(others)}', text)
    return text.replace(f'"{crate} {old}"', f'"{crate} {new}"')


def moves_only_in_lock(before: Table, after: Table, crates: Collection[str]) -> bool:
    """Return whether two lock files differ only in what new versions of ``crates`` need."""
    return (
        "package" in before
        and omit_keys(before, ("package",)) == omit_keys(after, ("package",))
        and changes_only_needed(read_graph(before), read_graph(after), crates)
    )
