"""Reads ``Cargo.lock``, and compares two versions of it."""

import hashlib
import re
from urllib.parse import unquote

from bot.basics.record import Record
from bot.toolchains.git_addresses import is_commit_id, parse_git_address
from bot.toolchains.toolchain import ResolvedPackage
from bot.toolchains.unchecked import as_list, as_table, get_text, omit_keys, parse_toml

LOCK_FILE = "Cargo.lock"


class LockEntry(Record):
    """One version of a crate. cargo ignores an entry that no manifest asks for."""

    name: str
    version: str
    source: str
    """The registry, or ``git+ADDRESS?KIND=REF#COMMIT``. It is empty for a folder."""
    checksum: str = ""

    @property
    def id(self) -> str:
        return f"{self.name} {self.version} ({self.source})"

    @property
    def is_from_registry(self) -> bool:
        return self.source.startswith(("registry+", "sparse+"))

    @property
    def is_from_git(self) -> bool:
        return self.source.startswith("git+")

    @property
    def requested_source(self) -> str:
        """The source without the locked commit."""
        return self.source.partition("#")[0]

    @property
    def commit(self) -> str:
        return self.source.partition("#")[2]

    @property
    def ref(self) -> str:
        return unquote(self.requested_source.partition("?")[2].partition("=")[2]) or "HEAD"

    def is_from_repository(self, repository: str) -> bool:
        address = parse_git_address(self.requested_source.partition("?")[0])
        return address is not None and address.leads_to(repository)


def list_entries(text: str) -> list[LockEntry]:
    return [
        LockEntry(**{key: get_text(as_table(entry), key) for key in ("name", "version", "source", "checksum")})
        for entry in as_list(parse_toml(text).get("package"))
    ]


def list_direct_entries(text: str) -> list[LockEntry]:
    """List the entries on which the project's own crates depend."""
    own = [entry for entry in map(as_table, as_list(parse_toml(text).get("package"))) if "source" not in entry]
    references = {str(reference) for entry in own for reference in as_list(entry.get("dependencies"))}
    # A reference has the version and the source only if the name is not enough.
    return [
        entry
        for entry in list_entries(text)
        if references
        & {entry.name, f"{entry.name} {entry.version}", f"{entry.name} {entry.version} ({entry.requested_source})"}
    ]


def describe_source(source: str) -> str:
    """Return the registry or repository in ``source``, without its ref and credentials."""
    address = re.split("[?#]", source)[0]
    if repository := parse_git_address(address):
        return str(repository)
    return re.sub(r"^(?:git|registry|sparse)\+|(?<=://)[^/]*@", "", address)


def list_locked_packages(text: str) -> set[ResolvedPackage]:
    return {
        ResolvedPackage(
            name=entry.name,
            version=entry.commit if entry.is_from_git else entry.version,
            source=describe_source(entry.source),
            digest=entry.checksum and hashlib.sha256(entry.checksum.encode()).hexdigest()[:16],
        )
        for entry in list_entries(text)
        if entry.source
    }


def changes_only_entries(before: str, after: str) -> bool:
    """Return whether two lock files differ only in their format and entries, and each version keeps its checksum."""
    old_rest, new_rest = (omit_keys(parse_toml(text), ("package", "version")) for text in (before, after))
    checksums = {entry.id: entry.checksum for entry in list_entries(before)}
    entries = list_entries(after)
    return (
        bool(checksums and entries)
        and old_rest == new_rest
        and all(checksums.get(entry.id, entry.checksum) == entry.checksum for entry in entries)
        and all(is_commit_id(entry.commit) for entry in entries if entry.is_from_git)
    )
