"""Reads and writes the name of a copy's source, ``REPOSITORY:PATH``. The terminal imports it, so it needs no state."""

import re

from bot.basics.record import Record
from bot.text.bot_address import is_hidden_character

MAX_PATH_CHARS = 500
_SOURCE = re.compile(r"(?!\w:[\\/])(?P<repository>[\w.-]+(?:/[\w.-]+)?):(?P<path>.+?)(?:@(?P<commit>[0-9a-f]{40}))?")
"""One letter before a colon and a slash is a drive of Windows, and no repository."""


class WrittenSource(Record):
    """The source of a copy, as a person or a draft names it."""

    repository: str
    path: str
    commit: str = ""

    def __str__(self) -> str:
        return f"{self.repository}:{self.path}" + (f"@{self.commit}" if self.commit else "")


def parse_source(words: str) -> WrittenSource | None:
    """Return the source that ``words`` name, or None if they name no file or folder inside a repository."""
    match = _SOURCE.fullmatch(words.strip().strip("`'\"“”«»"))
    if match is None or len(match["path"]) > MAX_PATH_CHARS or any(map(is_hidden_character, match["path"])):
        return None
    names = [name for name in re.split(r"[\\/]", match["path"].strip()) if name not in ("", ".")]
    if not names or any(name.casefold() in ("..", ".git") for name in names):
        return None
    return WrittenSource(match["repository"], "/".join(names), match["commit"] or "")
