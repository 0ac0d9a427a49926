"""Divides the whole text of a plan into passages: the entries of its outline, and the prose between them.

A passage has only words that a reader on GitHub sees. Unlike the outline, it includes code and quotations,
since a design document states aims and settings there.
"""

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator, Sequence
from copy import replace
from functools import cache
from textwrap import wrap

from markdown_it import MarkdownIt

from bot.basics.record import Record
from bot.text.entries import OutlineEntry, OutlineEntryKind
from bot.text.hidden_text import blank_hidden_text
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import LINE_END, MAX_PARSED_LINES, find_line_number, normalize_newlines
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.lists import render_line_as_plain_text
from bot.text.markdown.reader import MAX_SOURCE_CHARS, parse_markdown
from bot.text.plain import truncate_line

MAX_PASSAGE_CHARS = 2_000
"""The most code points of one passage. A longer paragraph gives several."""
MAX_LINE_CHARS = 480
"""The most code points of a paragraph that counts as one line. A longer one only cites the items that it names."""
_COLUMN_NAME_CHARS = 40
_MARKUP_CHARS = 20
"""How much longer a block may be than the words of its entry, without saying more."""

_MARKUP_SIGN = compile_lazily(r"[&*<\[\\_`~]")
_IMAGE_ADDRESS_OR_TAG = compile_lazily(r"!\[[^\[\]]*\]|(?<=\])\([^()]*\)|<[A-Za-z/][^<>]*>")
_HTML_TAG = compile_lazily(r"<[^<>]*>")
_BOX_DRAWING = compile_lazily("[\u2500-\u25ff]+")


class PlanPassage(Record):
    """One entry of a plan's outline, or one paragraph, plain list entry, table row or block of code."""

    words: str
    """The words by which the passage is quoted. A block of code is quoted by its heading."""
    text: str = ""
    """All that the passage says, including what is nested in a task. It is empty if ``words`` say as much."""
    entry: OutlineEntry | None = None
    """The passage's entry in the outline, or None for prose."""
    under: int | None = None
    """The index of the passage's task or heading."""
    start: int = 0
    """The offset in the text at which the passage's entry, or its first line, begins."""


class TextBlock(Record):
    """A block of Markdown that has words, and no other block inside."""

    lines: range
    words: str
    """The start of a quotation, or an empty text for code."""
    text: str
    list_item_lines: tuple[int, ...]
    """The first line of each list item around the block, outermost first."""


def list_entries_as_passages(entries: Sequence[OutlineEntry]) -> tuple[PlanPassage, ...]:
    return tuple(PlanPassage(entry.words, entry=entry, under=entry.under, start=entry.start) for entry in entries)


def read_passages(
    document: MarkdownDocument, entries: Sequence[OutlineEntry], *, max_words: int, max_prose: int
) -> list[PlanPassage]:
    """Return the passages of ``document`` in order, given the ``entries`` of its outline.

    ``words`` are cut to ``max_words`` code points. If there are more than ``max_prose`` passages of prose,
    neighbours under one heading are joined, as far as that helps.
    """
    line_starts = [line_end.end() for line_end in LINE_END.finditer(document.source)]
    entry_lines = [bisect_right(line_starts, entry.start) for entry in entries]
    entry_texts, prose_blocks = _sort_blocks(list(iter_blocks(document)), entries, entry_lines)
    headings = [index for index, entry in enumerate(entries) if entry.kind is OutlineEntryKind.HEADING]
    prose: list[tuple[int, PlanPassage]] = []
    for block in prose_blocks:
        headings_before = bisect_right(headings, block.lines.start, key=entry_lines.__getitem__)
        heading = headings[headings_before - 1] if headings_before else None
        heading_words = "" if heading is None else entries[heading].words
        start = line_starts[block.lines.start - 1] if block.lines.start else 0
        for position, text in enumerate(wrap(block.text, MAX_PASSAGE_CHARS)):
            words = truncate_line(text if position else block.words or heading_words or text, max_words)
            passage = PlanPassage(words, "" if words == text else text, under=heading, start=start)
            prose.append((block.lines.start, passage))
    outline = (
        (entry_lines[index], replace(passage, text=entry_texts.get(index, "")))
        for index, passage in enumerate(list_entries_as_passages(entries))
    )
    return _merge_by_line([*outline], _join_neighbours(prose, max_prose))


