"""Keeps files with people's texts or a secret readable only by their owner, whatever umask and folder allow.

Linux and macOS have file modes for that, and Windows has access lists. Each function may raise OSError.
"""

import os
import stat
import sys
from contextlib import suppress
from pathlib import Path

from bot.system.terminal import shell_join, shell_quote

if sys.platform == "win32":
    from bot.system import windows

_OWNER_ONLY_MODE = 0o600


def create_private_file(path: Path) -> int:
    """Create a file that no other user can read at any time, and return a descriptor that is open for writing.

    Raises FileExistsError if the file exists.
    """
    if sys.platform == "win32":
        descriptor = windows.create_private(path)
    else:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _OWNER_ONLY_MODE)
        os.fchmod(descriptor, _OWNER_ONLY_MODE)  # the umask may have removed the owner's access too
    return descriptor


def ensure_private_file(path: Path) -> None:
    """Create ``path`` as a private file, or remove other users' access to it. Call this before writing to it.

    Devices and pipes stay as they are. An existing file is not opened here: closing it would release the
    locks that SQLite holds on it in this process.
    """
    if not path.exists():
        with suppress(FileExistsError):  # another process was faster
            os.close(create_private_file(Path(os.path.realpath(path)) if path.is_symlink() else path))
            return
    mode = path.stat().st_mode
    if stat.S_ISREG(mode) and is_exposed(path):
        if sys.platform == "win32":
            windows.restrict_access(path)
        else:
            path.chmod(mode & 0o700)


def write_private_file(path: Path, text: str) -> None:
    ensure_private_file(path)
    path.write_text(text, "utf-8", newline="")


def make_journal_private(database: Path) -> None:
    """Make SQLite's ``-wal`` and ``-shm`` files private on Windows. Call this once SQLite has opened ``database``.

    Windows gives these files the access list of the folder.
    """
    if sys.platform == "win32":
        for suffix in ("-wal", "-shm"):
            with suppress(OSError):  # `ecos doctor` reports it
                if (path := database.with_name(database.name + suffix)).exists():
                    ensure_private_file(path)


def make_private_folder(folder: Path) -> None:
    """Create a folder that only its owner can access. A folder that exists stays as it is.

    On Windows, whatever is created in a new folder inherits its access list.
    """
    existed = folder.is_dir()
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    if sys.platform == "win32" and not existed:
        with suppress(OSError):  # a disk without access lists: `ecos doctor` reports the files
            windows.restrict_access(folder)


if sys.platform == "win32":

    def has_trusted_owner(path: Path) -> bool:
        return windows.has_trusted_owner(path)

    def is_exposed(path: Path) -> bool:
        return windows.has_rights_for_others(windows.READ_RIGHTS | windows.WRITE_RIGHTS, path)

    def was_made_private(path: Path) -> bool:
        return not (windows.has_inherited_rights(path) and windows.has_inherited_rights(path.parent))

    def is_writable_by_others(path: Path) -> bool:
        return windows.has_rights_for_others(windows.WRITE_RIGHTS, path)

    def format_restrict_command(*paths: Path) -> str:
        only_mine = '/inheritance:r /grant:r "${env:USERNAME}:F"'
        names = (shell_quote(str(path)) for path in paths)
        return "; ".join(f"icacls {name} /reset; icacls {name} {only_mine}" for name in names)

    def format_restrict_key_command(key: Path, ledger: Path | None) -> str | None:
        return format_restrict_command(key) if is_exposed(key) else None

    def format_run_as_owner_hint(path: Path) -> str:
        return f"whom `(Get-Acl {shell_quote(str(path))}).Owner` names"

    def format_change_owner_command(folder: Path) -> str:
        return shell_join(("icacls", str(folder), "/setowner", "USER", "/t"))

else:

    def has_trusted_owner(path: Path) -> bool:
        """Return whether ``path`` belongs to this user or to root."""
        return path.stat().st_uid in (os.geteuid(), 0)

    def is_exposed(path: Path) -> bool:
        """Return whether other users may read or write ``path``."""
        return bool(path.stat().st_mode & 0o077)

    def was_made_private(path: Path) -> bool:
        """Return whether somebody has deliberately hidden ``path`` from other users, or on Windows its folder.

        On Windows, being hidden is not enough: everything that is unpacked in a user's profile is hidden too.
        """
        return not is_exposed(path)

    def is_writable_by_others(path: Path) -> bool:
        return bool(path.stat().st_mode & 0o022)

    def format_restrict_command(*paths: Path) -> str:
        """Return the shell command that takes away other users' access to ``paths``."""
        return shell_join(("chmod", "600", *map(str, paths)))

    def format_restrict_key_command(key: Path, ledger: Path | None) -> str | None:
        """Return the shell command that hides the file ``key`` from other users, or ``None`` if it is hidden already.

        A key that does not belong to the ledger's owner may stay readable for a group.
        """
        status = key.stat()
        user_id = ledger.stat().st_uid if ledger else os.geteuid()
        if status.st_uid == user_id:
            return format_restrict_command(key) if is_exposed(key) else None
        chown_command = f"sudo chown {user_id} {shell_quote(str(key))} && sudo {format_restrict_command(key)}"
        return chown_command if status.st_mode & 0o007 else None

    def format_run_as_owner_hint(path: Path) -> str:
        """Return the words that follow "run ecos as that user" in a message, where that user is the owner of
        ``path``.
        """
        return f"for example with `sudo -u '#{path.stat().st_uid}'`"

    def format_change_owner_command(folder: Path) -> str:
        """Return the shell command that makes another user the owner of ``folder``."""
        return shell_join(("sudo", "chown", "-R", "USER", str(folder)))
