"""Stores what each address has been told, so that a restart repeats no message. The file has no address."""

import json
from collections.abc import Mapping
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

from bot.config.folder import get_notifications_path
from bot.features.oversight.awareness.news.tracker import NewsRecord
from bot.record.plain import from_plain, to_plain
from bot.system.files import replace_file
from bot.system.private_files import write_private_file


@dataclass(slots=True)
class AddressRecord(NewsRecord):
    failure: str | None = None
    """Why the last message did not go out."""


def hash_address(address: str) -> str:
    return sha256(address.encode(errors="replace")).hexdigest()[:8]


def load_records(folder: Path) -> dict[str, AddressRecord]:
    """Return the records by the hash of their address. A missing or damaged file has none."""
    try:
        content = json.loads(get_notifications_path(folder).read_bytes())
        return from_plain(dict[str, AddressRecord], content)
    except OSError, ValueError:
        return {}


def save_records(folder: Path, records: Mapping[str, AddressRecord]) -> None:
    """Write ``records`` into the data folder, if they have changed. Raises OSError."""
    if records != load_records(folder):
        path = get_notifications_path(folder)
        temporary_file = path.with_suffix(".new")
        write_private_file(temporary_file, json.dumps(to_plain(records)))
        replace_file(temporary_file, path)
