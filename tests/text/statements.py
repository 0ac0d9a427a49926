"""A shortcut for tests that need only the link statements of a text."""

from bot.text.entries import Outline
from bot.text.links import LinkStatement, read_links
from bot.text.markdown.document import Document
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import Grammar


def find_links(
    source: str | Document, grammar: Grammar, outline: Outline | None = None
) -> tuple[LinkStatement, ...]:
    return read_links(
        parse_markdown(source) if isinstance(source, str) else source, grammar, outline
    ).claims
