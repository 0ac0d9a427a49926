"""The output of an issue's programs, in a file of limited size that is safe to print."""

import os
import re
from collections import deque
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from bot.system.files import replace_file
from bot.system.private_files import make_private, make_private_folder
from bot.text.hidden import without_escapes
from bot.text.secrets import Secrets

HALF = 5_000_000
"""Bytes after which the file becomes ``NAME.1``, and the one before that is dropped."""
LONGEST_LINE = 20_000
TAIL = 6_000
"""Characters from the end that are kept for the next prompt."""
_CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")


def printable(text: str) -> str:
    """Without what a terminal would obey."""
    return _CONTROL.sub("", without_escapes(text).replace("\r\n", "\n").replace("\r", "\n"))


def _older(path: Path) -> Path:
    return path.with_name(f"{path.name}.1")


def end_of(path: Path, size: int) -> str:
    """The last ``size`` bytes of a log, from the start of a line if they have one. Empty if it cannot be read."""
    data = b""
    for part in (path, _older(path)):
        with suppress(OSError), part.open("rb") as file:
            file.seek(max(0, file.seek(0, os.SEEK_END) - size - 1))
            data = file.read(size + 1) + data
        if len(data) > size:
            data = data[-size - 1 :]
            data = data.partition(b"\n")[2] or data[1:]
            break
    return printable(data.decode(errors="ignore"))


class Log:
    """Each method may raise OSError."""

    def __init__(self, path: Path, secrets: Secrets | None = None) -> None:
        make_private_folder(path.parent)
        make_private(path)
        self._path = path
        self._secrets = secrets or Secrets()
        self._file = path.open("ab")
        self._tail = deque[str](maxlen=200)

    @property
    def tail(self) -> str:
        return "\n".join(self._tail)[-TAIL:]

    def add(self, text: str) -> str:
        """Append lines, and return the last one that is not empty."""
        text = self._secrets.mask(printable(text))
        lines = [line[:LONGEST_LINE] for line in text.rstrip("\n").split("\n")]
        self._tail += lines
        self._file.write("".join(f"{line}\n" for line in lines).encode())
        self._file.flush()
        if self._file.tell() > HALF:
            self._rotate()
        return next(filter(None, map(str.strip, reversed(lines))), "")

    def _rotate(self) -> None:
        self._file.close()
        try:
            replace_file(self._path, _older(self._path))
        except PermissionError:  # on Windows, somebody is reading it
            self._path.write_bytes(b"")
        make_private(self._path)
        self._file = self._path.open("ab")

    def close(self) -> None:
        self._file.close()


def add_to_log(path: Path, text: str) -> None:
    """Append a line of the runner's own. If that fails, the next program that writes there reports it."""
    with suppress(OSError), closing(Log(path)) as log:
        log.add(text)


class LogReader:
    """Follows a log through its rotations. It keeps no file open, since Windows could not rename that."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._positions: dict[tuple[int, bytes], int] = {}
        """By a file's inode and first line: a new file may get the inode of a dropped one."""

    def new_lines(self) -> list[str]:
        """The whole lines that no earlier call returned. Raises OSError."""
        earlier = self._positions
        self._positions = {}
        data = b""
        with ExitStack() as stack:
            files = []
            for path in (self._path, _older(self._path)):  # so a rotation in between hides no file
                with suppress(FileNotFoundError):
                    files.append(stack.enter_context(path.open("rb")))
            for file in reversed(files):
                status = os.fstat(file.fileno())
                key = status.st_ino, file.readline()
                known = (earlier | self._positions).get(key, 0)
                start = file.seek(known if known <= status.st_size else 0)
                lines, end, _ = file.read().rpartition(b"\n")
                self._positions[key] = start + len(lines + end)
                data += lines + end
        return printable(data.decode(errors="replace")).split("\n")[:-1]
