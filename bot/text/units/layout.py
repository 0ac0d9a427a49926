"""Reads a plan of any length as a tree of blocks, each with the numbers of its lines."""

import re
from bisect import bisect_right
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from itertools import accumulate

from markdown_it import MarkdownIt

from bot.text.entries import OutlineEntry
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import MarkdownDocument
from bot.text.markdown.lists import render_line_as_plain_text
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plain import to_plain_line
from bot.text.plan.details import TaskDetailsReader
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.line_hierarchy import (
    LineWithAncestors,
    build_line_hierarchy,
    list_lines_except_front_matter_and_html,
)
from bot.text.relations import build_grammar_settings
from bot.text.units.fences import blank_quoted_pages
from bot.text.units.names import SectionKind, SectionName, read_section_name

_MAX_WORDS_CHARS = 400
_BOLD_LINE = compile_lazily(r"\*\*[^*]{1,120}\*\* ?(?::|\([^()]*\):?)?\s*")
_SECTION_TAG = compile_lazily(r"^<(?!details|div|table|p>|center)(\w+)>$", re.MULTILINE)
_KEPT_OF_LONG_TEXT = (r"#+ |\s*[-*+] \[.\]|[0-9]+[.)] |[-*+] |\|", r"#+ |\s*[-*+] \[.\]", r"#+ ")
"""The lines to read of a text that is too long: headings, lists and tables, and then less and less of them."""


@dataclass(eq=False)
class Block:
    """A heading, list entry, row or other line, with all that stands under it. Lines count from 1."""

    place: LineWithAncestors
    words: str
    first: int
    last: int
    entry: OutlineEntry | None
    above: list[Block]
    """The blocks that it stands under, outermost first."""
    below: list[Block] = field(default_factory=list)
    """The blocks that stand under it, at any depth."""

    @property
    def lines(self) -> range:
        return range(self.first, self.last + 1)

    @cached_property
    def name(self) -> SectionName | None:
        return read_section_name(self.words)

    @property
    def kind(self) -> SectionKind | None:
        return self.name.kind if self.name else None

    @property
    def heading(self) -> Block | None:
        """The nearest heading above the block."""
        return next((outer for outer in reversed(self.above) if outer.place.is_heading), None)

    @property
    def is_task(self) -> bool:
        """Whether the block's own line is a piece of the plan's work, open or not."""
        entry = self.entry
        return entry is not None and entry.is_work and (entry.step or not entry.goal)

    @property
    def has_item(self) -> bool:
        """Whether the line stands for an issue or a pull request."""
        return self.is_task and self.entry is not None and bool(self.entry.stands)

    @property
    def is_open_task(self) -> bool:
        entry = self.entry
        return self.is_task and entry is not None and not (entry.ticked or entry.finished)

    @cached_property
    def has_boxes(self) -> bool:
        """Whether the block is or contains a checkbox of work."""
        return any(block.is_task and block.place.has_box for block in (self, *self.below))


