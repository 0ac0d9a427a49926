"""Reads the files that users name, up to a size limit, since a wrong name may be that of a huge file or a device."""

import errno
import os
from pathlib import Path

MAX_SMALL_FILE_BYTES = 1_000_000
"""The largest accepted size of a file with settings or keys."""


def read_small_file(path: Path, max_bytes: int = MAX_SMALL_FILE_BYTES) -> bytes:
    """Read the whole file. Raises OSError, also if the file is larger than ``max_bytes``."""
    with path.open("rb") as file:
        if os.fstat(file.fileno()).st_size <= max_bytes:
            data = file.read(max_bytes + 1)  # a pipe tells no size
            if len(data) <= max_bytes:
                return data
    raise OSError(errno.EFBIG, f"it is larger than {max_bytes:,} bytes", str(path))
