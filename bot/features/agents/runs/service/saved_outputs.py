"""Keeps the end of each run's output in a private file, so that the dashboard still has it after a restart."""

from contextlib import suppress
from pathlib import Path

import structlog

from bot.basics.vocabulary import Instant, IssueId
from bot.record.text import Place
from bot.system.erasure import Eraser
from bot.system.files import remove_file
from bot.system.private_files import make_private_folder, write_private_file

OUTPUT_RETENTION_DAYS = 30


class SavedOutputs:
    """One file for each issue in ``folder``. A fault of the disk stops no run, since the runner has the whole log."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.eraser = Eraser(folder)

    def _get_path(self, item: IssueId) -> Path:
        return self._folder / f"{item.repo}-{item.number}.log"

    def read(self, item: IssueId) -> str:
        if self.eraser.is_pending(self._get_path(item)):
            return ""
        with suppress(OSError):
            return self._get_path(item).read_text("utf-8", "replace")
        return ""

    def write(self, item: IssueId, output: str) -> None:
        if self.eraser.is_pending(self._get_path(item)):
            return
        with suppress(OSError, UnicodeError):
            make_private_folder(self._folder)
            write_private_file(self._get_path(item), output)

    def erase(self, place: Place) -> None:
        """Remove the output of the issue or repository of ``place``, whose texts an agent may have repeated."""
        try:
            for path in self._folder.glob(f"{place.repo}-{place.number or '*'}.log"):
                self.eraser.erase(path)
        except OSError as error:
            structlog.get_logger().warning(f"an agent's output was not erased: {error}")

    def remove_old(self, now: Instant) -> None:
        with suppress(OSError):
            for path in self._folder.glob("*.log"):
                if now / 1000 - path.stat().st_mtime > OUTPUT_RETENTION_DAYS * 86_400:
                    remove_file(path)
