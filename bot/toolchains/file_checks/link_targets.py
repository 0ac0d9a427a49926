"""Finds what looks like the target of a relative link in Markdown, also in code and comments.

That is far quicker than parsing. ``real_links.py`` parses the few files in which such a target leads nowhere.
"""

import html
import re
from urllib.parse import unquote

TARGET = re.compile(
    r"""(?: \]\( | \]: | =(?:(?<=\s[hH][rR][eE][fF]=)|(?<=\s[sS][rR][cC]=)) ) [ \t]{0,9} (?:\n[ \t>]{0,20})?
    ( <[^<>\n]{1,999}> | "[^"<>\n]{1,999}" | '[^'<>\n]{1,999}'
    | (?<==) [^\s"'<>]{1,999} | (?: [^\s()\\]{1,999} | \\\S | \([^\s()]{0,999}\) ){0,99} )""",
    re.VERBOSE,
)
"""Matches the target of an inline link, a definition or an attribute, with its brackets or quotes.

The target may be empty. So no search fails again and again, which would keep other threads waiting.
"""
_MAX_ADDRESS_CHARS = 2_000
_NOT_RELATIVE = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*:|//")
_ESCAPE = re.compile(r"\\([!-/:-@\[-`{-~])")
_ENTITY = re.compile(r"&#?\w{1,32};")


def strip_delimiters(target: str) -> str:
    """Return ``target`` without the angle brackets or quotes around it."""
    return target[1:-1].strip() if target[:1] + target[-1:] in ("<>", '""', "''") else target


def parse_link_path(target: str) -> str:
    """Return the path that ``target`` names, or "" if it is an address or stays in its own file."""
    address = strip_delimiters(target)
    if _NOT_RELATIVE.match(address) or len(address) > _MAX_ADDRESS_CHARS:
        return ""
    if "\\" in address or "&" in address:
        address = _ENTITY.sub(lambda entity: html.unescape(entity[0]), _ESCAPE.sub(r"\1", address))
    return unquote(address.partition("#")[0].partition("?")[0], errors="surrogateescape")
