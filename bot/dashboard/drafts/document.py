"""Renders the text of a proposed issue for its approver, who must see all that an agent will read. Pure."""

from collections.abc import Iterable, Sequence
from functools import cache
from html import escape
from string import punctuation

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.dashboard.hidden_characters import reveal_hidden_characters


def render_document(text: str) -> str:
    """Render the paragraphs, lists, tables, emphasis and code of ``text`` as HTML.

    Links, pictures, HTML and entities stay as they were written, and invisible characters are shown by their code.
    """
    text = reveal_hidden_characters(text)
    parser = _get_markdown_parser()
    tokens = parser.parse(text)
    # Markdown drops some words, such as the cells that a table's head does not have.
    if _drop_marks(_join_shown_words(tokens)) != _drop_marks(text):
        return f"<pre>{escape(text)}</pre>"
    for token in tokens:
        token.attrs.pop("style", None)  # a column's alignment
        if token.type.startswith("heading_"):
            token.tag = "h4"
        elif token.type == "list_item_open" and token.info:
            token.attrs["value"] = token.info
    return str(parser.renderer.render(tokens, parser.options, {}))


@cache
def _get_markdown_parser() -> MarkdownIt:
    parser = MarkdownIt("js-default", {"breaks": True}).disable(["link", "autolink", "image", "reference", "entity"])
    parser.add_render_rule("fence", _render_code_block)
    return parser


def _render_code_block(_: object, tokens: Sequence[Token], index: int, *__: object) -> str:
    """Render a block of code with the words after its opening fence, which GitHub hides."""
    block = tokens[index]
    caption = f"<small>{escape(block.info)}</small>" if block.info else ""
    return f"<pre>{caption}<code>{escape(block.content)}</code></pre>"


def _join_shown_words(tokens: Iterable[Token]) -> str:
    """Join the words that ``tokens`` show. A token's ``info`` is the number of a list's entry, or follows a fence."""
    return "".join(
        _join_shown_words(token.children) if token.children else token.info + token.content for token in tokens
    )


def _drop_marks(text: str) -> str:
    """Return ``text`` without the spaces and the punctuation of which Markdown's marks are made."""
    return "".join(character for character in text if not (character.isspace() or character in punctuation))
