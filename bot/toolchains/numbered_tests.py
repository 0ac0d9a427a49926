"""Identifies tests that are named after their line, as examples in documents are, by what that line says."""

import hashlib
import posixpath
import re
from collections.abc import Iterable
from itertools import takewhile

from bot.toolchains.suites.change import CommitFiles

_FILE = re.compile(r"[\w./-]+\.[A-Za-z]\w*")
_LINE = re.compile(r"(?:\bline[:= _-]?|(?<=[A-Za-z]):)(\d{1,9})(?:-\d+)?")
"""Matches the line in `usage.rst::line:12,column:1`, `lib.rs - add (line 12)` and `cart_spec.rb:12`."""
_MAX_NAME_CHARACTERS = 500
_MAX_EXAMPLE_LINES = 30


def identify_numbered_tests(names: Iterable[str], folder: str, files: CommitFiles) -> dict[str, str]:
    """Return an identity for each of ``names`` that has a file and a line. It stays if the test only moves."""
    identities = {name: _identify_test(name, folder, files) for name in names if _has_line_number(name)}
    return {name: identity for name, identity in identities.items() if identity}


def _has_line_number(name: str) -> bool:
    return len(name) <= _MAX_NAME_CHARACTERS and _LINE.search(name) is not None


def _identify_test(name: str, folder: str, files: CommitFiles) -> str:
    for line in _LINE.finditer(name):
        named_files = reversed(_FILE.findall(name[: line.start()]))
        paths = (posixpath.normpath(posixpath.join(start, path)) for path in named_files for start in (folder, ""))
        path = next((path for path in paths if path in files.paths), None)
        if path and (example := _read_paragraph(files.read_text(path), int(line[1]))):
            name_without_line = name[: line.start()] + name[line.end() :]
            return hashlib.sha256(ascii((name_without_line, example)).encode()).hexdigest()[:32]
    return ""


def _read_paragraph(text: str, line: int) -> list[str]:
    """Return the lines from ``line`` up to the next empty one, or up to the prompt of the next example."""
    first, *rest = text.split("\n")[max(line - 1, 0) :][:_MAX_EXAMPLE_LINES] or [""]
    lines = [row.strip() for row in (first, *rest)]
    # A directive such as `.. code-block::` stands apart from its code.
    if lines[0].startswith("..") and lines[1:2] == [""]:
        del lines[1]
    following = takewhile(lambda row: row and not (row.startswith(">>>") and lines[0].startswith(">>>")), lines[1:])
    return [lines[0], *following] if lines[0] else []
