"""Turns GitHub's patches into the lines that a page shows: cut, highlighted, and with nothing invisible."""

from collections.abc import Iterator
from contextlib import suppress
from functools import cache, lru_cache
from hashlib import sha256
from itertools import islice
from pathlib import PurePosixPath
from threading import Lock

from cachetools import LRUCache
from pygments.lexer import Lexer
from pygments.lexers import get_lexer_for_filename
from pygments.util import ClassNotFound
from unidiff.errors import UnidiffParseError
from unidiff.patch import PatchSet

from bot.dashboard.hidden_characters import mark_hidden_characters, reveal_hidden_characters
from bot.dashboard.review.diff_data import DiffLine, FileDiff, LineKind, Omission
from bot.dashboard.review.word_changes import mark_changed_words
from bot.github.files.comparison import ChangedFile

MAX_LINES_PER_FILE = 1_000
MAX_PARTS_PER_LINE = 200
MAX_CACHED_LINE_BYTES = 24_000_000
MAX_LINE_LENGTH = 1_000
MAX_HIGHLIGHTED_LINE_LENGTH = 200
"""Each line is highlighted alone, and only if it is short: a lexer can take very long for a crafted text."""

_LINE_KINDS: dict[str, LineKind] = {"+": "added", "-": "removed", " ": "context"}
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


def _estimate_bytes(lines: tuple[DiffLine, ...]) -> int:
    pieces = sum(120 + 2 * len(piece) for line in lines for _, piece in line.parts)
    return pieces + 250 * (len(lines) + 1)


_cached_lines = LRUCache[bytes, tuple[DiffLine, ...]](MAX_CACHED_LINE_BYTES, _estimate_bytes)
_cache_lock = Lock()


def count_patch_lines(file: ChangedFile) -> int:
    return file.patch.count("\n") + 1 if file.patch else 0


def describe_file(file: ChangedFile, max_lines: int = MAX_LINES_PER_FILE) -> FileDiff:
    """Describe ``file`` with its first lines. These are slow: ask for them off the event loop."""
    lines = _read_patch(file, max_lines) if file.patch and max_lines else ()
    has_more_lines = count_patch_lines(file) > max_lines
    omitted: Omission | None = None
    if has_more_lines or file.patch == "" or any(line.cut for line in lines):
        omitted = "cut"
    elif not lines:
        omitted = "by-github" if file.additions or file.deletions else "binary"
    return FileDiff(
        path=reveal_hidden_characters(file.filename),
        filename=file.filename,
        previous_path=reveal_hidden_characters(file.previous_filename or "") or None,
        status=file.status,
        additions=file.additions,
        deletions=file.deletions,
        lines=lines,
        omitted=omitted,
        has_more_lines=has_more_lines,
    )


def _read_patch(file: ChangedFile, max_lines: int) -> tuple[DiffLine, ...]:
    """Return the first lines of the file's patch, or none if it is malformed."""
    key = sha256(ascii((file.filename, file.patch, max_lines)).encode()).digest()
    with _cache_lock:
        if cached := _cached_lines.get(key):
            return cached
    try:
        parsed = [*islice(_parse_patch_lines(file.filename, file.patch or ""), max_lines)]
    except UnidiffParseError:
        return ()
    lines = mark_changed_words(parsed)
    with _cache_lock, suppress(ValueError):  # larger than the whole cache
        _cached_lines[key] = lines
    return lines


def _parse_patch_lines(path: str, patch: str) -> Iterator[DiffLine]:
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
                    kind = _LINE_KINDS[line.line_type]
                    yield _describe_line(kind, text, lexer, old=line.source_line_no, new=line.target_line_no)
                elif text.strip():
                    yield _describe_line("note", text.strip(), None)


def _describe_line(
    kind: LineKind, text: str, lexer: Lexer | None, *, old: int | None = None, new: int | None = None
) -> DiffLine:
    styled = _highlight_line(text[:MAX_LINE_LENGTH], lexer)
    parts = list(mark_hidden_characters(styled))
    is_cut = len(text) > MAX_LINE_LENGTH or len(parts) > MAX_PARTS_PER_LINE
    return DiffLine(kind=kind, old=old, new=new, parts=tuple(parts[:MAX_PARTS_PER_LINE]), cut=is_cut)


def _highlight_line(text: str, lexer: Lexer | None) -> list[tuple[str, str]]:
    """Split ``text`` into pairs of a style and a piece. It stays one plain piece if it is long or the lexer
    alters it.
    """
    if lexer is None or len(text) > MAX_HIGHLIGHTED_LINE_LENGTH:
        return [("", text)]
    pieces: list[tuple[str, str]] = []
    for _, token, value in lexer.get_tokens_unprocessed(f"{text}\n"):
        style = _choose_style(token)
        piece = value.removesuffix("\n")
        if pieces and pieces[-1][0] == style:
            piece = pieces.pop()[1] + piece
        pieces.append((style, piece))
    is_faithful = "".join(piece for _, piece in pieces) == text
    return pieces if is_faithful else [("", text)]


@cache
def _choose_style(token: tuple[str, ...]) -> str:
    return next((style for prefix, style in _TOKEN_STYLES if str(token).startswith(prefix)), "")


@lru_cache(maxsize=256)
def _find_lexer(file_name: str) -> Lexer | None:
    try:
        lexer: Lexer = get_lexer_for_filename(file_name)
    except ClassNotFound:
        return None
    return lexer
