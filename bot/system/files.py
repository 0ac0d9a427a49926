"""Syncs, replaces and removes files. Each function may raise OSError.

Windows refuses to replace or remove a file while a reader or a virus scanner has it open, so ecos tries again there.
"""

import os
import stat
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

if sys.platform != "win32":
    import resource

_USUAL_OPEN_FILE_LIMIT = 1024
"""With more, a file could get a number that ``select`` cannot watch."""
_RETRY_DELAYS_SECONDS = (0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1.0) if sys.platform == "win32" else ()
_JUNCTION_REPARSE_TAG = 0xA0000003


def replace_file(new: Path, path: Path) -> None:
    """Rename the file ``new`` to ``path``, replacing what is there."""
    _retry_on_permission_error(lambda: new.replace(path))


def remove_file(path: Path) -> None:
    """Remove the file at ``path`` if it exists."""
    _retry_on_permission_error(lambda: path.unlink(missing_ok=True))


def make_link(path: Path, target: Path) -> None:
    """Make ``path`` a symbolic link to ``target``. Raises OSError, as Windows does without its developer mode."""
    path.symlink_to(target, target_is_directory=(path.parent / target).is_dir())


def is_missing(path: Path) -> bool:
    """Return whether the system says that there is nothing at ``path``. Where ecos may not look, nothing is missing.

    ``Path.exists`` gives False in both cases.
    """
    try:
        path.stat()
    except OSError as error:
        return isinstance(error, FileNotFoundError | NotADirectoryError)
    return False


def is_link(path: Path) -> bool:
    """Return whether ``path`` is a symbolic link or a Windows junction."""
    status = path.lstat()
    is_junction = getattr(status, "st_reparse_tag", 0) == _JUNCTION_REPARSE_TAG
    return is_junction or stat.S_ISLNK(status.st_mode)


def allow_long_path(path: Path) -> Path:
    """Return ``path`` in the form in which Windows can name a file called `nul`, or a path of over 260 characters."""
    if sys.platform == "win32" and not str(path.absolute()).startswith("\\\\"):
        return Path("\\\\?\\" + os.path.normpath(path.absolute()))
    return path


def remove_tree(path: Path) -> None:
    """Remove a file or a whole folder if it exists, even if parts of it are read-only. No link is followed."""
    path = allow_long_path(path)
    pending_entries = [path] if os.path.lexists(path) else []
    emptied_folders = []
    while pending_entries:
        entry = pending_entries.pop()
        if is_link(entry):
            remove_file(entry)
        elif entry.is_dir():
            entry.chmod(0o700)
            pending_entries += entry.iterdir()
            emptied_folders.append(entry)
        else:
            if sys.platform == "win32":
                entry.chmod(0o600)
            remove_file(entry)
    for folder in reversed(emptied_folders):
        _retry_on_permission_error(folder.rmdir)


def _retry_on_permission_error(operation: Callable[[], object]) -> None:
    """Call ``operation``. On Windows, retry it after growing delays while it raises PermissionError."""
    for delay in _RETRY_DELAYS_SECONDS:
        with suppress(PermissionError):
            operation()
            return
        time.sleep(delay)
    operation()


def sync_to_disk(path: Path) -> None:
    """Flush a file, or the names in a folder, to the disk so that they survive a power loss.

    A folder is skipped on Windows, since NTFS has a journal for the names.
    """
    if sys.platform == "win32" and path.is_dir():
        return
    descriptor = os.open(path, os.O_RDWR if sys.platform == "win32" else os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def get_open_file_limit() -> int:
    """Return how many files and sockets this process may have open."""
    if sys.platform == "win32":
        limit = 8_192
    else:
        limit, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
    return limit


def raise_open_file_limit() -> None:
    """Let this process and its children open as many files as is usual on Linux. macOS starts them with 256."""
    if sys.platform != "win32":
        soft_limit, hard_limit = resource.getrlimit(resource.RLIMIT_NOFILE)
        if soft_limit < _USUAL_OPEN_FILE_LIMIT:
            with suppress(ValueError, OSError):  # The operator or a sandbox allows fewer.
                resource.setrlimit(resource.RLIMIT_NOFILE, (_USUAL_OPEN_FILE_LIMIT, hard_limit))


def write_script(path: Path, content: bytes) -> None:
    """Write a file that its owner can run.

    An existing file with the same content is not rewritten, since it may be running.
    """
    if not path.exists() or path.read_bytes() != content:
        path.write_bytes(content)
    path.chmod(0o700)


def remove_oldest_files(folder: Path, *, max_count: int, max_bytes: int) -> None:
    """Remove the oldest files of ``folder`` until the rest is within both limits. The newest always stays."""
    files = {path: path.stat() for path in folder.iterdir()}
    total_bytes = 0
    for position, path in enumerate(sorted(files, key=lambda path: files[path].st_mtime, reverse=True)):
        total_bytes += files[path].st_size
        if position >= max_count or (position and total_bytes > max_bytes):
            remove_file(path)
