"""Tells whether a PowerShell script does the same in whichever code page it is read. In doubt, it does not."""

import re

_SIMPLE_EXPRESSION = r"""\$\( (?: [^()"'`\#] | \( [^()"'`\#]* \) )* \)"""
_PIECE = re.compile(
    rf"""(?<!\S) (?P<comment> <\#.*?\#> | \#[^\n]* (?:\n[ \t]*\#[^\n]*)* )
    | @(?P<quote>["']) [ \t]* (?=\n) (?:(?!\$\().|{_SIMPLE_EXPRESSION})*? \n(?P=quote)@
    | '[^']*' | " (?: `. | {_SIMPLE_EXPRESSION} | \$(?!\() | [^"`$] )* "
    | \$\{{[\w:]+\}} | `[^ \t] | (?!--%|\$\{{|@["']) [^\#"'`]""",
    re.VERBOSE | re.DOTALL,
)
"""Matches a comment, a string or one character of code, but none of the forms whose end only PowerShell can tell."""
_MEANINGFUL_COMMENT = re.compile(r"(?im)^[ \t<#]*(?:\.[a-z]{4,}\b|(?<=#)requires\b)")
"""Get-Help shows a comment that has a keyword such as ``.SYNOPSIS``, and ``#Requires`` is a statement."""
_UNSAFE_END = re.compile(r"(?m)[^\x00-\u024f](?:#>|$)")
"""In the code pages of East Asia, the last byte of such a character may swallow the end of its comment."""


def is_ascii_apart_from_comments(script: str) -> bool:
    """Return whether each character of ``script`` beyond ASCII is in a comment that PowerShell passes over."""
    end = max((match.end() for match in re.finditer(r"[^\x00-\x7f]+", script)), default=0)
    position = 0
    while position < end:
        piece = _PIECE.match(script, position)
        if piece is None or not (piece[0].isascii() or _is_idle_comment(piece["comment"] or "")):
            return False
        position = piece.end()
    return True


def _is_idle_comment(comment: str) -> bool:
    return bool(comment) and not _MEANINGFUL_COMMENT.search(comment) and not _UNSAFE_END.search(comment)
