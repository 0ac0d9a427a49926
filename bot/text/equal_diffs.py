"""Tells which diffs and remarks are equal, so that a person reads each only once. Pure."""

import re
from collections import Counter
from collections.abc import Callable, Hashable, Iterable
from hashlib import sha256

MIN_REPEATS = 4
"""A remark that fewer items share is easier to read beside each of them."""

_LINE_NUMBERS = re.compile(r"^@@ -\d+(?:,\d+)? \+\d+(?:,\d+)? @@", re.MULTILINE)
# A binary or empty file has no line with `---`. It keeps its ids, since nothing else stands for its content.
_IDS_OF_TEXT_FILE = re.compile(r"^index [0-9a-f]+\.\.[0-9a-f]+(?=(?: \d+)?\n--- )", re.MULTILINE)
_START_OF_FILE = re.compile(r"^(?=diff --git )", re.MULTILINE)
_OLD_LINE = re.compile(r"^[ -].*\r$", re.MULTILINE)
_LINE_WITHOUT_CR = re.compile(r"^[ +-].*(?<!\r)\n(?!\\)", re.MULTILINE)


def digest_diff(diff: str) -> str:
    """Return the digest of the uncut output of ``git diff --full-index``.

    It covers paths, modes, binary content, and the changed lines with those around them, but no line numbers.
    Line ends count unless the change keeps those of its file.
    """
    comparable = _LINE_NUMBERS.sub("@@", _IDS_OF_TEXT_FILE.sub("index", diff))
    comparable = "".join(map(_drop_kept_line_ends, _START_OF_FILE.split(comparable)))
    return sha256(comparable.encode(errors="surrogatepass")).hexdigest()


def _drop_kept_line_ends(file_diff: str) -> str:
    """Return the diff of one file with LF, if it has earlier lines, and all its lines end with CRLF."""
    hunks = file_diff.partition("\n@@")[2].partition("\n")[2]
    keeps_crlf = _OLD_LINE.search(hunks) and not _LINE_WITHOUT_CR.search(hunks)
    return file_diff.replace("\r\n", "\n") if keeps_crlf else file_diff


def group_equal[RowT](rows: Iterable[RowT], get_key: Callable[[RowT], Hashable]) -> list[list[RowT]]:
    """Group the rows with equal keys, in the order of their first rows. A row with an empty key stays alone."""
    groups: dict[Hashable, list[RowT]] = {}
    for row in rows:
        groups.setdefault(get_key(row) or object(), []).append(row)
    return [*groups.values()]


def group_repeated[RowT](rows: Iterable[RowT], get_key: Callable[[RowT], Hashable]) -> list[list[RowT]]:
    """Group the rows whose key occurs at least ``MIN_REPEATS`` times. The others stay alone, and come first."""
    keyed = [(get_key(row), row) for row in rows]
    counts = Counter(key for key, _ in keyed)
    groups = group_equal(keyed, lambda pair: pair[0] if counts[pair[0]] >= MIN_REPEATS else None)
    return [[row for _, row in group] for group in sorted(groups, key=len)]
