"""Files with people's texts or a secret: only their owner can read them, whatever the umask and the folder allow.

Linux and macOS have modes for that, and Windows has access lists. Each function may raise OSError.
"""

import os
import stat
import sys
from contextlib import suppress
from pathlib import Path

from bot.system.terminal import join, quote

if sys.platform == "win32":
    from bot.system import windows

_OWNER_ONLY = 0o600


def create_private(path: Path) -> int:
    """A new file, open for writing, that nobody else could read at any time. Raises FileExistsError too."""
    if sys.platform == "win32":
        descriptor = windows.create_private(path)
    else:
        descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, _OWNER_ONLY)
        os.fchmod(descriptor, _OWNER_ONLY)  # the umask may have removed the owner's access too
    return descriptor


def make_private(path: Path) -> None:
    """Call this before ``path`` is written: it creates the file, or removes other users' access.

    Devices and pipes stay as they are. An existing file is not opened here: closing it would release the locks that
    SQLite holds on it in this process.
    """
    if not path.exists():
        with suppress(FileExistsError):  # another process was faster
            os.close(create_private(Path(os.path.realpath(path)) if path.is_symlink() else path))
            return
    mode = path.stat().st_mode
    if stat.S_ISREG(mode) and is_exposed(path):
        if sys.platform == "win32":
            windows.restrict(path)
        else:
            path.chmod(mode & 0o700)


def write_private(path: Path, text: str) -> None:
    make_private(path)
    path.write_text(text, "utf-8", newline="")


def make_journal_private(database: Path) -> None:
    """Call it once SQLite has opened ``database``. Windows gives the files beside it the access list of the folder."""
    if sys.platform == "win32":
        for suffix in ("-wal", "-shm"):
            with suppress(OSError):  # `ecos doctor` reports it
                if (path := database.with_name(database.name + suffix)).exists():
                    make_private(path)


def make_private_folder(folder: Path) -> None:
    """A folder that exists stays as it is. On Windows, what is made in a new one inherits its access list."""
    existed = folder.is_dir()
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    if sys.platform == "win32" and not existed:
        with suppress(OSError):  # a disk without access lists: `ecos doctor` reports the files
            windows.restrict(folder)


if sys.platform == "win32":

    def is_own(path: Path) -> bool:
        return windows.is_own(path)

    def is_exposed(path: Path) -> bool:
        return windows.others_may(windows.READ | windows.WRITE, path)

    def was_made_private(path: Path) -> bool:
        return not (windows.inherits(path) and windows.inherits(path.parent))

    def others_may_write(path: Path) -> bool:
        return windows.others_may(windows.WRITE, path)

    def how_to_hide(*paths: Path) -> str:
        only_mine = '/inheritance:r /grant:r "${env:USERNAME}:F"'
        names = (quote(str(path)) for path in paths)
        return "; ".join(f"icacls {name} /reset; icacls {name} {only_mine}" for name in names)

    def how_to_hide_key(key: Path, ledger: Path | None) -> str | None:
        return how_to_hide(key) if is_exposed(key) else None

    def how_to_be_owner(path: Path) -> str:
        return f"whom `(Get-Acl {quote(str(path))}).Owner` names"

    def how_to_give(folder: Path) -> str:
        return join(("icacls", str(folder), "/setowner", "USER", "/t"))

else:

    def is_own(path: Path) -> bool:
        """Whether it belongs to this user, or to root."""
        return path.stat().st_uid in (os.geteuid(), 0)

    def is_exposed(path: Path) -> bool:
        """Whether other users may read or write it."""
        return bool(path.stat().st_mode & 0o077)

    def was_made_private(path: Path) -> bool:
        """Whether somebody hid it, or on Windows its folder. There, all that is unpacked in a profile is hidden too."""
        return not is_exposed(path)

    def others_may_write(path: Path) -> bool:
        return bool(path.stat().st_mode & 0o022)

    def how_to_hide(*paths: Path) -> str:
        """The command that takes away the access of other users."""
        return join(("chmod", "600", *map(str, paths)))

    def how_to_hide_key(key: Path, ledger: Path | None) -> str | None:
        """``None`` if it is hidden. A key that is not of the ledger's owner may be readable for a group."""
        status = key.stat()
        user = ledger.stat().st_uid if ledger else os.geteuid()
        if status.st_uid == user:
            return how_to_hide(key) if is_exposed(key) else None
        give = f"sudo chown {user} {quote(str(key))} && sudo {how_to_hide(key)}"
        return give if status.st_mode & 0o007 else None

    def how_to_be_owner(path: Path) -> str:
        """Words that follow "run ecos as that user"."""
        return f"for example with `sudo -u '#{path.stat().st_uid}'`"

    def how_to_give(folder: Path) -> str:
        """The command that gives it to another user."""
        return join(("sudo", "chown", "-R", "USER", str(folder)))
