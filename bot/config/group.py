"""Reads the file of one member of a group, and the names and addresses that people type."""

import re
from pathlib import Path

from bot.config.document import Entry, read_document
from bot.config.values import http_address, quoted
from bot.errors import Misconfigured
from bot.frozen import dataclass
from bot.vocabulary import Index, ReplicaId


@dataclass(frozen=True, slots=True)
class EtcdAddress:
    """``endpoints``: client URLs of one cluster. ``ca`` signed its certificates; without it, the system's
    authorities are trusted. ``certificate`` and ``key`` identify ecos to it.
    """

    endpoints: tuple[str, ...]
    group: str
    ca: Path | None = None
    certificate: Path | None = None
    key: Path | None = None

    @property
    def prefix(self) -> str:
        return f"/ecos/{self.group}/"


AUTHORITY = "authority"
"""The name of the files from which those of members are made."""
_NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{0,39}")
_ADDRESS = re.compile(
    r"(?:\[([0-9a-fA-F:.]+)\]|((?:[\w-]{1,63}\.)*[\w-]{1,63})):(\d{1,5})", re.ASCII
)
_AGAIN = "use a member's file as `ecos group init` or `ecos group add` wrote it"


@dataclass(frozen=True, slots=True)
class GroupFile:
    """``founder`` was the only voter at entry ``founded``; what is before that entry was not written by this group."""

    group: str
    founder: ReplicaId
    founded: Index
    certificate: Path
    listen: tuple[str, int]
    etcd: EtcdAddress | None = None


def member_name(text: str) -> str:
    """In lower case. Raises Misconfigured, as all functions here do."""
    name = text.strip().lower()
    if not _NAME.fullmatch(name) or name == AUTHORITY:
        raise Misconfigured(
            f"{quoted(text)} is no name for a member: use up to 40 letters, digits, '.', '-' and '_', "
            f"and not {AUTHORITY}"
        )
    return name


def host_and_port(text: str) -> tuple[str, int]:
    found = _ADDRESS.fullmatch(text)
    if found is None or not 0 < int(found[3]) < 2**16:
        raise Misconfigured(f"{quoted(text)} is no address: write HOST:PORT, such as 10.0.0.1:7000")
    return found[1] or found[2], int(found[3])


def etcd_endpoint(name: str, text: str) -> str:
    return http_address(name, text.strip(), "https://10.0.0.1:2379").rstrip("/")


def read_group_file(path: Path) -> GroupFile:
    """Paths in the file start from its folder."""
    needed = ("group", "founder", "founded", "certificate", "listen")
    rows = rows_of(read_document(path), needed, ("etcd",))
    group = like(rows["group"], r"group-[0-9a-f]+")
    return GroupFile(
        group=group,
        founder=ReplicaId(like(rows["founder"], r"replica-[0-9]{1,18}")),
        founded=Index(int(like(rows["founded"], r"[0-9]{1,18}"))),
        certificate=path.parent / rows["certificate"].text(),
        listen=address_in(rows["listen"]),
        etcd=_etcd(rows["etcd"], group, path) if "etcd" in rows else None,
    )


def address_in(entry: Entry) -> tuple[str, int]:
    try:
        return host_and_port(str(entry.value or "").strip())
    except Misconfigured as wrong:
        raise entry.mistake(str(wrong)) from None


def _etcd(entry: Entry, group: str, path: Path) -> EtcdAddress:
    rows = rows_of(entry, ("endpoints",), ("ca", "certificate", "key"))
    listed = rows.pop("endpoints").rows("[https://10.0.0.1:2379]")
    endpoints = tuple(etcd_endpoint(f"{path}: endpoints", one.text()) for one in listed)
    if not endpoints:
        raise entry.mistake("endpoints is empty: name the addresses of etcd")
    files = {key: path.parent / one.text() for key, one in rows.items()}
    return EtcdAddress(endpoints, group, **files)


def rows_of(entry: Entry, needed: tuple[str, ...], optional: tuple[str, ...]) -> dict[str, Entry]:
    rows = dict(entry.named("")) if isinstance(entry.value, dict) else {}
    for key in needed:
        if key not in rows:
            raise entry.mistake(f"{key} is missing: {_AGAIN}")
    for key, row in rows.items():
        if key not in needed + optional:
            raise row.misplaced(f"unknown; the keys are {', '.join(needed + optional)}")
    return rows


def like(entry: Entry, pattern: str) -> str:
    if not re.fullmatch(pattern, str(entry.value)):
        raise entry.mistake(f"was changed: {_AGAIN}")
    return str(entry.value)
