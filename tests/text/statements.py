"""A shortcut for tests that need only the link statements of a text."""

from bot.text.entries import PlanOutline
from bot.text.links import LinkStatement, read_links
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.reader import parse_markdown
from bot.text.relations import GrammarSettings


def find_links(
    source: str | MarkdownDocument, grammar: GrammarSettings, outline: PlanOutline | None = None
) -> tuple[LinkStatement, ...]:
    return read_links(parse_markdown(source) if isinstance(source, str) else source, grammar, outline).claims
