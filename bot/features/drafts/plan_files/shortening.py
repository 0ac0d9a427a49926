"""Shortens a plan that is too long for an issue to its outline: its beginning, and the blocks that list work. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from markdown_it import MarkdownIt

from bot.text.headings import Topic, topic_of
from bot.text.markdown.reader import read
from bot.text.outline import read_outline
from bot.text.plan.front_matter import read_front_matter
from bot.text.relations import grammar

MOST_CHARACTERS = 45_000
"""Of the file's text in an issue. The rest of a body is for the footer, the mark, and what is added later."""
MOST_LINES = 1_500
HEAD = 3_000
"""Characters at the file's beginning that all stay: its purpose, status and dependencies are there."""
SHORT = 500
"""The most characters of a block that stays for what it says about other blocks."""
_LISTS = ("bullet_list_open", "ordered_list_open", "table_open")
_ABOUT_ORDER = (Topic.BLOCKERS, Topic.EXCLUDED)


@dataclass(frozen=True, slots=True, order=True)
class _Block:
    """A block of the top level, which ends at the offset ``end``. ``level``: that of a heading, else 0."""

    end: int
    text: str
    kind: str
    level: int


def fits(text: str) -> bool:
    """Tell whether an issue takes ``text``, and ecos then reads all of it."""
    is_small = len(text) <= MOST_CHARACTERS and text.count("\n") < MOST_LINES
    return is_small and read(text).read_to == len(text)


def keep_outline(text: str) -> str:
    """Return the beginning of ``text``, and the work, criteria and order of the rest under their headings."""
    start = read_front_matter(text).span.stop
    kept = set[_Block]()
    headings: list[_Block] = []
    previous = None
    for block in _list_blocks(text[start:]):
        if block.level:
            headings = [*(outer for outer in headings if outer.level < block.level), block]
        context = headings
        if previous and _introduces(previous, block):
            context = [*headings, previous]
        if block.end <= HEAD or (not block.level and _is_of_outline(block, context)):
            kept.update(context, [block])
        previous = block
    return "\n\n".join((text[:start], *(block.text for block in sorted(kept)))).lstrip("\n")


def cut_to_fit(text: str) -> str:
    """Return as many whole lines from the beginning of ``text`` as fit."""
    text = "\n".join(text.split("\n")[:MOST_LINES])
    end = min(read(text).read_to, MOST_CHARACTERS)
    return text if end == len(text) else text[:end].rpartition("\n")[0]


def _list_blocks(text: str) -> Iterator[_Block]:
    lines = text.split("\n")
    end = 0
    for token in MarkdownIt("commonmark").enable("table").disable("inline").parse(text):
        if token.level == 0 and token.map is not None:
            written = "\n".join(lines[slice(*token.map)]).rstrip()
            end += len(written) + 1
            level = int(token.tag[1]) if token.type == "heading_open" else 0
            yield _Block(end, written, token.type, level)


def _introduces(previous: _Block, block: _Block) -> bool:
    is_short = previous.kind == "paragraph_open" and len(previous.text) <= SHORT
    return is_short and block.kind in _LISTS


def _is_of_outline(block: _Block, context: Sequence[_Block]) -> bool:
    """``context``: the headings above ``block``, and the line that introduces it."""
    topic = topic_of(context[-1].text.lstrip("# ")) if context else Topic.OTHER
    if topic in _ABOUT_ORDER and len(block.text) <= SHORT:
        return True
    above = "".join(f"{outer.text}\n\n" for outer in context)
    found = read_outline(read(above + block.text), grammar())
    return any(entry.start >= len(above) for entry in (*found.entries, *found.criteria))
