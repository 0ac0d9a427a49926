"""Finds the addresses of the images in a Markdown text."""

import re
from collections.abc import Iterator
from functools import cache

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.text.hidden_text import strip_hidden_text
from bot.text.lazy_pattern import compile_lazily

MAX_ADDRESS_CHARS = 200
_HINT = compile_lazily(r"!\[|<img|/assets/|user-images\.", re.IGNORECASE)
_IMAGE_TAG = compile_lazily(r"""<img\b[^<>]{0,2000}?\ssrc\s*=\s*(?:"([^"]+)|'([^']+)|([^\s"'>]+))""", re.IGNORECASE)
_ATTACHMENT = compile_lazily(
    r"https://(?:[\w.-]+/user-attachments/assets|github\.com/[\w.-]+/[\w.-]+/assets"
    r"|(?:private-)?user-images\.githubusercontent\.com)/[\w./-]*\w"
)


def list_image_addresses(source: str) -> list[str]:
    """List the images that ``source`` shows, and the uploads to GitHub that it links. Code has none."""
    if not _HINT.search(source):
        return []
    blocks = _build_parser().parse(strip_hidden_text(source))
    tokens = (token for block in blocks for token in block.children or [block])
    return [*dict.fromkeys(address[:MAX_ADDRESS_CHARS] for token in tokens for address in _read_addresses(token))]


@cache
def _build_parser() -> MarkdownIt:
    return MarkdownIt("commonmark")


def _read_addresses(token: Token) -> Iterator[str]:
    if token.type == "image":
        yield str(token.attrs["src"])
    elif token.type in ("html_inline", "html_block"):
        yield from map("".join, _IMAGE_TAG.findall(token.content))
    elif token.type in ("text", "link_open"):
        yield from _ATTACHMENT.findall(str(token.attrs.get("href", token.content)))
