"""Reads ``uv.lock``, and decides whether two of its versions differ only in some pins."""

import re
from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass
from urllib.parse import unquote

from bot.toolchains.python.requirements import GIT_REF_KEYS, normalize_name, parse_version
from bot.toolchains.unchecked import Table, as_list, as_table, parse_toml

_DERIVED_KEYS = ("revision", "resolution-markers", "provides-extras", "default-groups", "marker")
"""The keys that each version of uv writes in its own way. None of them can bring in other code."""
_FILE_KEYS = ("sdist", "wheels")


@dataclass(frozen=True, slots=True)
class LockedPackage:
    """One entry of a lock file."""

    name: str
    version: str
    source_kind: str
    """The key of its source, such as ``registry``, ``git`` or ``editable``."""
    source: str
    """The address or folder. A git address ends with what was asked for, and with the commit."""
    entry: Table
    """All that the file says of it."""

    @property
    def origin(self) -> tuple[str, str]:
        """Where it comes from, at whichever version or commit."""
        is_git = self.source_kind == "git"
        return self.source_kind, _remove_git_ref(self.source) if is_git else self.source

    @property
    def is_pinned(self) -> bool:
        return self.source_kind in ("registry", "git")

    @property
    def commit(self) -> str:
        return self.source.partition("#")[2] if self.source_kind == "git" else ""

    @property
    def git_ref(self) -> str:
        """The tag, branch or commit that was asked for, or "" for the default branch."""
        match = re.search(rf"[?&](?:{'|'.join(GIT_REF_KEYS)})=([^&#]*)", self.source)
        return unquote(match[1]) if match else ""

    @property
    def follows_branch(self) -> bool:
        """Whether what was asked for looks like neither a tag nor a commit."""
        is_fixed = "tag=" in self.source or re.fullmatch(r"[0-9a-f]{7,}|v?\d.*", self.git_ref)
        return not is_fixed

    def list_dependencies(self) -> list[Table]:
        """Return its dependencies, with those of its extras and groups."""
        lists = (
            self.entry.get("dependencies"),
            *as_table(self.entry, "optional-dependencies").values(),
            *as_table(self.entry, "dev-dependencies").values(),
        )
        return [as_table(item) for items in lists for item in as_list(items)]

    def list_hashes(self) -> dict[str, object]:
        """Return the hash of each of its archives, by the archive's address."""
        archives = map(as_table, (self.entry.get("sdist"), *as_list(self.entry.get("wheels"))))
        return {
            str(archive.get("url") or archive.get("path") or ""): archive.get("hash") for archive in archives if archive
        }


def read_locked_packages(text: str) -> list[LockedPackage]:
    """Return the entries of a lock file. A malformed file has none."""
    return _read_entries(parse_toml(text))


def _read_entries(lock: Table) -> list[LockedPackage]:
    packages = []
    for entry in map(as_table, as_list(lock.get("package"))):
        name = normalize_name(str(entry.get("name", "")))
        source = as_table(entry, "source")
        if not name or not source:
            return []
        kind = min(source, key=lambda key: key == "subdirectory")
        version = str(entry.get("version", ""))
        packages.append(LockedPackage(name, version, kind, str(source[kind]), entry))
    return packages


def changes_only_locked_pins(before: str, after: str, packages: Collection[str]) -> bool:
    """Return whether two texts of a lock file differ only in ``packages``, and in what these depend on.

    The file does not say which versions a package allows, so any of its dependencies may move with it.
    """
    old_lock = parse_toml(before)
    new_lock = parse_toml(after)
    old = _index_entries(_read_entries(old_lock))
    new = _index_entries(_read_entries(new_lock))
    if not old or len(new) != len(as_list(new_lock.get("package"))) or not new:
        return False
    moved = {name for name, _, _ in old.keys() ^ new.keys() if name in packages}
    needed = _collect_dependencies(new.values(), moved)
    affected = needed | _collect_dependencies(old.values(), moved)
    try:
        return (
            _remove_pins({**old_lock, "package": []}, packages) == _remove_pins({**new_lock, "package": []}, packages)
            and moved <= {package.name for package in new.values()}
            and all(old[key].name in affected for key in old.keys() - new.keys())
            and all(
                _is_same_package(old[key], package, packages, affected)
                if key in old
                else package.name in needed and _has_known_origin(package, old.values())
                for key, package in new.items()
            )
            and _has_only_known_archives(old.values(), new.values())
        )
    except RecursionError:
        return False


def _index_entries(packages: Iterable[LockedPackage]) -> dict[tuple[str, str, str], LockedPackage]:
    return {(package.name, package.version, package.source): package for package in packages}


