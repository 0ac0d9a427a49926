"""Writes and reads the hidden line by which the master issue of a file is found again, even without the ledger.

The functions are pure. The line has only digests and a flag, so it names no file or repository that its
readers may not see.
"""

import re

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import BlockStructure, find_line_number, normalize_newlines

LINE_DIGEST_LENGTH = 5
_SOURCE_MARK = compile_lazily(
    r"^<!-- ecos:file (?P<key>[0-9a-f]{20}) (?P<version>[0-9a-f]{20}) "
    rf"(?P<lines>(?:[0-9a-f]{{{LINE_DIGEST_LENGTH}}}[xo])+)(?P<archived> archived)? -->[ \t]*$",
    re.MULTILINE,
)


class CopiedLineDigest(Record):
    """A line as ecos copied it from the file: a short digest of its words, and whether its checkbox was ticked."""

    digest: str
    is_ticked: bool


class SourceFileMark(Record):
    """The content of the hidden line that ties a master issue to the file that it was created from."""

    key: str
    """The digest that identifies the file."""
    version: str
    """The digest that identifies the file's text."""
    lines: tuple[CopiedLineDigest, ...]
    """The lines that ecos wrote into the issue from that version of the file."""
    is_archived: bool = False
    """Whether the file is in a folder such as ``archive``."""


def render_source_file_mark(mark: SourceFileMark) -> str:
    lines = "".join(line.digest + ("x" if line.is_ticked else "o") for line in mark.lines)
    flag = " archived" if mark.is_archived else ""
    return f"<!-- ecos:file {mark.key} {mark.version} {lines}{flag} -->"


def parse_source_file_mark(body: str) -> SourceFileMark | None:
    """Return the source mark in the body of an issue that ecos opened, or None if the body has none."""
    match = _find_source_file_mark(normalize_newlines(body))
    if match is None:
        return None
    pairs = re.findall(rf"(.{{{LINE_DIGEST_LENGTH}}})(.)", match["lines"])
    lines = tuple(CopiedLineDigest(digest, box == "x") for digest, box in pairs)
    return SourceFileMark(match["key"], match["version"], lines, bool(match["archived"]))


def split_body_at_source_file_mark(body: str) -> tuple[str, str]:
    """Return the text above the source mark of ``body``, and the text below it."""
    body = normalize_newlines(body)
    match = _find_source_file_mark(body)
    assert match is not None, "the issue was found by its mark"
    return body[: match.start()].removesuffix("\n").removesuffix("\n"), body[match.end() :]


def _find_source_file_mark(body: str) -> re.Match[str] | None:
    """Return the first source mark that is an HTML block of its own, or None.

    A mark inside code is only a quotation. That matters because ecos also opens issues with text that agents
    wrote.
    """
    blocks = BlockStructure(body)
    marks = (
        mark
        for mark in _SOURCE_MARK.finditer(body)
        if blocks.is_standalone_html_line(find_line_number(body, mark.start()))
    )
    return next(marks, None)
