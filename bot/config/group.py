"""Parses the configuration file of one member of a group, and the names and addresses that people type.

All functions here raise Misconfigured for invalid input.
"""

import re
from pathlib import Path

from bot.basics.errors import Misconfigured
from bot.basics.record import Record
from bot.basics.vocabulary import Index, ReplicaId
from bot.config.document import Entry, read_document
from bot.config.values import quote_for_error, validate_http_url


class EtcdAddress(Record):
    """The settings with which a group connects to its etcd cluster."""

    endpoints: tuple[str, ...]
    """The client URLs of one cluster."""
    group: str
    ca: Path | None = None
    """The authority that signed the cluster's certificates. Without it, the system's authorities are trusted."""
    certificate: Path | None = None
    """The client certificate that, together with ``key``, identifies ecos to the cluster."""
    key: Path | None = None

    @property
    def key_prefix(self) -> str:
        """The prefix of all keys that this group stores in etcd."""
        return f"/ecos/{self.group}/"


AUTHORITY_NAME = "authority"
"""The name of the certificate authority's files, from which the files of members are made."""
_MEMBER_NAME = re.compile(r"[a-z0-9][a-z0-9_.-]{0,39}")
_HOST_AND_PORT = re.compile(r"(?:\[([0-9a-fA-F:.]+)\]|((?:[\w-]{1,63}\.)*[\w-]{1,63})):(\d{1,5})", re.ASCII)
_ORIGINAL_FILE_ADVICE = "use a member's file as `ecos group init` or `ecos group add` wrote it"


class GroupFile(Record):
    """The contents of the configuration file of one member of a group that does not use PBFT."""

    group: str
    founder: ReplicaId
    """The replica that was the only voter at the entry ``founded``."""
    founded: Index
    """The index of the log at which the group was founded. Earlier entries were not written by this group."""
    certificate: Path
    listen: tuple[str, int]
    etcd: EtcdAddress | None = None


def parse_member_name(text: str) -> str:
    """Validate the name of a group's member, and return it in lower case. Raises Misconfigured."""
    name = text.strip().lower()
    if not _MEMBER_NAME.fullmatch(name) or name == AUTHORITY_NAME:
        raise Misconfigured(
            f"{quote_for_error(text)} is no name for a member: use up to 40 letters, digits, '.', '-' and '_', "
            f"and not {AUTHORITY_NAME}"
        )
    return name


def parse_host_and_port(text: str) -> tuple[str, int]:
    address_match = _HOST_AND_PORT.fullmatch(text)
    if address_match is None or not 0 < int(address_match[3]) < 2**16:
        raise Misconfigured(f"{quote_for_error(text)} is no address: write HOST:PORT, such as 10.0.0.1:7000")
    return address_match[1] or address_match[2], int(address_match[3])


def parse_etcd_endpoint(name: str, text: str) -> str:
    return validate_http_url(name, text.strip(), "https://10.0.0.1:2379").rstrip("/")


def read_group_file(path: Path) -> GroupFile:
    """Read a member's configuration file. Relative paths in it start from the file's folder."""
    required_keys = ("group", "founder", "founded", "certificate", "listen")
    entries = parse_mapping_with_keys(read_document(path), required_keys, ("etcd",))
    group = require_pattern(entries["group"], r"group-[0-9a-f]+")
    return GroupFile(
        group=group,
        founder=ReplicaId(require_pattern(entries["founder"], r"replica-[0-9]{1,18}")),
        founded=Index(int(require_pattern(entries["founded"], r"[0-9]{1,18}"))),
        certificate=path.parent / entries["certificate"].parse_name(),
        listen=parse_address_entry(entries["listen"]),
        etcd=_parse_etcd_address(entries["etcd"], group, path) if "etcd" in entries else None,
    )


def parse_address_entry(entry: Entry) -> tuple[str, int]:
    """Parse a YAML value as ``HOST:PORT``. Raises ConfigMistake, which names the value's line."""
    try:
        return parse_host_and_port(str(entry.value or "").strip())
    except Misconfigured as error:
        raise entry.build_mistake(str(error)) from None


def _parse_etcd_address(entry: Entry, group: str, path: Path) -> EtcdAddress:
    entries = parse_mapping_with_keys(entry, ("endpoints",), ("ca", "certificate", "key"))
    endpoint_entries = entries.pop("endpoints").iter_list("[https://10.0.0.1:2379]")
    endpoints = tuple(
        parse_etcd_endpoint(f"{path}: endpoints", endpoint_entry.parse_name()) for endpoint_entry in endpoint_entries
    )
    if not endpoints:
        raise entry.build_mistake("endpoints is empty: name the addresses of etcd")
    files = {key: path.parent / file_entry.parse_name() for key, file_entry in entries.items()}
    return EtcdAddress(endpoints, group, **files)


def parse_mapping_with_keys(entry: Entry, required: tuple[str, ...], optional: tuple[str, ...]) -> dict[str, Entry]:
    """Return the entries of a mapping that must have all ``required`` keys and may have only ``optional``
    ones besides.
    """
    entries = dict(entry.iter_mapping("")) if isinstance(entry.value, dict) else {}
    for key in required:
        if key not in entries:
            raise entry.build_mistake(f"{key} is missing: {_ORIGINAL_FILE_ADVICE}")
    for key, value_entry in entries.items():
        if key not in required + optional:
            raise value_entry.build_key_mistake(f"unknown; the keys are {', '.join(required + optional)}")
    return entries


def require_pattern(entry: Entry, pattern: str) -> str:
    """Return the value of ``entry`` as a string if it matches ``pattern``, and raise ConfigMistake otherwise."""
    if not re.fullmatch(pattern, str(entry.value)):
        raise entry.build_mistake(f"was changed: {_ORIGINAL_FILE_ADVICE}")
    return str(entry.value)
