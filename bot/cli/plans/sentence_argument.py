"""Tells a sentence from the name of a file with spaces, so that a mistyped name never becomes a plan."""

import os
import re
from difflib import get_close_matches
from pathlib import Path

from bot.basics.errors import UserMistake
from bot.config.plain_text import strip_quotes

MIN_NAME_SIMILARITY = 0.85
MAX_FILE_NAME_CHARS = 255
SENTENCE_HINT = "If this is a sentence, end it with a full stop"
_PATH_START = re.compile(r"[A-Za-z]:[\\/]|[.~]{0,2}[\\/]|%\w+%|\$\w+[\\/:]|[\w./-]+:[^\s:]")
"""Matches the start of a path, of an address, or of ``REPO:PATH``."""
_DOCUMENT_SUFFIX = re.compile(r"[.,](?:md\w?|m|dm|markdown|txt|rst|adoc|docx?|odt|pdf)\Z", re.IGNORECASE)
_CITED_FILE = re.compile(
    r" (?:README|CHANGELOG|CONTRIBUTING|LICENSE|SECURITY|ARCHITECTURE|AGENTS|requirements|robots)\.\w+\Z"
    r"| (?:in|into|to|from|dans|à|vers) (?:\S+[\\/]\S+|(?-i:[A-Z_]{4,})\.\w+)\Z"
    r"|(?: \S+){3} (?:in|into|dans) \S+\Z",
    re.IGNORECASE,
)
"""Matches the end of a sentence whose last word is the whole name of a file."""
_REMARK_ON_PATH = re.compile(r"/[\w-]+(?: [^\s\\/]+){2,}|[\w-]*(?:/[\w{}:-]*)+(?: [^\s\\/]+){3,}")
"""Matches a route or a folder with several words after it, as in "/health returns 500"."""
_WINDOWS_FOLDER = re.compile(r"\w\\\w+(?![^\s.]*\.\w)")


def is_sentence_argument(argument: str) -> bool:
    """Tell whether ``argument``, which names no item, is a typed text rather than a file.

    Raises UserMistake if it is nearly the name of a file.
    """
    text = strip_quotes(argument)
    words = text.split()
    if len(words) == 1 or os.path.exists(os.path.expanduser(text)):  # noqa: PTH110, PTH111 these never raise
        return False
    if not words or "\n" in text or text.endswith((".", "!", "?")):
        return True
    begins_like_path = _PATH_START.match(text) or _is_in_folder(text)
    if begins_like_path and not _REMARK_ON_PATH.fullmatch(text):
        return False
    if similar_name := find_similar_file(text):
        raise UserMistake(
            f'Nothing was written: there is no file "{text}". Did you mean "{similar_name}"? {SENTENCE_HINT}'
        )
    if _DOCUMENT_SUFFIX.search(text):
        return bool(_CITED_FILE.search(text)) and not re.search(r"[\\/]", words[0])
    return not _WINDOWS_FOLDER.search(text)


def _is_in_folder(text: str) -> bool:
    """Tell whether ``text`` begins with a folder that exists, and not with a file as in "src/app.py crashes"."""
    folder, slash, _ = text.replace("\\", "/").partition("/")
    return bool(slash) and os.path.isdir(folder) and not os.path.exists(text.split(maxsplit=1)[0])  # noqa: PTH110, PTH112


def find_similar_file(text: str, min_similarity: float = MIN_NAME_SIMILARITY) -> str | None:
    """Return the path of the file whose name is most like that in the path ``text``, if one is close."""
    if len(text) > MAX_FILE_NAME_CHARS:
        return None
    path = Path(text)
    try:
        files = [file for file in path.parent.iterdir() if file.name not in path.name.split()]
    except OSError, ValueError:
        return None
    names = {form.casefold(): file.as_posix() for file in files for form in (file.name, file.stem)}
    matches = get_close_matches(path.name.casefold(), names, 1, min_similarity)
    return names[matches[0]] if matches else None
