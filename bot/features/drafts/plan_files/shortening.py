"""Shortens a plan that is too long for an issue to its outline: the headings, and the blocks that list work. Pure."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from markdown_it import MarkdownIt

from bot.text.markdown.reader import read
from bot.text.outline import may_list_work, read_outline
from bot.text.relations import grammar

MOST_CHARACTERS = 45_000
"""Of the file's text in an issue. The rest of a body is for the footer, the mark, and what is added later."""
MOST_LINES = 1_500
HEAD = 3_000
"""Characters from the file's beginning that stay whatever they are: front matter, status, dependencies."""
_LISTS = ("bullet_list_open", "ordered_list_open", "table_open")
_LEAD_IN = 200
"""The most characters of a paragraph that stays because it introduces a list."""


@dataclass(frozen=True, slots=True)
class _Block:
    """A block of the top level. ``level``: that of a heading, else 0."""

    text: str
    kind: str
    level: int


def fits(text: str) -> bool:
    """Whether an issue takes ``text``, and ecos then reads all of it."""
    is_small = len(text) <= MOST_CHARACTERS and text.count("\n") < MOST_LINES
    return is_small and read(text).read_to == len(text)


def keep_outline(text: str) -> str:
    """Return the beginning of ``text``, and the work and criteria of the rest under their headings."""
    head, blocks = _split_blocks(text)
    kept = [head] if head else []
    above: list[_Block] = []
    unwritten: list[_Block] = []
    for heading, content in _group_sections(blocks):
        if heading is not None:
            above = [*(outer for outer in above if outer.level < heading.level), heading]
            unwritten = [*(outer for outer in unwritten if outer.level < heading.level), heading]
        if work := _select_work(above, content):
            kept += [block.text for block in (*unwritten, *work)]
            unwritten = []
    return "\n\n".join(kept)


def cut_to_fit(text: str) -> str:
    """Return as many whole lines from the beginning of ``text`` as fit."""
    text = "\n".join(text.split("\n")[:MOST_LINES])
    end = min(read(text).read_to, MOST_CHARACTERS)
    return text if end == len(text) else text[:end].rpartition("\n")[0]


def _split_blocks(text: str) -> tuple[str, list[_Block]]:
    """Return the head of ``text``, which ends before a heading, and the blocks after it."""
    lines = text.split("\n")
    parser = MarkdownIt("commonmark").enable("table").disable("inline")
    blocks: list[_Block] = []
    head, length, counted = "", 0, 0
    for token in parser.parse(text):
        if token.level or token.map is None:
            continue
        first, after = token.map
        length += sum(len(line) + 1 for line in lines[counted:first])
        counted = first
        level = int(token.tag[1]) if token.type == "heading_open" else 0
        if level and length <= HEAD and (not head or token.markup == "##" or not _has_open(blocks)):
            head, blocks = "\n".join(lines[:first]).rstrip(), []
        blocks.append(_Block("\n".join(lines[first:after]).rstrip(), token.type, level))
    return head, blocks


def _has_open(blocks: Sequence[_Block]) -> bool:
    """Whether a section such as ``## Tasks`` has begun, whose heading its subsections need."""
    return any(block.text.startswith("## ") for block in blocks)


def _group_sections(blocks: Sequence[_Block]) -> Iterator[tuple[_Block | None, list[_Block]]]:
    heading, content = None, list[_Block]()
    for block in blocks:
        if block.level:
            yield heading, content
            heading, content = block, []
        else:
            content.append(block)
    yield heading, content


def _select_work(above: Sequence[_Block], content: Sequence[_Block]) -> list[_Block]:
    """Select the blocks in which the outline has work, criteria or an order, each with its introduction."""
    headings = [heading.text for heading in above]
    selected: list[_Block] = []
    for before, block in pairwise((None, *content)):
        if block is None or block.kind in ("fence", "code_block"):
            continue
        is_introduced = before and before.kind == "paragraph_open" and len(before.text) <= _LEAD_IN
        lead_in = [before] if before and is_introduced and block.kind in _LISTS else []
        if _lists_work("\n\n".join((*headings, *(line.text for line in lead_in), block.text))):
            selected += [*(line for line in lead_in if line not in selected[-1:]), block]
    return selected


def _lists_work(text: str) -> bool:
    if not may_list_work(text):
        return False
    found = read_outline(read(text), grammar())
    return bool(found.entries or found.criteria or found.order)
