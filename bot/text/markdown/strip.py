"""Turns Markdown that ecos wrote into plain text, for places that do not render it."""

from collections.abc import Iterator
from functools import cache

from markdown_it import MarkdownIt


def strip_markdown(markdown: str, *, keeps_backticks: bool = False) -> str:
    """Convert Markdown to plain text. Links keep their words and lose their URL, and each paragraph becomes a line."""
    return "".join(_list_plain_text_fragments(markdown, "`" if keeps_backticks else "")).strip()


@cache
def _get_parser() -> MarkdownIt:
    return MarkdownIt()


def _list_plain_text_fragments(markdown: str, code_mark: str) -> Iterator[str]:
    for block in _get_parser().parse(markdown):
        yield {"list_item_open": "• ", "fence": block.content}.get(block.type, "")
        for token in block.children or ():
            if token.type == "code_inline":
                yield f"{code_mark}{token.content}{code_mark}"
            elif token.type != "html_inline":
                yield "\n" if token.tag == "br" else token.content
        if block.children:
            yield "\n"
