"""Removes what GitHub does not show of blocks: link definitions, unused footnotes, surplus cells and the like."""

import re
from itertools import accumulate
from typing import Any

from markdown_it.token import Token

from bot.text.hidden_markup.characters import NOWHERE, ShownCharacters
from bot.text.hidden_markup.html_tags import HtmlCleaner
from bot.text.hidden_markup.inline import InlineCleaner
from bot.text.hidden_markup.parsers import get_block_parser
from bot.text.lazy_pattern import compile_lazily

_KNOWN_LANGUAGES = frozenset(
    {
        *("suggestion", "diff", "patch", "tasklist", "[tasklist]", "mermaid", "math", "markdown", "md", "text", "txt"),
        *("sh", "bash", "shell", "console", "powershell", "bat", "dockerfile", "makefile", "sql", "graphql"),
        *("json", "jsonc", "yaml", "yml", "toml", "ini", "xml", "csv", "html", "css"),
        *("python", "py", "javascript", "js", "jsx", "typescript", "ts", "tsx", "go", "rust", "ruby", "php"),
        *("c", "cpp", "csharp", "java", "kotlin", "swift", "r"),
    }
)
"""The names that may stay after a fence. GitHub shows none, so any other may be an instruction."""
_UNDRAWN_TEXT_BY_LANGUAGE = {
    "mermaid": compile_lazily(r"%%\{.*?\}%%|accDescr\s*\{[^}]*|(?:%%|accTitle|accDescr)[^\n]*", re.DOTALL),
    "math": compile_lazily(r"(?<!\\)%.*"),
    **dict.fromkeys(("geojson", "topojson", "stl"), compile_lazily(r".+")),
}
"""For the code that GitHub draws as a picture, a pattern of what the picture lacks."""
_CONTROL_OR_UNICODE_SPACE = compile_lazily(r"[\x00-\x08\x0e-\x1f\x7f]|[^\S \t\n]")
_LEAF_TOKEN_TYPES = ("inline", "html_block", "fence", "code_block")


def find_shown_characters(source: str) -> ShownCharacters:
    """Return what is left of each character of ``source`` without the markup that GitHub does not show."""
    # markdown-it would change line ends and NUL too, but move the offsets. It also takes more characters for spaces.
    parsed = source.replace("\r\n", " \n").replace("\r", "\n")
    shown = _BlockCleaner(source, _CONTROL_OR_UNICODE_SPACE.sub("\ufffd", parsed)).run()
    if "\v" in source or "\f" in source:  # GitHub takes these for spaces only in some places.
        spaced = _CONTROL_OR_UNICODE_SPACE.sub("\ufffd", parsed.replace("\v", " ").replace("\f", " "))
        other = _BlockCleaner(source, spaced).run()
        shown.hide(offset for offset, remains in enumerate(other.remains) if remains != shown.remains[offset])
    return shown


