"""Pure helpers that analyse the text of a proposed issue: its rendered form, its URLs, and how titles differ."""

import re
from functools import cache

from markdown_it import MarkdownIt

from bot.text.hidden_text import strip_invisible_characters
from bot.text.lazy_pattern import compile_lazily
from bot.text.mentions import TRAILING_PUNCTUATION
from bot.text.relations import strip_accents
from bot.text.words import extract_keywords

_URL = compile_lazily(r"(?:(?<![\w+.-])[a-z][\w+.-]*://|\bwww\.|\bmailto:)[^\s`]+", re.IGNORECASE)
_WEB_URL_START = compile_lazily(r"(?:https?|ftp|wss?)://|www\.", re.IGNORECASE)
_LOCAL_OR_EXAMPLE_URL = compile_lazily(
    r"\w+://(?:[a-z][\w-]*|127\.0\.0\.1|0\.0\.0\.0|\[::1\]|(?:[\w-]+\.)*(?:localhost|example\.(?:com|org|net)))"
    r"(?::[\w${}<>]+)?(?:[/?#]|$)",
    re.IGNORECASE,
)
"""Matches a URL of this machine, of a host without a domain such as a container, or of a domain that is
reserved for examples.
"""
_DOWNLOAD_COMMAND = compile_lazily(r"\b(?:curl|wget|iwr|irm|Invoke-\w+)\s[^`\n]*", re.IGNORECASE)
_NEGATING_WORD = compile_lazily(
    r"\b(?:stop|remove|delete|drop|disable|not|no|never|without"
    r"|arreter|cesser|supprimer|retirer|desactiver|ne|sans)\b"
)
_DIRECTION_WORD = compile_lazily(r"\s(?:to|into|vers|en|->|→)\s")


def read_rendered_markdown(text: str) -> tuple[str, list[str], bool]:
    """Return the prose that GitHub shows of ``text``, the targets of its links, and whether it hides anything.

    The prose does not include code.
    """
    parser_env: dict[str, object] = {}
    blocks = _get_markdown_parser().parse(text, parser_env)
    tokens = [token for block in blocks for token in (block, *(block.children or ()))]
    hides_content = "references" in parser_env or any(
        token.type in ("html_block", "html_inline", "image")
        or "title" in token.attrs
        or (token.type == "fence" and len(token.info.split()) > 1)
        for token in tokens
    )
    prose = "\n".join(token.content for token in tokens if token.type == "text")
    links = [str(token.attrs["href"]) for token in tokens if token.type == "link_open"]
    return prose, links, hides_content or strip_invisible_characters(prose) != prose


@cache
def _get_markdown_parser() -> MarkdownIt:
    return MarkdownIt("commonmark").enable("table")


def find_urls(text: str) -> set[str]:
    return {url.rstrip(f"{TRAILING_PUNCTUATION}>\"'") for url in _URL.findall(text)}


def find_external_urls(text: str) -> set[str]:
    """Return the web URLs in ``text`` that lead to another machine."""
    urls = filter(_WEB_URL_START.match, find_urls(text))
    return {url for url in urls if not _LOCAL_OR_EXAMPLE_URL.match(url)}


def find_downloaded_urls(text: str) -> set[str]:
    """Return the external URLs that a command in ``text``, such as ``curl``, would request.

    They matter because an agent may run the command.
    """
    return find_external_urls("\n".join(_DOWNLOAD_COMMAND.findall(text)))


def do_titles_differ_in_meaning(first: str, second: str) -> bool:
    """Return whether two titles with nearly the same words differ in a number, a negation or a direction."""
    first = strip_accents(first.casefold())
    second = strip_accents(second.casefold())
    if set(re.findall("[0-9]+", first)) != set(re.findall("[0-9]+", second)):
        return True
    if bool(_NEGATING_WORD.search(first)) != bool(_NEGATING_WORD.search(second)):
        return True
    first_target = _find_target_words(first)
    second_target = _find_target_words(second)
    return bool(first_target and second_target) and not (first_target <= second_target or second_target <= first_target)


def _find_target_words(title: str) -> set[str]:
    """Return the words after the last "to" of a title, such as "dollars" in "from euros to dollars"."""
    _, *ends = _DIRECTION_WORD.split(title)
    return set(extract_keywords(ends[-1])) if ends else set()


def contains_whole_words(text: str, pattern: str) -> bool:
    """Return whether the regular expression ``pattern`` matches whole words of ``text``, ignoring case."""
    return re.search(rf"(?<![^\W_])(?:{pattern})(?![^\W_])", text, re.IGNORECASE) is not None


def normalize_to_words(text: str) -> str:
    """Return only the words of ``text``, case-folded, so that a quote matches without repeating the Markdown."""
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))
