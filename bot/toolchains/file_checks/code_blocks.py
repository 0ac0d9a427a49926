"""Hides where a text quotes code. What stands there is an example, and no mistake of the text.

A hostile file can make a search hang, so call this module in a process that has limits.
"""

import re

from bot.toolchains.file_checks.text_file import TextFile, get_suffix, is_markdown

_BACKTICKS = r"^[ \t>]*(?:[-*+] |\d+\. )?(?P<ticks>`{3,})[^`\n]*\n.*?^[ \t>]*(?P=ticks)`*[ \t]*$"
_TILDES = r"^[ \t>]*(?P<tildes>~{3,})[^\n]*\n.*?^[ \t>]*(?P=tildes)~*[ \t]*$"
_PREFORMATTED = r"^[ \t]*<pre\b.*?</pre>"
_ASCIIDOC = r"^(?P<delimiter>-{4,}|\.{4,})\n.*?^(?P=delimiter)$"
_ORG = r"^[ \t]*#\+begin_(?:src|example).*?^[ \t]*#\+end_"
_PATTERNS_BY_SUFFIX = {"adoc": _ASCIIDOC, "asciidoc": _ASCIIDOC, "org": _ORG, "html": _PREFORMATTED}

_INDENTED_CODE = re.compile(
    r"(?m)(\A|^(?![ \t]|[-*+] |\d+[.)] ).+\n\n+)((?:(?: {4}|\t)(?![ \t]*(?:[-*+]|\d+[.)]) ).*(?:\n|\Z))+)"
)
"""Indented lines after a paragraph, unless they are a list or go on with one."""
_NO_PROSE = re.compile(
    r"""(`+)[^\n]*?\1 | <code>.*?</code> | <!--.*?--> | %%.*?%% | \$\$.*?\$\$ | \$[^\s$][^$\n]*(?<!\s)\$(?!\d)""",
    re.VERBOSE | re.DOTALL,
)
"""Inline code, comments and formulas."""


def hide_code_blocks(file: TextFile) -> str:
    """Return the text of ``file`` with empty lines in place of its code blocks."""
    own = f"{_TILDES}|{_PREFORMATTED}" if is_markdown(file.path) else _PATTERNS_BY_SUFFIX.get(get_suffix(file.path))
    pattern = f"(?ims){_BACKTICKS}|{own}" if own else f"(?ms){_BACKTICKS}"
    return re.sub(pattern, lambda block: _keep_line_ends(block[0]), file.text)


def hide_all_but_prose(page: TextFile) -> str:
    """Return the lines of a Markdown ``page`` without any code, comment or formula."""
    text = _INDENTED_CODE.sub(lambda block: block[1] + _keep_line_ends(block[2]), hide_code_blocks(page))
    return _NO_PROSE.sub(lambda hidden: _keep_line_ends(hidden[0]), text)


def _keep_line_ends(text: str) -> str:
    return "\n" * text.count("\n")
