"""Turns Markdown that ecos wrote into plain text, for places that do not render it."""

from collections.abc import Iterator

from markdown_it import MarkdownIt


def without_markup(markdown: str) -> str:
    """Links keep their words and lose their address. Each paragraph becomes a line."""
    return "".join(_words(markdown)).strip()


def _words(markdown: str) -> Iterator[str]:
    for block in MarkdownIt().parse(markdown):
        yield {"list_item_open": "• ", "fence": block.content}.get(block.type, "")
        for one in block.children or ():
            if one.type != "html_inline":
                yield "\n" if one.tag == "br" else one.content
        if block.children:
            yield "\n"
