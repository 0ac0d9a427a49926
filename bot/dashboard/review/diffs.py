"""Turns GitHub's patches into the lines that a page shows: cut, highlighted, and with nothing invisible.

It imports unidiff and Pygments only when it needs them, so that the bot starts without them.
"""

import re
from collections.abc import Iterable, Iterator
from functools import cache, lru_cache
from itertools import islice
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from bot.dashboard.page import PageData
from bot.github.files.comparison import ChangedFile
from bot.text.bot_address import is_hidden_character

if TYPE_CHECKING:
    from pygments.lexer import Lexer

MAX_LINES_PER_FILE = 1_000
MAX_LINES_PER_DIFF = 3_000
MAX_LINE_LENGTH = 1_000
MAX_HIGHLIGHTED_LINE_LENGTH = 200
"""Each line is highlighted alone, and only if it is short: a lexer can take very long for a crafted text."""

_UNUSUAL_CHARACTER = re.compile(r"([^\t\n -~])")
_LINE_KINDS = {"+": "added", "-": "removed", " ": "context"}
_TOKEN_STYLES = (
    ("Token.Comment", "comment"),
    ("Token.Keyword", "keyword"),
    ("Token.Operator.Word", "keyword"),
    ("Token.Literal.String", "string"),
    ("Token.Literal.Number", "number"),
    ("Token.Name.Function", "defined"),
    ("Token.Name.Class", "defined"),
    ("Token.Name.Tag", "defined"),
)


def describe_files(files: Iterable[ChangedFile]) -> list[PageData]:
    """Describe each file with its first lines. This is slow: call it off the event loop."""
    described = []
    lines_left = MAX_LINES_PER_DIFF
    for file in files:
        lines, omitted = _read_patch(file, min(lines_left, MAX_LINES_PER_FILE))
        lines_left -= len(lines)
        described.append(
            {
                "path": reveal_hidden_characters(file.filename),
                "previous_path": reveal_hidden_characters(file.previous_filename or "") or None,
                "status": file.status,
                "additions": file.additions,
                "deletions": file.deletions,
                "lines": lines,
                "omitted": omitted,
            }
        )
    return described


def reveal_hidden_characters(text: str) -> str:
    """Replace each character that is invisible or changes the direction of text by its code, such as ``<U+202E>``."""
    return "".join(part for _, part in _mark_hidden_characters("", text.replace("\r\n", "\n")))


def _read_patch(file: ChangedFile, max_lines: int) -> tuple[list[PageData], str | None]:
    """Return the lines to show, and why others are left out: ``binary``, ``by-github`` or ``cut``."""
    from unidiff.errors import UnidiffParseError  # noqa: PLC0415

    if not file.patch:
        if file.additions or file.deletions:
            return [], "by-github"
        return [], "binary"
    try:
        lines = list(islice(_parse_patch_lines(file.filename, file.patch), max_lines + 1))
    except UnidiffParseError:
        return [], "by-github"
    shown = lines[:max_lines]
    is_cut = len(lines) > max_lines or any(line["cut"] for line in shown)
    return shown, "cut" if is_cut else None


def _parse_patch_lines(path: str, patch: str) -> Iterator[PageData]:
    from unidiff.patch import PatchSet  # noqa: PLC0415

    name = PurePosixPath(path)
    lexer = _find_lexer(f"file{name.suffix}" if name.suffix else name.name)
    for patched in PatchSet(f"--- a/file\n+++ b/file\n{patch}\n"):
        for hunk in patched:
            old = f"{hunk.source_start},{hunk.source_length}"
            new = f"{hunk.target_start},{hunk.target_length}"
            yield _describe_line("note", f"@@ -{old} +{new} @@ {hunk.section_header}".strip(), None)
            for line in hunk:
                text = line.value.removesuffix("\n").removesuffix("\r")
                if line.line_type in _LINE_KINDS:
                    numbers = {"old": line.source_line_no, "new": line.target_line_no}
                    yield _describe_line(_LINE_KINDS[line.line_type], text, lexer) | numbers
                elif text:
                    yield _describe_line("note", text.strip(), None)


def _describe_line(kind: str, text: str, lexer: "Lexer | None") -> PageData:
    """Describe one line of a diff. The key ``parts`` has its text as pairs of a style's name and a piece of text."""
    styled = _highlight_line(text[:MAX_LINE_LENGTH], lexer)
    parts = [part for style, piece in styled for part in _mark_hidden_characters(style, piece)]
    return {
        "kind": kind,
        "old": None,
        "new": None,
        "parts": parts,
        "cut": len(text) > MAX_LINE_LENGTH,
    }


def _highlight_line(text: str, lexer: "Lexer | None") -> list[tuple[str, str]]:
    """Split ``text`` into pairs of a style and a piece. It stays one plain piece if it is long or the lexer
    alters it.
    """
    if lexer is None or len(text) > MAX_HIGHLIGHTED_LINE_LENGTH:
        return [("", text)]
    pieces: list[tuple[str, str]] = []
    for _, token, value in lexer.get_tokens_unprocessed(f"{text}\n"):
        style = _choose_style(str(token))
        piece = value.removesuffix("\n")
        if pieces and pieces[-1][0] == style:
            piece = pieces.pop()[1] + piece
        pieces.append((style, piece))
    is_faithful = "".join(piece for _, piece in pieces) == text
    return pieces if is_faithful else [("", text)]


@cache
def _choose_style(token: str) -> str:
    return next((style for prefix, style in _TOKEN_STYLES if token.startswith(prefix)), "")


def _mark_hidden_characters(style: str, text: str) -> Iterator[tuple[str, str]]:
    """Split ``text`` at its hidden characters, which get the style ``hidden``."""
    start = 0
    for match in _UNUSUAL_CHARACTER.finditer(text):
        if is_hidden_character(match[0]) or match[0] == "\r":  # Some languages end a line there.
            yield style, text[start : match.start()]
            yield "hidden", f"<U+{ord(match[0]):04X}>"
            start = match.end()
    if text[start:]:
        yield style, text[start:]


@lru_cache(maxsize=256)
def _find_lexer(file_name: str) -> "Lexer | None":
    from pygments.lexers import get_lexer_for_filename  # noqa: PLC0415
    from pygments.util import ClassNotFound  # noqa: PLC0415

    try:
        lexer: Lexer = get_lexer_for_filename(file_name)
    except ClassNotFound:
        return None
    return lexer
