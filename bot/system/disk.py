"""Says how much room a folder's disk has, and whether that is too little."""

import os
import re
import shutil
from dataclasses import dataclass
from pathlib import Path

BYTES_PER_MB = 1_000_000
DISK_FULL_BYTES = 10 * BYTES_PER_MB
"""The free disk space below which the next writes fail."""
DISK_NEARLY_FULL_BYTES = 100 * BYTES_PER_MB
"""The free disk space that is left to the bot: below it, running attempts are stopped."""
DISK_LOW_BYTES = 500 * BYTES_PER_MB
"""The free disk space below which writes may soon fail, and no attempt starts."""
_FULL_DISK_PATTERN = re.compile(
    r"no space left on device|\bENOSPC\b|disk is full|not enough space on the disk|(?:WinError|os error) 112\b",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class DiskSpace:
    """The room that is left on the disk of ``folder``."""

    folder: Path
    free_bytes: int

    @property
    def is_low(self) -> bool:
        return self.free_bytes < DISK_LOW_BYTES

    @property
    def is_nearly_full(self) -> bool:
        return self.free_bytes < DISK_NEARLY_FULL_BYTES

    @property
    def is_full(self) -> bool:
        return self.free_bytes < DISK_FULL_BYTES

    def describe(self) -> str:
        """Return a phrase such as "320 MB free for ~/ecos"."""
        return f"{self.free_bytes // BYTES_PER_MB:,} MB free for {self.folder}"


def measure_disk_space(folder: Path) -> DiskSpace:
    """Measure the room on the disk where ``folder`` is, or will be once it is made. Raises OSError."""
    folder = folder.absolute()
    existing_path = next(filter(os.path.exists, (folder, *folder.parents)), folder)
    return DiskSpace(folder, shutil.disk_usage(existing_path).free)


def find_disk_shortage(folder: Path) -> DiskSpace | None:
    """Return the room for ``folder`` if it is low. A disk that cannot be measured counts as having enough."""
    try:
        space = measure_disk_space(folder)
    except OSError:
        return None
    return space if space.is_low else None


def mentions_full_disk(text: str) -> bool:
    """Return whether ``text`` has the words with which systems and programs report a full disk."""
    return bool(_FULL_DISK_PATTERN.search(text))
