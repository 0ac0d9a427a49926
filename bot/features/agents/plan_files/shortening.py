"""Shortens a plan that is too long for an issue to its outline: its beginning, headings and lists of work. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from markdown_it import MarkdownIt

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline
from bot.text.plan.front_matter import read_front_matter
from bot.text.relations import build_grammar_settings

MAX_PLAN_CHARS = 45_000
"""The maximum length of a file's text in an issue. The rest of a body is for the footer, the mark and later
additions.
"""
MAX_PLAN_LINES = 1_500
MAX_OUTLINE_SIZE = 4_000
"""The maximum number of entries, references to items, and sides of orderings in a plan.

Each takes about 50 bytes of a decision. A nested entry repeats the dependencies of the entry above it.
"""
KEPT_HEAD_CHARS = 3_000
"""The number of characters at the file's beginning that always stay, since its purpose, status and
dependencies are there.
"""
MAX_CONTEXT_BLOCK_CHARS = 500
"""The maximum length of a block that stays only for what it says about other blocks."""
_LIST_TOKEN_TYPES = ("bullet_list_open", "ordered_list_open", "table_open")
_SEQUENCE_TOPICS = (HeadingTopic.BLOCKERS, HeadingTopic.EXCLUDED)


@dataclass(frozen=True, slots=True, order=True)
class _MarkdownBlock:
    """A top-level block of a Markdown text, such as a heading, a paragraph or a list."""

    end: int
    """The offset at which the block ends."""
    text: str
    kind: str
    level: int
    """The level of a heading, or 0 for any other block."""
    first_line: int
    """The index of the block's first line."""


def fits_in_issue(text: str) -> bool:
    """Return whether ``text`` is short enough for an issue, and for ecos to read all of it."""
    is_small = len(text) <= MAX_PLAN_CHARS and text.count("\n") < MAX_PLAN_LINES
    return is_small and parse_markdown(text).read_to == len(text) and _fits_in_decision(text)


def _fits_in_decision(text: str) -> bool:
    """Return whether the log can store the outline of ``text`` in one decision."""
    outline = read_outline(parse_markdown(text), build_grammar_settings())
    size = len(outline.entries) + len(outline.criteria)
    for entry in outline.entries:
        size += sum(map(len, (entry.mentions, entry.requires, *entry.alternatives)))
    for ordering in outline.sequence:
        nodes = (*ordering.earlier, *ordering.later)
        size += 2 + sum(not isinstance(node, int) for node in nodes)
    return size <= MAX_OUTLINE_SIZE


def list_outline_lines(text: str) -> list[int]:
    """List the indices of the lines that the outline of ``text`` keeps.

    These are its beginning, its headings, and the blocks on work, criteria and order.
    """
    start = read_front_matter(text).span.stop
    kept_blocks = set[_MarkdownBlock]()
    headings: list[_MarkdownBlock] = []
    previous = None
    for block in _list_blocks("\n" * text.count("\n", 0, start) + text[start:]):
        if block.level:
            headings = [*(outer for outer in headings if outer.level < block.level), block]
        context = headings
        if previous and _is_list_introduction(previous, block):
            context = [*headings, previous]
        if block.end <= KEPT_HEAD_CHARS or block.level or _belongs_in_outline(block, context):
            kept_blocks.update(context, [block])
        previous = block
    lines = text.split("\n")
    kept_lines = [*range(text[:start].rstrip().count("\n") + 1)] if start else []
    for block in sorted(kept_blocks):
        gap = range(kept_lines[-1] + 1, block.first_line) if kept_lines else ()
        kept_lines += [index for index in gap if not lines[index].strip()][-1:]
        kept_lines += range(block.first_line, block.first_line + block.text.count("\n") + 1)
    return kept_lines


def cut_to_fit(text: str) -> str:
    """Return about as many whole lines from the beginning of ``text`` as fit."""
    text = "\n".join(text.split("\n")[:MAX_PLAN_LINES])
    end = min(parse_markdown(text).read_to, MAX_PLAN_CHARS)
    if end < len(text):
        text = text[:end].rpartition("\n")[0]
    while not _fits_in_decision(text):
        text = text[: len(text) * 4 // 5].rpartition("\n")[0]
    return text


def _list_blocks(text: str) -> Iterator[_MarkdownBlock]:
    lines = text.split("\n")
    end = 0
    for token in MarkdownIt("commonmark").enable("table").disable("inline").parse(text):
        if token.level == 0 and token.map is not None:
            block_text = "\n".join(lines[slice(*token.map)]).rstrip()
            end += len(block_text) + 1
            level = int(token.tag[1]) if token.type == "heading_open" else 0
            yield _MarkdownBlock(end, block_text, token.type, level, token.map[0])


def _is_list_introduction(previous: _MarkdownBlock, block: _MarkdownBlock) -> bool:
    """Return whether ``previous`` is a short paragraph that introduces the list or table ``block``."""
    is_short = previous.kind == "paragraph_open" and len(previous.text) <= MAX_CONTEXT_BLOCK_CHARS
    return is_short and block.kind in _LIST_TOKEN_TYPES


def _belongs_in_outline(block: _MarkdownBlock, context: Sequence[_MarkdownBlock]) -> bool:
    """Return whether ``block`` lists work or criteria, or is a short block about blockers or excluded work.

    ``context`` has the headings above the block, and the paragraph that introduces it.
    """
    topic = classify_heading(context[-1].text.lstrip("# ")) if context else HeadingTopic.OTHER
    if topic in _SEQUENCE_TOPICS and len(block.text) <= MAX_CONTEXT_BLOCK_CHARS:
        return True
    context_text = "".join(f"{outer.text}\n\n" for outer in context)
    parsed_outline = read_outline(parse_markdown(context_text + block.text), build_grammar_settings())
    return any(entry.start >= len(context_text) for entry in (*parsed_outline.entries, *parsed_outline.criteria))