class _BlockCleaner:
    """Cleans one text. ``parsed`` is what the parser gets of it, with the same offsets."""

    def __init__(self, source: str, parsed: str) -> None:
        self._shown = ShownCharacters(source)
        self._source = parsed
        self._line_starts = [0, *accumulate(len(line) + 1 for line in self._source.split("\n"))]
        environment: dict[str, Any] = {}
        self._tokens = get_block_parser().parse(self._source, environment)
        self._html = HtmlCleaner(self._shown)
        self._inline = InlineCleaner(self._shown, self._html, environment.get("references", {}))
        self._next_cell_start: int | None = None
        """Within a row of a table, the offset after the last cell so far."""

    def run(self) -> ShownCharacters:
        for token in self._tokens:
            self._clean_token(token)
        self._hide_lines_without_block()
        self._html.finish()
        self._clean_footnotes()
        return self._shown

    def _clean_token(self, token: Token) -> None:
        if token.nesting:
            self._html.note_markdown_block(token.tag, is_closing=token.nesting < 0)
        match token.type:
            case "tr_open":
                self._next_cell_start = token.meta["start"]
            case "tr_close":
                self._hide_surplus_cells()
            case "inline" if self._next_cell_start is not None:
                cell = token.content.replace("|", "\\|")
                start = self._source.index(cell, self._next_cell_start)
                self._next_cell_start = start + len(cell)
                self._inline.clean(cell, range(start, self._next_cell_start))
            case "inline":
                self._inline.clean(token.content, self._locate_content(token))
            case "html_block":
                self._html.clean(token.content, self._locate_content(token))
            case "fence":
                self._clean_fence(token)
            case _:
                pass

    def _get_range(self, block: Token) -> range:
        """Return the offsets of the lines of ``block``."""
        assert block.map is not None, "the parser gives each block its lines"
        return range(self._line_starts[block.map[0]], self._line_starts[block.map[1]] - 1)

    def _locate_content(self, block: Token) -> list[int]:
        """Return the offset of each character of a block's content, which lacks the signs of lists and quotes."""
        offsets = [NOWHERE] * len(block.content)
        end = self._get_range(block).stop
        for line in reversed([*re.finditer(r"[^ \t\n](?:.*[^ \t\n])?", block.content)]):
            end = self._source.rindex(line[0], 0, end)
            offsets[line.start() : line.end()] = range(end, end + len(line[0]))
        return offsets

    def _hide_surplus_cells(self) -> None:
        """Hide what a row has after as many cells as the table's header."""
        start = self._next_cell_start or 0
        self._next_cell_start = None
        rest = self._source[start:].partition("\n")[0]
        if rest.strip("| \t"):
            self._shown.hide(range(start + rest.find("|") + 1, start + len(rest)))

    def _clean_fence(self, fence: Token) -> None:
        info_start = self._source.index(fence.markup, self._get_range(fence).start) + len(fence.markup)
        language = "".join(fence.info.split()[:1])
        kept_length = fence.info.index(language) + len(language) if language.lower() in _KNOWN_LANGUAGES else 0
        info_end = info_start + len(fence.info)
        self._shown.hide(range(info_start + kept_length, info_end))
        if pattern := _UNDRAWN_TEXT_BY_LANGUAGE.get(language.lower()):
            for undrawn in pattern.finditer(self._source, info_end, self._get_range(fence).stop):
                self._shown.hide(range(*undrawn.span()))

    def _hide_lines_without_block(self) -> None:
        """Hide the lines of link definitions, and those that are nested too deeply for the parser."""
        blocks = (token.map for token in self._tokens if token.type in _LEAF_TOKEN_TYPES and token.map)
        lines_with_block = {number for first, end in blocks for number in range(first, end)}
        for number, line in enumerate(self._source.split("\n")):
            if number not in lines_with_block and line.strip(" \t>|:=-+*_"):
                self._shown.hide(range(self._line_starts[number], self._line_starts[number] + len(line)))

    def _clean_footnotes(self) -> None:
        """Number the footnotes that the text outside of footnotes refers to, and hide all others."""
        footnotes = [token for token in self._tokens if token.type == "footnote_open"]
        first_by_label = {footnote.meta["label"]: footnote for footnote in reversed(footnotes)}
        in_footnotes = {offset for footnote in footnotes for offset in self._get_range(footnote)}
        numbers: dict[str, int] = {}
        for label, offsets in self._inline.footnote_references:
            if label not in first_by_label or not self._shown.remains[offsets[0]]:
                continue
            # Footnotes are shown at the end, and so within an element that is never closed.
            if offsets[0] in in_footnotes or self._html.hides_rest:
                self._shown.hide(offsets)
            else:
                self._shown.replace(offsets, f"[^{numbers.setdefault(label, len(numbers) + 1)}]")
        for footnote in footnotes:
            label = footnote.meta["label"]
            if label not in numbers or first_by_label[label] is not footnote:
                self._shown.hide(self._get_range(footnote))
            elif self._shown.remains[footnote.meta["mark"].start]:
                self._shown.replace(footnote.meta["mark"], f"[^{numbers[label]}]")
