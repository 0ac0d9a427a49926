"""The runner's private folder, which all runners of a user share. Methods raise OSError.

``runners/`` has a name and a lock for each process, ``issues/`` what is kept between attempts, ``logs/`` the
output, and ``work/`` the clones and workspaces.
"""

import re
import secrets
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Literal

import msgspec

from bot.system.files import remove_file, remove_tree, replace_file
from bot.system.locks import FileLock
from bot.system.private_files import make_private_folder, write_private

Stage = Literal["prepare", "agent", "judge", "push"]

LOG_DAYS = 30
"""A log is removed when nothing was added for so long."""
_LOG = re.compile(r"(.+)\+(.+)\+([0-9]+)\.log")


@dataclass(slots=True)
class Saved:
    """The newest attempt on an issue. ``token``: its claim's. ``stage``: what it began last.

    ``failure`` and ``output`` are for the next prompt. ``unpushed_turn``: the turn whose agent was done when
    this machine failed to test or push; it needs no agent again.
    """

    token: int = 0
    stage: Stage = "prepare"
    seconds: float = 0
    dollars: float | None = 0
    failure: str = ""
    output: str = ""
    unpushed_turn: int | None = None
    before: str = ""
    """The workspace's commit when the last agent started; empty once that agent's work was looked at."""
    error: str = ""
    """Why the last agent did not finish. It is set while the agent runs, since the runner may be killed."""
    broke_off: bool = False
    """The last agent that changed anything did not finish."""
    text_digest: str = ""
    """Of the issue as the last agent got it, until its work is published."""
    misses_edit: bool = False
    """The issue was edited after the work was done, and no agent has finished since."""

    def is_outdated(self, text_digest: str) -> bool:
        """Whether the unpublished work was done for another text of the issue than that with this digest."""
        return self.misses_edit or self.text_digest not in ("", text_digest)


class IssueFiles:
    """The agent may write in ``scratch``, and in nothing else of these."""

    def __init__(self, root: Path, item: str) -> None:
        name = re.sub("[/#]", "+", item.lower())
        self.scratch = root / "issues" / name
        self.log = root / "logs" / f"{name}.log"
        self._saved = root / "issues" / f"{name}.json"
        self._new = root / "issues" / f"{name}.new"
        self._lock = root / "issues" / f"{name}.lock"

    def lock(self) -> FileLock | None:
        """``None`` while another slot or runner uses the issue's workspace."""
        with suppress(BlockingIOError):
            return FileLock(self._lock)
        return None

    def read(self) -> Saved:
        """A file that is missing or damaged costs only the work of resuming."""
        with suppress(OSError, msgspec.DecodeError):
            return msgspec.json.decode(self._saved.read_bytes(), type=Saved)
        return Saved()

    def write(self, saved: Saved) -> None:
        self._new.write_bytes(msgspec.json.encode(saved))
        replace_file(self._new, self._saved)

    def remove(self) -> None:
        """The log stays."""
        remove_tree(self.scratch)
        remove_file(self._saved)


@dataclass(frozen=True, slots=True)
class Folder:
    root: Path

    @property
    def work(self) -> Path:
        return self.root / "work"

    def create(self) -> "Folder":
        """Make the folder, and return it under the path by which other programs find it.

        The Python of the Microsoft Store redirects new folders in ``%LOCALAPPDATA%``, and git does not see that.
        """
        make_private_folder(self.root)
        return Folder(self.root.resolve())

    def issue(self, item: str) -> IssueFiles:
        """``item``: ``owner/name#12``."""
        return IssueFiles(self.root, item)

    def base(self, repository: str) -> IssueFiles:
        """Return the files for trying the base branch of ``owner/name``."""
        return IssueFiles(self.root, f"{repository}#base")

    def locate_failures(self, profile: str) -> Path:
        return self.root / "runners" / f"{profile}.failures.json"

    @contextmanager
    def named(self, profile: str) -> Iterator[str]:
        """A name that no other runner has. After a restart it is the same, so the runner gets its attempts back."""
        for folder in (
            self.root,
            *(self.root / name for name in ("runners", "issues", "logs", "work")),
        ):
            make_private_folder(folder)
        for nth in count(1):
            path = self.root / "runners" / f"{profile}-{nth}"
            try:
                lock = FileLock(Path(f"{path}.lock"))
            except BlockingIOError:
                continue
            with closing(lock):
                name = path.read_text("ascii", "replace") if path.exists() else ""
                if not re.fullmatch("[0-9a-f]{8}", name):
                    write_private(path, name := secrets.token_hex(4))
                yield name
            return

    def note_warning(self, profile: str) -> bool:
        """Records that the user is warned of a profile without a wrapper. True the first time."""
        path = self.root / "runners" / f"{profile}.warned"
        first = not path.exists()
        path.touch()
        return first

    def logged(self) -> list[str]:
        """The issues that have a log."""
        names = (_LOG.fullmatch(path.name) for path in sorted(self.root.glob("logs/*.log")))
        return [f"{name[1]}/{name[2]}#{name[3]}" for name in names if name]

    def remove_old_logs(self) -> None:
        for path in self.root.glob("logs/*"):
            with suppress(FileNotFoundError):  # another runner was faster
                if time.time() - path.stat().st_mtime > LOG_DAYS * 86_400:
                    remove_file(path)
