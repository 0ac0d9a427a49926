"""The hidden line by which the master issue of a file is found again, also without the ledger. Pure.

It has only digests and a flag, so it names no file or repository that its readers may not see.
"""

import re

from bot.frozen import dataclass
from bot.text.markdown.blocks import Blocks, line_at, with_plain_ends

LINE_DIGITS = 5
_MARK = re.compile(
    r"^<!-- ecos:file (?P<key>[0-9a-f]{20}) (?P<version>[0-9a-f]{20}) "
    rf"(?P<lines>(?:[0-9a-f]{{{LINE_DIGITS}}}[xo])+)(?P<archived> archived)? -->[ \t]*$",
    re.MULTILINE,
)


@dataclass(frozen=True, slots=True)
class WrittenLine:
    """A line as it came from the file: a short digest of its words, and whether its box was ticked."""

    digest: str
    is_ticked: bool


@dataclass(frozen=True, slots=True)
class SourceMark:
    """``key``: stands for the file. ``version``: for its text. ``lines``: those that ecos wrote from that version.

    ``is_archived``: the file is in a folder such as ``archive``.
    """

    key: str
    version: str
    lines: tuple[WrittenLine, ...]
    is_archived: bool = False


def write_mark(mark: SourceMark) -> str:
    lines = "".join(line.digest + ("x" if line.is_ticked else "o") for line in mark.lines)
    flag = " archived" if mark.is_archived else ""
    return f"<!-- ecos:file {mark.key} {mark.version} {lines}{flag} -->"


def read_mark(body: str) -> SourceMark | None:
    """Read the mark of an issue that ecos opened."""
    found = _find_mark(with_plain_ends(body))
    if found is None:
        return None
    pairs = re.findall(rf"(.{{{LINE_DIGITS}}})(.)", found["lines"])
    lines = tuple(WrittenLine(digest, box == "x") for digest, box in pairs)
    return SourceMark(found["key"], found["version"], lines, bool(found["archived"]))


def split_at_mark(body: str) -> tuple[str, str]:
    """Return what is above the mark of ``body``, and what is below it."""
    body = with_plain_ends(body)
    found = _find_mark(body)
    assert found is not None, "the issue was found by its mark"
    return body[: found.start()].removesuffix("\n").removesuffix("\n"), body[found.end() :]


def _find_mark(body: str) -> re.Match[str] | None:
    """A mark in code is a quotation: ecos also files what agents wrote."""
    blocks = Blocks(body)
    marks = (
        mark for mark in _MARK.finditer(body) if blocks.is_comment(line_at(body, mark.start()))
    )
    return next(marks, None)
