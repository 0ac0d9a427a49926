"""Finds what looks like the target of a relative link or a wiki link in Markdown, also in code and comments.

That is far quicker than parsing. ``real_links.py`` parses a sample, and the few files with a target that leads nowhere.
"""

import html
import re
from itertools import islice
from typing import NamedTuple
from urllib.parse import unquote

from bot.toolchains.file_checks.text_file import BeyondLimits

MAX_LINKS = 50_000
"""The number of links above which a file is not checked."""
TARGET = re.compile(
    r"""(?: \]\( | \]: | =(?:(?<=\s[hH][rR][eE][fF]=)|(?<=\s[sS][rR][cC]=)) ) [ \t]{0,9} (?:\n[ \t>]{0,20})?
    ( <[^<>\n]{1,999}> | "[^"<>\n]{1,999}" | '[^'<>\n]{1,999}'
    | (?<==) [^\s"'<>]{1,999} | (?: [^\s()\\]{1,999} | \\\S | \([^\s()]{0,999}\) ){0,99} )""",
    re.VERBOSE,
)
"""Matches the target of an inline link, a definition or an attribute, with its brackets or quotes.

The target may be empty. So no search fails again and again, which would keep other threads waiting.
"""
WIKI_LINK = re.compile(r"\[(?<![\\\[]\[)\[([^\[\]\n|#^]{1,300})(?:[|#^][^\[\]\n]{0,999})?\]\](?!\(|\[[^\[])")
"""Matches a link in double brackets. The group is its target, without alias and heading."""
_DEFINED_NAME = re.compile(r"(?m)^\[([^\[\]\n|#]{1,300})(?:[|#][^\[\]\n]{0,999})?\]:")
_MAX_ADDRESS_CHARS = 2_000
_NOT_RELATIVE = re.compile(r"[a-zA-Z][a-zA-Z0-9+.-]*:|//")
_ESCAPE = re.compile(r"\\([!-/:-@\[-`{-~])")
_ENTITY = re.compile(r"&#?\w{1,32};")


class Link(NamedTuple):
    """A link to a file of the repository."""

    path: str
    """What it names, without escapes and anchors."""
    is_wiki: bool


def list_links(text: str) -> dict[str, Link]:
    """Return each link of ``text`` that may name a file, by its target. Raises BeyondLimits."""
    # ``findall`` would keep other threads waiting.
    targets = [match[1] for match in islice(TARGET.finditer(text), MAX_LINKS + 1)]
    wiki_targets = [format_wiki_target(match) for match in islice(WIKI_LINK.finditer(text), MAX_LINKS + 1)]
    if len(targets) + len(wiki_targets) > MAX_LINKS:
        raise BeyondLimits
    links = {target: Link(_parse_link_path(target), is_wiki=False) for target in targets}
    # Foam gives a wiki link a definition, by which it works as an ordinary link.
    defined = {f"[[{name}]]" for name in _DEFINED_NAME.findall(text)} if wiki_targets else set()
    links |= {
        target: Link(target[2:-2], is_wiki=True)
        for target in wiki_targets
        if target not in defined and "://" not in target
    }
    return {target: link for target, link in links.items() if link.path}


def format_wiki_target(wiki_link: re.Match[str]) -> str:
    """Return the target of ``wiki_link`` in double brackets. In a table, a backslash stands before its alias."""
    name = wiki_link[1].removesuffix("\\").strip()
    return f"[[{name}]]"


def strip_delimiters(target: str) -> str:
    """Return ``target`` without the angle brackets or quotes around it."""
    return target[1:-1].strip() if target[:1] + target[-1:] in ("<>", '""', "''") else target


def _parse_link_path(target: str) -> str:
    """Return the path that ``target`` names, or "" if it is an address or stays in its own file."""
    address = strip_delimiters(target)
    if _NOT_RELATIVE.match(address) or len(address) > _MAX_ADDRESS_CHARS:
        return ""
    if "\\" in address or "&" in address:
        address = _ENTITY.sub(lambda entity: html.unescape(entity[0]), _ESCAPE.sub(r"\1", address))
    return unquote(address.partition("#")[0].partition("?")[0], errors="surrogateescape")
