"""Keeps the archives that were built from siblings, where no workspace reaches them. Losing one only costs a build."""

import hashlib
import os
import time
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path

from bot.system.files import remove_file, remove_oldest_files, replace_file

MAX_KEPT_BUILDS = 50
"""The number of archives that the runner keeps for the work in each repository."""
MAX_KEPT_BYTES = 500_000_000
_FOLDER_NAME = "builds"


@dataclass(frozen=True, slots=True)
class Archive:
    """A wheel, or the tarball of an npm package."""

    name: str
    content: bytes = field(repr=False)


@dataclass(frozen=True, slots=True)
class KeptBuild:
    """The place for the archive that is built under certain conditions."""

    folder: Path
    key: str

    @classmethod
    def locate(cls, clone_folder: Path, conditions: object) -> KeptBuild:
        """Return the place for ``conditions``, whose ``repr`` must have all on which the archive depends."""
        return cls(clone_folder / _FOLDER_NAME, hashlib.sha256(ascii(conditions).encode()).hexdigest()[:32])

    def read(self) -> Archive | None:
        """Return the archive if there is one, and note that it is still in use."""
        for path in self.folder.glob(f"{self.key}-*"):
            with suppress(FileNotFoundError):
                os.utime(path)
                return Archive(path.name.partition("-")[2], path.read_bytes())
        return None

    def write(self, archive: Archive) -> None:
        """Keep ``archive``, and remove those that have been unused for longest. Writers must take turns."""
        self.folder.mkdir(exist_ok=True)
        unfinished = self.folder / "unfinished"
        with unfinished.open("wb") as file:
            file.write(archive.content)
            file.flush()
            os.fsync(file.fileno())
        replace_file(unfinished, self.folder / f"{self.key}-{archive.name}")
        with suppress(OSError):  # Windows cannot remove a file that is being read.
            remove_oldest_files(self.folder, max_count=MAX_KEPT_BUILDS, max_bytes=MAX_KEPT_BYTES)


def remove_unused_builds(work_folder: Path, unused_seconds: float) -> None:
    """Remove the archives of all repositories that nothing has used for this long."""
    for path in work_folder.glob(f"[0-9]*/{_FOLDER_NAME}/*"):
        with suppress(OSError):
            if path.stat().st_mtime < time.time() - unused_seconds:
                remove_file(path)
