"""Keeps the output of an issue's programs in a log file that has a limited size and is safe to print."""

import os
import re
from collections import deque
from collections.abc import Collection
from contextlib import ExitStack, closing, suppress
from pathlib import Path

from bot.system.files import replace_file
from bot.system.private_files import ensure_private_file, make_private_folder
from bot.text.hidden_text import strip_terminal_escapes
from bot.text.secrets import PrivateKeyMasker, SecretScanner

ROTATE_AFTER_BYTES = 5_000_000
"""The size above which the log is renamed to ``NAME.1``, which replaces the previous file of that name."""
MAX_LINE_CHARACTERS = 20_000
TAIL_CHARACTERS = 6_000
"""The number of characters at the end of the log that are kept for the agent's next prompt."""
_SOURCES_SUFFIX = ".sources"
_CONTROL_CHARACTERS = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069\ud800-\udfff]")


def strip_control_characters(text: str) -> str:
    """Return ``text`` with Unix line ends, and without the escapes and control characters that a terminal obeys."""
    return _CONTROL_CHARACTERS.sub("", strip_terminal_escapes(text).replace("\r\n", "\n").replace("\r", "\n"))


def list_filled_lines(output: str) -> list[str]:
    """Return the lines of ``output`` that are not blank."""
    return [line for line in output.splitlines() if line.strip()]


def _get_rotated_path(path: Path) -> Path:
    return path.with_name(f"{path.name}.1")


def record_log_sources(path: Path, sources: Collection[int]) -> None:
    """Note beside the log at ``path`` that it may quote the repositories with these ids. Raises OSError."""
    if not sources:
        return
    new_sources = {*sources}.difference(read_log_sources(path))
    sources_path = path.with_suffix(_SOURCES_SUFFIX)
    ensure_private_file(sources_path)
    with sources_path.open("a", encoding="ascii") as file:
        file.writelines(f"\n{source}" for source in new_sources)
    sources_path.touch()  # It must not expire before the log.


def read_log_sources(path: Path) -> tuple[int, ...]:
    """Return the ids of the repositories that the log at ``path`` may quote. Raises OSError."""
    with suppress(FileNotFoundError):
        words = path.with_suffix(_SOURCES_SUFFIX).read_bytes().split()
        return tuple(sorted({int(word) for word in words if word.isdigit()}))
    return ()


class ProgramLog:
    """Appends the output of programs to a rotating log file, with secrets masked. Each method may raise OSError."""

    def __init__(self, path: Path, secrets: SecretScanner | None = None) -> None:
        make_private_folder(path.parent)
        ensure_private_file(path)
        self._path = path
        self._secrets = secrets or SecretScanner()
        self._private_keys = PrivateKeyMasker()
        self._file = path.open("ab")
        self._recent_lines = deque[str](maxlen=200)
        self._printed_lines = deque[str](maxlen=200)

    @property
    def tail(self) -> str:
        """The end of the text that this object has written, at most ``TAIL_CHARACTERS`` long."""
        return "\n".join(self._recent_lines)[-TAIL_CHARACTERS:]

    @property
    def printed_tail(self) -> str:
        """The ``tail`` without the runner's own lines, which have whole command lines."""
        return "\n".join(self._printed_lines)[-TAIL_CHARACTERS:]

    def append_text(self, text: str, *, is_own: bool = False) -> str:
        """Append the lines of ``text`` to the log, and return the last line that is not empty.

        ``is_own`` says that the runner has written ``text``, and no program.
        """
        text = self._secrets.mask(self._private_keys.mask_lines(strip_control_characters(text)))
        lines = [line[:MAX_LINE_CHARACTERS] for line in text.rstrip("\n").split("\n")]
        self._recent_lines += lines
        if not is_own:
            self._printed_lines += lines
        self._file.write("".join(f"{line}\n" for line in lines).encode())
        self._file.flush()
        if self._file.tell() > ROTATE_AFTER_BYTES:
            self._rotate()
        return next(filter(None, map(str.strip, reversed(lines))), "")

    def _rotate(self) -> None:
        self._file.close()
        try:
            replace_file(self._path, _get_rotated_path(self._path))
        except PermissionError:  # on Windows, somebody is reading it
            self._path.write_bytes(b"")
        ensure_private_file(self._path)
        self._file = self._path.open("ab")

    def close(self) -> None:
        self._file.close()


def add_to_log(path: Path, text: str) -> None:
    """Append a message of the runner itself to the log at ``path``.

    A failure is ignored here, since the next program that writes to this log reports it.
    """
    with suppress(OSError), closing(ProgramLog(path)) as log:
        log.append_text(text, is_own=True)


class LogReader:
    """Reads the new lines of a log, also across its rotations.

    It keeps no file open, since Windows could not rename an open file.
    """

    def __init__(self, path: Path) -> None:
        self._path = path
        self.has_missed_lines = False
        """Whether a file was rotated away before its end was read."""
        self._positions: dict[tuple[int, bytes], int] = {}
        """How far each file has been read, by the file's inode and first line.

        The inode alone is not enough, since a new file may get the inode of a deleted one.
        """

    def read_new_lines(self) -> list[str]:
        """Return the complete lines that no earlier call has returned. Raises OSError."""
        earlier_positions = self._positions
        positions: dict[tuple[int, bytes], int] = {}
        data = b""
        with ExitStack() as stack:
            files = []
            for path in (self._path, _get_rotated_path(self._path)):  # so a rotation in between hides no file
                with suppress(FileNotFoundError):
                    files.append(stack.enter_context(path.open("rb")))
            for file in reversed(files):
                status = os.fstat(file.fileno())
                key = status.st_ino, file.readline()
                position = (earlier_positions | positions).get(key, 0)
                start = file.seek(position if position <= status.st_size else 0)
                lines, last_newline, _ = file.read().rpartition(b"\n")
                positions[key] = start + len(lines + last_newline)
                data += lines + last_newline
        if any(earlier_positions.values()) and positions.keys().isdisjoint(earlier_positions):
            self.has_missed_lines = True
        self._positions = positions
        return strip_control_characters(data.decode(errors="replace")).split("\n")[:-1]
