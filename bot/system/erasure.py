"""Erases files that may be in use. Windows deletes no file while another program has it open."""

import os
import shutil
from contextlib import suppress
from pathlib import Path

import structlog

from bot.system.files import remove_tree

_LIST_FILE = "to-erase.txt"


class Eraser:
    """Deletes files and folders below ``folder``. What it cannot delete stays pending, also after a restart."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._pending: set[Path] = set()
        with suppress(OSError):
            names = set((folder / _LIST_FILE).read_text("utf-8", "replace").splitlines())
            self._pending = {path for path in folder.rglob("*") if self._name_path(path) in names}
        self.retry_pending()

    def is_pending(self, path: Path) -> bool:
        """Return whether ``path`` is erased but still there. It must be neither read nor written."""
        return path in self._pending

    def erase(self, path: Path) -> None:
        """Delete ``path``, or else empty its files as far as possible and keep it pending."""
        if path in self._pending:
            return
        try:
            remove_tree(path)
        except OSError as error:
            structlog.get_logger().warning(f"an erased file is hidden, and will be deleted later: {error}")
            self._pending.add(path)
            self._save_pending()
            for file in (path, *path.rglob("*")):
                with suppress(OSError):  # Most programs that read a file still let others write it.
                    if not file.is_symlink():
                        os.truncate(file, 0)

    def retry_pending(self) -> None:
        """Try once, and without waiting, to delete all that is pending."""
        for path in [*self._pending]:
            with suppress(OSError):
                if path.is_dir():
                    shutil.rmtree(path)
                else:
                    path.unlink(missing_ok=True)
                self._pending.remove(path)
                self._save_pending()

    def _name_path(self, path: Path) -> str:
        return path.relative_to(self._folder).as_posix()

    def _save_pending(self) -> None:
        file = self._folder / _LIST_FILE
        try:
            if self._pending:
                file.write_text("\n".join(map(self._name_path, self._pending)), "utf-8")
            else:
                file.unlink(missing_ok=True)
        except OSError as error:
            structlog.get_logger().warning(f"the list of files to erase was not saved: {error}")