class PlanLayout:
    """The blocks of one plan's whole text, whose lines end in line feeds."""

    def __init__(self, text: str) -> None:
        self.lines = text.split("\n")
        self.body_start = text.count("\n", 0, read_front_matter(text).span.stop + 1) + 1
        """The number of the first line after the front matter."""
        self.body = range(self.body_start, len(self.lines) + 1)
        document = self._parse_structure()
        self.source = document.source
        """The text without its code, to which all offsets refer. Each line keeps its number."""
        self._line_ends = [*accumulate(len(line) + 1 for line in self.source.split("\n"))]
        self.entries = read_outline_entries(document, build_grammar_settings(), _MAX_WORDS_CHARS)
        self.places = build_line_hierarchy(list_lines_except_front_matter_and_html(document), self.source)
        self.details = TaskDetailsReader(self.entries, self.places, self.source)
        self.blocks = [*self._build_blocks()]
        self.block_at = {block.first: block for block in self.blocks}
        headings = [block for block in self.blocks if block.place.is_heading]
        self.title = _find_title(headings)
        self.sections = [heading for heading in headings if heading is not self.title]

    def find_line_at(self, offset: int) -> int:
        return bisect_right(self._line_ends, offset) + 1

    def list_blocks_at(self, lines: Iterable[int]) -> list[Block]:
        """List the blocks that begin at any of ``lines``, in the order of the text."""
        return [self.block_at[number] for number in sorted(lines) if number in self.block_at]

    def list_lines_of_section(self, section: Block) -> range:
        """List the lines of ``section``. One that is nested in a list of phases ends at the next phase."""
        if self.lines[section.first - 1].startswith(" "):
            for block in section.below:
                if block.kind is SectionKind.PHASE and not self.lines[block.first - 1].startswith(" "):
                    return range(section.first, block.first)
        return section.lines

    def join_lines(self, lines: Iterable[int]) -> str:
        return "\n".join(self.lines[number - 1] for number in sorted(lines))

    @cached_property
    def has_tags_for_sections(self) -> bool:
        """Whether the text is divided by tags such as ``<goal>``, as the prompt for one job is."""
        body = self.join_lines(self.body).lstrip()
        tags = {*_SECTION_TAG.findall(body)}
        return bool(_SECTION_TAG.match(body)) and len(tags) > 1

    def count_filled_lines(self, lines: Iterable[int]) -> int:
        return sum(bool(self.lines[number - 1].strip()) for number in lines)

    def _parse_structure(self) -> MarkdownDocument:
        """Parse the text without its code, and if it is still too long for the parser, without its prose."""
        head = self.lines[: self.body_start - 1]
        body = blank_quoted_pages(self.lines[self.body_start - 1 :])
        for token in MarkdownIt("commonmark").disable("inline").parse("\n".join(body)):
            if token.type == "fence" and token.map:
                body[slice(*token.map)] = [""] * len(range(*token.map))
        body = [*map(_turn_bold_name_into_heading, body)]
        document = parse_markdown("\n".join(head + body))
        for pattern in _KEPT_OF_LONG_TEXT:
            if document.read_to < len(document.source):
                body = [line if re.match(pattern, line) else "" for line in body]
                document = parse_markdown("\n".join(head + body))
        return document

    def _build_blocks(self) -> Iterator[Block]:
        entry_at = {entry.start: entry for entry in self.entries}
        open_blocks: list[Block] = []
        for place in self.places:
            first = self.find_line_at(place.line.start)
            while open_blocks and open_blocks[-1].place not in place.above:
                ended = open_blocks.pop()
                ended.last = max(ended.first, min(ended.last, first - 1))
            entry = entry_at.get(place.line.start)
            words = (
                self.details.read_title(entry).words
                if entry
                else to_plain_line(render_line_as_plain_text(place.line, self.source), _MAX_WORDS_CHARS)
            )
            last = first if place.cells else len(self.lines)
            block = Block(place, words, first, last, entry, above=[*open_blocks])
            for outer in open_blocks:
                outer.below.append(block)
            open_blocks.append(block)
            yield block


def keep_outermost(blocks: Sequence[Block]) -> list[Block]:
    all_blocks = set(blocks)
    return [block for block in blocks if all_blocks.isdisjoint(block.above)]


def _find_title(headings: list[Block]) -> Block | None:
    """Return the heading of the whole text. The first of several phases or tasks is none."""
    if not headings or headings[0].place.level > 1:
        return None
    first, *others = headings
    has_peers = any(other.place.level == 1 and other.kind is first.kind for other in others)
    return None if first.name and has_peers else first


def _turn_bold_name_into_heading(line: str) -> str:
    name = read_section_name(line) if _BOLD_LINE.fullmatch(line) else None
    is_section = name and name.kind in (SectionKind.PHASE, SectionKind.TASK, SectionKind.STORY)
    return f"###### {line}" if is_section else line
