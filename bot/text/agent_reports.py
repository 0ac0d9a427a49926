"""Reads what an agent has marked in its own words: that an issue needs no change, and what it has decided.

The marks are plain words, so that an agent needs no tool for them. Models translate and decorate them.
"""

import re

_NO_CHANGE_MARK = re.compile(
    r"[#*_`\s]*(?:already done|d[ée]j[àa] fait)[*_`\s]*:[\W_]*[^\W_]", re.IGNORECASE
)


def says_no_change_is_needed(text: str) -> bool:
    """Return whether ``text`` begins with "Already done:", followed by a reason."""
    return _NO_CHANGE_MARK.match(text) is not None
