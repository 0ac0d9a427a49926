"""Stores what each address has been told, so that a restart repeats no message. The file has no address."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path

from bot.config.folder import get_notifications_path
from bot.record.plain import from_plain, to_plain
from bot.system.files import replace_file
from bot.system.private_files import write_private_file
from bot.vocabulary import Duration, Instant, RepoId


@dataclass(slots=True)
class ToldCause:
    """A cause that needs no further message."""

    repo: RepoId | None
    memory: Duration
    """How long the cause must have been gone before it is news again."""
    gone_since: Instant | None = None


@dataclass(slots=True)
class AddressRecord:
    since: Instant
    """When messages to this address were turned on."""
    told: dict[str, ToldCause] = field(default_factory=dict)
    known_repos: set[RepoId | None] = field(default_factory=set)
    """The repositories that were looked at since then. None stands for what concerns no repository."""
    failure: str | None = None
    """Why the last message did not go out."""


def hash_address(address: str) -> str:
    return sha256(address.encode(errors="replace")).hexdigest()[:8]


def load_records(folder: Path) -> dict[str, AddressRecord]:
    """Return the records by the hash of their address. A missing or damaged file has none."""
    try:
        content = json.loads(get_notifications_path(folder).read_bytes())
        return from_plain(dict[str, AddressRecord], content)
    except (OSError, ValueError):
        return {}


def save_records(folder: Path, records: Mapping[str, AddressRecord]) -> None:
    """Write ``records`` into the data folder, if they have changed. Raises OSError."""
    if records != load_records(folder):
        path = get_notifications_path(folder)
        temporary_file = path.with_suffix(".new")
        write_private_file(temporary_file, json.dumps(to_plain(records)))
        replace_file(temporary_file, path)