def _sort_blocks(
    blocks: Sequence[TextBlock], entries: Sequence[OutlineEntry], entry_lines: Sequence[int]
) -> tuple[dict[int, str], list[TextBlock]]:
    """Return the texts of the entries that say more than their words, by index, and the blocks that are prose."""
    indexes = sorted(range(len(entries)), key=entry_lines.__getitem__)
    lines = sorted(entry_lines)
    task_by_line = {entry_lines[index]: index for index in indexes if entries[index].kind is OutlineEntryKind.TASK}
    texts: dict[int, str] = {}
    prose = []
    for block in blocks:
        own_entries = indexes[bisect_left(lines, block.lines.start) : bisect_left(lines, block.lines.stop)]
        starts = reversed((*block.list_item_lines, block.lines.start))
        owner = next((task_by_line[line] for line in starts if line in task_by_line), None)
        if own_entries and len(block.words) <= MAX_LINE_CHARS:
            owner = own_entries[0]
        if owner is not None and len(texts.get(owner, "")) + len(block.text) < MAX_PASSAGE_CHARS:
            texts[owner] = f"{texts.get(owner, '')} {block.text}".lstrip()
        else:
            prose.append(block)
    return {
        index: text for index, text in texts.items() if len(text) > len(entries[index].words) + _MARKUP_CHARS
    }, prose


def _join_neighbours(prose: list[tuple[int, PlanPassage]], max_count: int) -> list[tuple[int, PlanPassage]]:
    """Join passages that follow each other under one heading, the shortest first, until ``max_count`` are left."""
    max_chars = 125
    while len(prose) > max_count and max_chars <= MAX_PASSAGE_CHARS:
        joined = prose[:1]
        for line, passage in prose[1:]:
            first_line, last = joined[-1]
            text = f"{last.text or last.words} {passage.text or passage.words}"
            if last.under == passage.under and len(text) <= max_chars:
                joined[-1] = first_line, replace(last, text=text)
            else:
                joined.append((line, passage))
        prose = joined
        max_chars *= 2
    return prose


def _merge_by_line(
    outline: Sequence[tuple[int, PlanPassage]], prose: Sequence[tuple[int, PlanPassage]]
) -> list[PlanPassage]:
    """Put the passages of both lists in the order of their lines. Before, ``under`` is an index of ``outline``."""
    passages = [*outline, *prose]
    sequence = sorted(range(len(passages)), key=lambda index: passages[index][0])
    new_index: dict[int | None, int] = {old_index: position for position, old_index in enumerate(sequence)}
    return [replace(passages[index][1], under=new_index.get(passages[index][1].under)) for index in sequence]


def iter_blocks(document: MarkdownDocument) -> Iterator[TextBlock]:
    """Yield the paragraphs, headings, rows of tables, and blocks of code or HTML that have any words."""
    visible = "\n".join(blank_hidden_text(normalize_newlines(document.source)).split("\n")[:MAX_PARSED_LINES])
    is_cut = document.read_to < len(document.source)
    parsed_lines = find_line_number(document.source, document.read_to) if is_cut else MAX_PARSED_LINES
    list_item_lines: list[int] = []
    header: list[str] = []
    cells: list[str] | None = None
    lines = range(0)
    room = 2 * MAX_SOURCE_CHARS  # Each row of a table repeats the names of its columns.
    for token in _get_parser().parse(visible):
        lines = range(*token.map) if token.map else lines
        words = text = ""
        read_words = _read_visible_words if lines.stop <= parsed_lines else _strip_links_and_tags
        match token.type:
            case "list_item_open":
                list_item_lines.append(lines.start)
            case "list_item_close":
                list_item_lines.pop()
            case "table_open":
                header = []
            case "tr_open":
                cells = []
            case "inline" if cells is not None:
                cells.append(read_words(token.content))
            case "tr_close":
                if header:
                    words = " · ".join(filter(None, cells or ()))
                    text = "; ".join(f"{name}: {cell}" for name, cell in zip(header, cells or (), strict=False) if cell)
                header = header or [truncate_line(name, _COLUMN_NAME_CHARS) for name in cells or ()]
                cells = None
            case "inline":
                words = text = read_words(token.content)
            case "html_block":
                words = text = _HTML_TAG.sub(" ", token.content)
            case "fence" | "code_block":
                text = _BOX_DRAWING.sub(" ", token.content)
            case _:
                pass
        room -= len(text)
        if room < 0:
            return
        if re.search(r"[^\W\d_]", text):
            yield TextBlock(lines, " ".join(words.split()), " ".join(text.split()), tuple(list_item_lines))


def _read_visible_words(markdown: str) -> str:
    """Return the words and the code of a paragraph, without images, tags, addresses and what is struck through."""
    if not _MARKUP_SIGN.search(markdown):
        return markdown
    # The first word keeps a heading such as "1. Log" from being read as a list.
    source = f"x {markdown}"
    return " ".join(render_line_as_plain_text(line, source) for line in parse_markdown(source).lines)[2:]


def _strip_links_and_tags(markdown: str) -> str:
    """Return roughly the visible words of a paragraph that lies beyond the limits of the Markdown reader."""
    return _IMAGE_ADDRESS_OR_TAG.sub(" ", markdown)


@cache
def _get_parser() -> MarkdownIt:
    return MarkdownIt("commonmark").enable("table").disable("inline")
