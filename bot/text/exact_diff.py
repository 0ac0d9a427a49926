"""Writes a diff so that no terminal, browser or comment can show it as anything but what it is. Pure."""

import re
from hashlib import sha256

MAX_EXACT_DIFF_CHARS = 90_000
"""A diff of this length fits into one request of a runner, even if JSON escapes each character."""

# Letters of other alphabets can look like ASCII, blanks can push code out of sight, and `<!--` begins ecos's marks.
_MISLEADING = r"[^\n -~]|(?<= {32}) |<(?=!--)"


def spell_out_diff(diff: str) -> str:
    """Replace each misleading character by its code, such as ``<U+202E>``. No two diffs give the same result."""
    return re.sub(rf"{_MISLEADING}|<(?=U\+)", lambda match: f"<U+{ord(match[0]):04X}>", diff)


def is_spelled_out(diff: str) -> bool:
    return re.search(_MISLEADING, diff) is None


def digest_exact_diff(diff: str) -> str:
    """Return what an approval of ``diff`` names. It follows from the text, so it covers only what was shown."""
    return sha256(diff.encode()).hexdigest()
