"""Reads the words of a proposed issue: what GitHub prints of them, their addresses, and how titles differ. Pure."""

import re
from functools import cache

from markdown_it import MarkdownIt

from bot.text.hidden import without_invisible
from bot.text.mentions import TRAIL
from bot.text.relations import unaccented
from bot.text.words import keys

_ADDRESS = re.compile(r"(?:(?<![\w+.-])[a-z][\w+.-]*://|\bwww\.|\bmailto:)[^\s`]+", re.IGNORECASE)
_WEB = re.compile(r"(?:https?|ftp|wss?)://|www\.", re.IGNORECASE)
_NO_OTHER_MACHINE = re.compile(
    r"\w+://(?:[a-z][\w-]*|127\.0\.0\.1|0\.0\.0\.0|\[::1\]|(?:[\w-]+\.)*(?:localhost|example\.(?:com|org|net)))"
    r"(?::[\w${}<>]+)?(?:[/?#]|$)",
    re.IGNORECASE,
)
"""This machine, a name without a domain such as a container's, or a domain that is reserved for examples."""
_FETCHING = re.compile(r"\b(?:curl|wget|iwr|irm|Invoke-\w+)\s[^`\n]*", re.IGNORECASE)
_REVERSING = re.compile(
    r"\b(?:stop|remove|delete|drop|disable|not|no|never|without"
    r"|arreter|cesser|supprimer|retirer|desactiver|ne|sans)\b"
)
_TOWARDS = re.compile(r"\s(?:to|into|vers|en|->|→)\s")


def read_rendered(text: str) -> tuple[str, list[str], bool]:
    """Return what GitHub prints of ``text`` outside of code, its links' targets, and whether it hides anything."""
    found: dict[str, object] = {}
    blocks = _parser().parse(text, found)
    tokens = [token for block in blocks for token in (block, *(block.children or ()))]
    hides = "references" in found or any(
        token.type in ("html_block", "html_inline", "image")
        or "title" in token.attrs
        or (token.type == "fence" and len(token.info.split()) > 1)
        for token in tokens
    )
    prose = "\n".join(token.content for token in tokens if token.type == "text")
    links = [str(token.attrs["href"]) for token in tokens if token.type == "link_open"]
    return prose, links, hides or without_invisible(prose) != prose


@cache
def _parser() -> MarkdownIt:
    return MarkdownIt("commonmark").enable("table")


def find_addresses(text: str) -> set[str]:
    return {address.rstrip(f"{TRAIL}>\"'") for address in _ADDRESS.findall(text)}


def find_outside_addresses(text: str) -> set[str]:
    """Return the web addresses in ``text`` that lead to another machine."""
    addresses = filter(_WEB.match, find_addresses(text))
    return {address for address in addresses if not _NO_OTHER_MACHINE.match(address)}


def find_fetched_addresses(text: str) -> set[str]:
    """Return the outside addresses that a command in ``text`` would call, since an agent may run it."""
    return find_outside_addresses("\n".join(_FETCHING.findall(text)))


def are_told_apart(first: str, second: str) -> bool:
    """Tell whether titles with nearly the same words differ in a number, a negation or a direction."""
    first = unaccented(first.casefold())
    second = unaccented(second.casefold())
    if set(re.findall("[0-9]+", first)) != set(re.findall("[0-9]+", second)):
        return True
    if bool(_REVERSING.search(first)) != bool(_REVERSING.search(second)):
        return True
    first_goal = _find_goal(first)
    second_goal = _find_goal(second)
    return bool(first_goal and second_goal) and not (
        first_goal <= second_goal or second_goal <= first_goal
    )


def _find_goal(title: str) -> set[str]:
    """Return the words after the last "to", as in "from euros to dollars"."""
    _, *ends = _TOWARDS.split(title)
    return set(keys(ends[-1])) if ends else set()


def has_name(text: str, pattern: str) -> bool:
    """Whether ``pattern`` matches whole words of ``text``, in any case."""
    return re.search(rf"(?<![^\W_])(?:{pattern})(?![^\W_])", text, re.IGNORECASE) is not None


def keep_words(text: str) -> str:
    """Return only the words of ``text``, so that a quote need not repeat Markdown."""
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))
