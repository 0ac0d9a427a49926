"""Keeps what an agent says about its work until that work is published, also across a restart."""

import codecs
from contextlib import suppress
from pathlib import Path

from bot.config.plain_text import decode_leniently
from bot.system.files import is_link, remove_file
from bot.system.private_files import make_private_folder

_MOST_BYTES = 200_000


class Summary:
    """The summary of the newest agent of an issue. ``folder`` is that of its ``launch.Job``."""

    def __init__(self, folder: Path) -> None:
        self.file = folder / "files" / "summary.md"
        """Where the agent is asked to write it."""
        self._message = folder / "final-message"
        self._turn = folder / "summary-turn"

    def begin_turn(self, turn: int) -> None:
        """Forget the last summary, and note which turn the next one describes."""
        make_private_folder(self._turn.parent)
        remove_file(self._message)
        self._turn.write_text(str(turn), "ascii")
        with suppress(OSError):  # the agent made a folder there, or a container owns it
            remove_file(self.file)

    def save_message(self, message: str) -> None:
        """Keep the agent's final message. It counts if the agent wrote no file."""
        self._message.write_bytes(message.encode(errors="replace"))

    def read_text(self, turn: int) -> str:
        """Return the summary. A turn that needed no agent has none."""
        if _read_file(self._turn) != str(turn):
            return ""
        return _read_file(self.file) or _read_file(self._message)


def _read_file(path: Path) -> str:
    with suppress(OSError):
        # A link could lead to a file that the agent's wrapper hides from it.
        if path.is_file() and not is_link(path):
            with path.open("rb") as file:
                return _decode_text(file.read(_MOST_BYTES)).strip()
    return ""


def _decode_text(data: bytes) -> str:
    """Decode UTF-8, or what Windows PowerShell writes: UTF-16 and the Western code page."""
    if data.startswith(codecs.BOM_UTF16_LE):
        return data.decode("utf-16", "replace")
    if b"\0" in data:
        return decode_leniently(data)
    try:
        decoder = codecs.getincrementaldecoder("utf-8-sig")()
        return decoder.decode(data, final=len(data) < _MOST_BYTES)
    except UnicodeDecodeError:
        return data.decode("cp1252", "replace")
