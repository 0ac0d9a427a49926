"""Reads ``uv.lock``, and decides whether two of its versions differ only in what a review shows."""

import re
from collections.abc import Iterable
from copy import replace
from urllib.parse import parse_qs, unquote

from bot.basics.record import Record
from bot.toolchains.git_addresses import is_commit_id
from bot.toolchains.python.requirements import (
    GIT_REF_KEYS,
    Requirement,
    normalize_folder,
    normalize_name,
    parse_version,
)
from bot.toolchains.python.resolved import build_digest, describe_git_requirement, describe_source
from bot.toolchains.toolchain import ResolvedPackage
from bot.toolchains.unchecked import Table, as_list, as_table, get_text, omit_keys, parse_toml

_RESOLUTION_KEYS = (
    *("revision", "requires-python", "resolution-markers", "supported-markers", "required-markers", "conflicts"),
    *("members", "requirements", "dependency-groups", "default-groups", "constraints", "overrides"),
    *("exclude-newer", "exclude-newer-span", "exclude-newer-package"),
)
"""The settings that only say how the packages were chosen. None of them can bring in other code."""


class LockedPackage(Record):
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
    def is_own(self) -> bool:
        """Whether it is the project or one of its members."""
        return self.source_kind in ("editable", "virtual")

    @property
    def is_pinned(self) -> bool:
        return self.source_kind in ("registry", "git")

    @property
    def commit(self) -> str:
        return self.source.partition("#")[2] if self.source_kind == "git" else ""

    @property
    def git_requirement(self) -> Requirement:
        """What was asked for, if it comes from git."""
        address, _, query = self.source.partition("#")[0].partition("?")
        values = {key: "&".join(items) for key, items in parse_qs(query).items()}
        ref = next(filter(None, map(values.get, GIT_REF_KEYS)), "")
        folder = normalize_folder(values.get("subdirectory", "") + values.get("path", ""))
        return Requirement(self.name, wanted=ref, address=address, folder=folder)

    def describe(self) -> ResolvedPackage:
        if self.source_kind == "git":
            return describe_git_requirement(replace(self.git_requirement, wanted=self.commit))
        hashes = self.list_hashes()
        source = describe_source(self.source, get_text(as_table(self.entry, "source"), "subdirectory"))
        if self.source_kind != "registry":
            source = f"{self.source_kind} {source}"
        if places := {
            _describe_place(address) for address in hashes if address and not self._is_beside_source(address)
        }:
            source += f" (files: {', '.join(sorted(places))})"
        digest = build_digest([f"{address} {value}" for address, value in hashes.items()])
        return ResolvedPackage(self.name, self.version, source, digest)

    def _is_beside_source(self, address: str) -> bool:
        """Return whether an archive is in the folder that has its index. One host may serve many owners."""
        folder = re.match(r"\w+://.+/", describe_source(self.source))
        if folder:
            return describe_source(address).startswith(folder[0])
        return _describe_place(address) == _describe_place(self.source)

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


def changes_only_locked_packages(before: str, after: str) -> bool:
    """Return whether all code that a lock file gains is what the descriptions of its packages say."""
    old_lock = parse_toml(before)
    new_lock = parse_toml(after)
    old = _read_entries(old_lock)
    new = _read_entries(new_lock)
    old_entries = {(package.name, package.version, package.source): package for package in old}
    new_entries = {(package.name, package.version, package.source): package for package in new}
    return (
        bool(old and new)
        and len(new_entries) == len(new)
        and _select_settings(old_lock) == _select_settings(new_lock)
        and _list_own_folders(old) == _list_own_folders(new)
        and all(_is_as_described(package, old_entries.get(key)) for key, package in new_entries.items())
    )


def _select_settings(lock: Table) -> list[Table]:
    groups = ("manifest", "options")
    tables = (omit_keys(lock, ("package", *groups)), *(as_table(lock, group) for group in groups))
    return [omit_keys(table, _RESOLUTION_KEYS) for table in tables]


def _list_own_folders(packages: Iterable[LockedPackage]) -> set[tuple[str, str]]:
    return {(package.name, package.source) for package in packages if package.is_own}


def _is_as_described(package: LockedPackage, old: LockedPackage | None) -> bool:
    """Return whether an entry has one source and only its own archives. ``old`` is that version's earlier entry."""
    if old and old.entry == package.entry:
        return True
    hashes = package.list_hashes()
    archives = [*filter(None, (package.entry.get("sdist"), *as_list(package.entry.get("wheels"))))]
    if len(as_table(package.entry, "source").keys() - {"subdirectory"}) != 1 or len(archives) != len(hashes):
        return False
    if package.source_kind == "git":
        return is_commit_id(package.commit) and not hashes
    old_hashes = old.list_hashes() if old else {}
    # A registry may have gained or lost wheels of a version since it was locked.
    if old_hashes and old_hashes.keys().isdisjoint(hashes):
        return False
    hashes_by_file = {_get_file_name(address): digest for address, digest in old_hashes.items() if digest}
    return all(
        hashes_by_file.get(_get_file_name(address), digest) == digest
        and (
            address in old_hashes or _is_archive_of(address, package)
            if package.source_kind == "registry"
            else address in ("", package.source)
        )
        for address, digest in hashes.items()
    )


def _is_archive_of(address: str, package: LockedPackage) -> bool:
    file = _get_file_name(address)
    match = re.fullmatch(r"([^-]+)-([^-]+)-.+\.whl", file) or re.fullmatch(r"(.+)-([^-]+?)\.(?:tar\.\w+|tgz|zip)", file)
    return (
        match is not None
        and normalize_name(match[1]) == package.name
        and parse_version(match[2]) == parse_version(package.version)
        and not re.search(r"[?#\\\t\r\n]|\.\./", unquote(address))
    )


def _get_file_name(address: str) -> str:
    return unquote(address.rpartition("/")[2])


def _describe_place(address: str) -> str:
    """Return the host of ``address`` or its repository on GitHub, the folder of an absolute path, or else "."."""
    match = re.match(r"https://github\.com/[^/]+/[^/]+|\w+://[^/]+|(?:\w+:|/).*(?=/)", describe_source(address))
    return match[0] if match else "."
