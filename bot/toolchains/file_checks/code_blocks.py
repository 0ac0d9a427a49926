"""Hides the blocks in which a text quotes code. What stands there is an example, and no mistake of the text."""

import re

from bot.toolchains.file_checks.text_file import TextFile, get_suffix, is_markdown

_BACKTICKS = r"^[ \t>]*(?:[-*+] |\d+\. )?(?P<ticks>`{3,})[^`\n]*\n.*?^[ \t>]*(?P=ticks)`*[ \t]*$"
_TILDES = r"^[ \t>]*(?P<tildes>~{3,})[^\n]*\n.*?^[ \t>]*(?P=tildes)~*[ \t]*$"
_PREFORMATTED = r"<pre\b.*?</pre>"
_ASCIIDOC = r"^(?P<delimiter>-{4,}|\.{4,})\n.*?^(?P=delimiter)$"
_ORG = r"^[ \t]*#\+begin_(?:src|example).*?^[ \t]*#\+end_"
_PATTERNS_BY_SUFFIX = {"adoc": _ASCIIDOC, "asciidoc": _ASCIIDOC, "org": _ORG, "html": _PREFORMATTED}


def hide_code_blocks(file: TextFile) -> str:
    """Return the text of ``file`` with empty lines in place of its code blocks. A hostile file can make this hang."""
    own = f"{_TILDES}|{_PREFORMATTED}" if is_markdown(file.path) else _PATTERNS_BY_SUFFIX.get(get_suffix(file.path))
    pattern = f"(?ims){_BACKTICKS}|{own}" if own else f"(?ms){_BACKTICKS}"
    return re.sub(pattern, lambda block: "\n" * block[0].count("\n"), file.text)