def _collect_dependencies(packages: Collection[LockedPackage], roots: Collection[str]) -> set[str]:
    """Return ``roots``, and the names of the pinned packages that they depend on at any depth."""
    dependencies: dict[str, set[str]] = defaultdict(set)
    for package in packages:
        if package.is_pinned:
            dependencies[package.name] |= {str(dependency.get("name")) for dependency in package.list_dependencies()}
    found: set[str] = set()
    while waiting := (set(roots).union(*map(dependencies.__getitem__, found)) - found) & {*dependencies}:
        found |= waiting
    return found


def _has_known_origin(package: LockedPackage, old: Collection[LockedPackage]) -> bool:
    """Return whether a new entry comes from where its package came before, or a new package from a known registry."""
    origins = {other.origin for other in old if other.name == package.name}
    registries = {other.origin for other in old if other.source_kind == "registry"}
    return (
        package.is_pinned and len(as_table(package.entry, "source")) == 1 and package.origin in (origins or registries)
    )


def _is_same_package(old: LockedPackage, new: LockedPackage, pins: Collection[str], affected: Collection[str]) -> bool:
    """Return whether an entry whose version has stayed is otherwise unchanged too, apart from its list of archives."""
    # A moved package may ask for other extras of its dependencies.
    ignored = (*_FILE_KEYS, "optional-dependencies") if new.name in affected else _FILE_KEYS
    old_rest, new_rest = (
        {key: value for key, value in package.entry.items() if key not in ignored} for package in (old, new)
    )
    old_hashes = old.list_hashes()
    new_hashes = new.list_hashes()
    hashes_by_file = {_get_file_name(address): digest for address, digest in old_hashes.items()}
    return (
        _remove_pins(old_rest, {*pins, *affected} - {new.name})
        == _remove_pins(new_rest, {*pins, *affected} - {new.name})
        and bool(old_hashes) == bool(old_hashes.keys() & new_hashes.keys())
        and all(hashes_by_file.get(_get_file_name(address), digest) == digest for address, digest in new_hashes.items())
    )


def _has_only_known_archives(old: Collection[LockedPackage], new: Iterable[LockedPackage]) -> bool:
    """Return whether each new archive has its package's name and version, and is on a host of its registry.

    A registry may have gained wheels of a version since it was locked.
    """
    known = {(package.name, package.version, address) for package in old for address in package.list_hashes()}
    hosts = {(package.origin, _get_host(address)) for package in old for address in package.list_hashes()}
    return all(
        (package.name, package.version, address) in known
        or ((package.origin, _get_host(address)) in hosts and _is_archive_of(address, package))
        for package in new
        for address in package.list_hashes()
    )


def _is_archive_of(address: str, package: LockedPackage) -> bool:
    file = _get_file_name(address)
    match = re.fullmatch(r"([^-]+)-([^-]+)-.+\.whl", file) or re.fullmatch(r"(.+)-([^-]+?)\.(?:tar\.\w+|tgz|zip)", file)
    return (
        match is not None
        and normalize_name(match[1]) == package.name
        and parse_version(match[2]) == parse_version(package.version)
        and not re.search(r"[?#\\]|\.\./", unquote(address))
    )


def _get_file_name(address: str) -> str:
    return unquote(address.rpartition("/")[2])


def _get_host(address: str) -> str:
    """Return the scheme and host of ``address``, or the folder if it is a path."""
    match = re.match(r"\w+://[^/]+", address)
    return match[0] if match else address.rpartition("/")[0]


def _remove_git_ref(address: str) -> str:
    base, _, query = address.partition("#")[0].partition("?")
    kept = [part for part in query.split("&") if part and part.split("=")[0] not in GIT_REF_KEYS]
    return "?".join((base, *kept))


def _remove_pins(value: object, packages: Collection[str]) -> object:
    """Return a part of a lock file in a form for comparing, which says nothing of the versions of ``packages``."""
    if isinstance(value, list):
        # A dependency is listed once for each of its locked versions.
        return sorted({repr(_remove_pins(item, packages)) for item in value})
    if not isinstance(value, dict):
        return value
    table = {key: item for key, item in value.items() if key not in _DERIVED_KEYS}
    if str(table.get("name")) in packages:
        table = {key: table[key] for key in table.keys() - {"specifier", "version", "source", "extra"}}
        if "git" in table:
            table["git"] = _remove_git_ref(str(table["git"]))
    return {key: _remove_pins(table[key], packages) for key in sorted(table)}
