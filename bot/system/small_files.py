"""Reads the files that users name, up to a size, since a wrong name may be that of a huge file or of a device."""

import errno
import os
from pathlib import Path

MOST_BYTES = 1_000_000
"""Of a file with settings or keys."""


def read_bytes(path: Path, most_bytes: int = MOST_BYTES) -> bytes:
    """Read the whole file. Raises OSError, also if it has more than ``most_bytes``."""
    with path.open("rb") as file:
        if os.fstat(file.fileno()).st_size <= most_bytes:
            data = file.read(most_bytes + 1)  # a pipe tells no size
            if len(data) <= most_bytes:
                return data
    raise OSError(errno.EFBIG, f"it is larger than {most_bytes:,} bytes", str(path))
