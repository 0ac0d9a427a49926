"""Files with people's texts or a secret: only their owner can read them, whatever the umask and the folder allow."""

import os
import stat
from pathlib import Path

OWNER_ONLY = 0o600


def make_private(path: Path) -> None:
    """Call this before ``path`` is written: it creates the file, or removes other users' access. Raises OSError.

    Devices and pipes stay as they are. An existing file is not opened here: closing it would release the locks that
    SQLite holds on it in this process.
    """
    if not path.exists():
        file = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_CLOEXEC, OWNER_ONLY)
        os.fchmod(file, OWNER_ONLY)  # the umask may have removed the owner's access too
        os.close(file)
        return
    mode = path.stat().st_mode
    if stat.S_ISREG(mode) and mode & 0o077:
        path.chmod(mode & 0o700)


def write_private(path: Path, text: str) -> None:
    """Raises OSError."""
    make_private(path)
    path.write_text(text, "utf-8")
