"""Hides where a text quotes code. What stands there is an example, and no mistake of the text.

A hostile file can make a search hang, so call this module in a process that has limits.
"""

import re

from bot.toolchains.file_checks.prose import list_fenced_lines
from bot.toolchains.file_checks.text_file import TextFile, get_suffix, is_markdown

_BACKTICKS = r"^[ \t>]*(?:[-*+] |\d+\. )?(?P<ticks>`{3,})[^`\n]*\n.*?^[ \t>]*(?P=ticks)`*[ \t]*$"
"""Prompts, docstrings and other files that have no parser quote code as Markdown does."""
_PREFORMATTED = r"^[ \t]*<pre\b.*?</pre>"
_ASCIIDOC = r"^(?P<delimiter>-{4,}|\.{4,})\n.*?^(?P=delimiter)$"
_ORG = r"^[ \t]*#\+begin_(?:src|example).*?^[ \t]*#\+end_"
_PATTERNS_BY_SUFFIX = {"adoc": _ASCIIDOC, "asciidoc": _ASCIIDOC, "org": _ORG, "html": _PREFORMATTED}


def hide_code_blocks(file: TextFile) -> str:
    """Return the text of ``file`` with empty lines in place of its code blocks."""
    if is_markdown(file.path):
        return _hide_matches(_PREFORMATTED, _hide_fenced_lines(file.text))
    own = _PATTERNS_BY_SUFFIX.get(get_suffix(file.path))
    return _hide_matches(f"{_BACKTICKS}|{own}" if own else _BACKTICKS, file.text)


def _hide_fenced_lines(markdown: str) -> str:
    hidden = {number for lines in list_fenced_lines(markdown) for number in lines}
    return "\n".join("" if number in hidden else line for number, line in enumerate(markdown.split("\n")))


def _hide_matches(pattern: str, text: str) -> str:
    return re.sub(f"(?ims){pattern}", lambda block: "\n" * block[0].count("\n"), text)
