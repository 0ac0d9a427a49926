"""Checks, joins and completes the ranges of lines that a draft names. Pure."""

from collections.abc import Iterable, Sequence

from markdown_it import MarkdownIt

from bot.crews.split_draft import Passage


def is_in_plan(passage: Passage, lines: Sequence[str]) -> bool:
    """Return whether ``passage`` begins within ``lines``. One that goes beyond them ends with them."""
    return 1 <= passage.first <= min(passage.last, len(lines))


def join_ranges(passages: Iterable[Passage], lines: Sequence[str]) -> tuple[Passage, ...]:
    """Return ``passages`` in order and within ``lines``. Those with no words between them become one."""
    joined = list[Passage]()
    for passage in sorted(passages):
        last = min(passage.last, len(lines))
        if joined and not "".join(lines[joined[-1].last : passage.first - 1]).strip():
            joined[-1] = Passage(joined[-1].first, max(joined[-1].last, last))
        else:
            joined.append(Passage(passage.first, last))
    return tuple(joined)


def collect_line_numbers(passages: Iterable[Passage]) -> set[int]:
    return {number for passage in passages for number in passage.numbers}


class PlanBlocks:
    """The headings, list entries, paragraphs and blocks of code in a plan's whole text, however long it is."""

    def __init__(self, text: str) -> None:
        self._lines = text.split("\n")
        self._blocks = list[Passage]()
        self._code_blocks = list[Passage]()
        self.heading_levels = dict[int, int]()
        """The level of each heading that begins with ``#``, by the number of its line."""
        for token in MarkdownIt("commonmark").enable("table").disable("inline").parse(text):
            if token.map is None:
                continue
            block = Passage(token.map[0] + 1, token.map[1])
            if token.type == "heading_open" and token.markup.startswith("#"):
                self.heading_levels[block.first] = len(token.markup)
            elif token.type == "fence":
                self._code_blocks.append(block)
            elif token.type == "list_item_open" or (token.type == "paragraph_open" and not token.level):
                self._blocks.append(block)

    def find_passage_around(self, number: int) -> Passage:
        """Return the section of the heading in line ``number``, or else its list entry or paragraph."""
        if level := self.heading_levels.get(number):
            ends = (
                other - 1
                for other, other_level in self.heading_levels.items()
                if other > number and other_level <= level
            )
            passage = Passage(number, next(ends, len(self._lines)))
        else:
            blocks = (block for block in self._blocks if number in block.numbers)
            passage = max(blocks, default=Passage(number, number))
        with_words = (other for other in reversed(passage.numbers) if self._lines[other - 1].strip())
        return Passage(passage.first, next(with_words, number))

    def list_code_at_ends(self, passage: Passage) -> list[Passage]:
        """List the blocks of code in which ``passage`` begins or ends."""
        return [block for block in self._code_blocks if passage.first in block.numbers or passage.last in block.numbers]
