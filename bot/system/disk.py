"""Says how much room a folder's disk has, and whether that is too little."""

import os
import shutil
from dataclasses import dataclass
from pathlib import Path

BYTES_PER_MB = 1_000_000
DISK_FULL_BYTES = 10 * BYTES_PER_MB
"""The free disk space below which the next writes fail."""
DISK_LOW_BYTES = 500 * BYTES_PER_MB
"""The free disk space below which writes may soon fail, and no attempt starts."""


@dataclass(frozen=True, slots=True)
class DiskSpace:
    """The room that is left on the disk of ``folder``."""

    folder: Path
    free_bytes: int

    @property
    def is_low(self) -> bool:
        return self.free_bytes < DISK_LOW_BYTES

    @property
    def is_full(self) -> bool:
        return self.free_bytes < DISK_FULL_BYTES

    def describe(self) -> str:
        """Return a phrase such as "320 MB free for /home/noor/ecos"."""
        return f"{self.free_bytes // BYTES_PER_MB:,} MB free for {self.folder}"


def measure_disk_space(folder: Path) -> DiskSpace:
    """Measure the room on the disk where ``folder`` is, or will be once it is made. Raises OSError."""
    folder = folder.absolute()
    existing_path = next(filter(os.path.exists, (folder, *folder.parents)), folder)
    return DiskSpace(folder, shutil.disk_usage(existing_path).free)
