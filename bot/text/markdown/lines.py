"""Splits a block into lines, and converts offsets in its content to offsets in the source."""

from collections.abc import Iterator, Sequence
from itertools import accumulate

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.document import PIECE_PLACEHOLDERS, BlockKind, HyperlinkInLine, LinePiece, VisibleLine
from bot.text.markdown.inline import InlineHyperlink, InlineKind, InlineSpan

_PLACEHOLDER = compile_lazily(
    f"[{PIECE_PLACEHOLDERS[InlineKind.BREAK]}{PIECE_PLACEHOLDERS[InlineKind.CODE]}{PIECE_PLACEHOLDERS[InlineKind.TAG]}]"
)


def split_block_into_lines(
    content: str,
    starts: list[int],
    kind_and_depth: tuple[BlockKind, int],
    spans: Sequence[InlineSpan],
    links: Sequence[InlineHyperlink],
) -> list[VisibleLine]:
    """Split the content of a block into its visible lines.

    ``starts`` has, for each line, the offset of its first code point in the source.
    """
    lines: list[VisibleLine] = []
    begin = 0
    span_index = 0
    link_index = 0
    for row, start in zip(content.split("\n"), starts, strict=True):
        first = begin + len(row) - len(row.lstrip())
        last = begin + len(row.rstrip())
        source_shift = start - begin
        span_index = _skip_spans_ending_by_offset(spans, span_index, first)
        link_index = _skip_spans_ending_by_offset(links, link_index, first)
        pieces = [
            _build_line_piece(content, inline_span, (first, last), source_shift)
            for inline_span in _take_spans_starting_before_offset(spans, span_index, last)
            if inline_span.kind is not InlineKind.MARK
        ]
        starts_inside_link = link_index < len(links) and links[link_index].start < first
        line_links = [
            inline_link
            for inline_link in _take_spans_starting_before_offset(links, link_index, last)
            if inline_link.start >= first
        ]
        if pieces and first < last:
            texts = [piece.text for piece in pieces]
            begins = (0, *accumulate(map(len, texts[:-1])))
            text = "".join(texts)
            anchors = (
                tuple(
                    _locate_hyperlink_in_line(inline_link, source_shift, pieces, begins) for inline_link in line_links
                )
                if line_links
                else ()
            )
            block_kind, depth = kind_and_depth
            lines.append(
                VisibleLine(
                    block=block_kind,
                    depth=depth,
                    start=first + source_shift,
                    end=last + source_shift,
                    inside_link=starts_inside_link,
                    pieces=tuple(pieces),
                    anchors=anchors,
                    begins=begins,
                    text=text,
                )
            )
        begin += len(row) + 1
    return lines


def _skip_spans_ending_by_offset[SpanOrLink: (InlineSpan, InlineHyperlink)](
    items: Sequence[SpanOrLink], index: int, offset: int
) -> int:
    """Return the index of the first item, from ``index`` on, that ends after ``offset``."""
    while index < len(items) and items[index].end <= offset:
        index += 1
    return index


def _take_spans_starting_before_offset[SpanOrLink: (InlineSpan, InlineHyperlink)](
    items: Sequence[SpanOrLink], index: int, offset: int
) -> Iterator[SpanOrLink]:
    """Yield the items, from ``index`` on, that start before ``offset``."""
    while index < len(items) and items[index].start < offset:
        yield items[index]
        index += 1


def _build_line_piece(content: str, span: InlineSpan, line_bounds: tuple[int, int], source_shift: int) -> LinePiece:
    """Build the piece for the part of ``span`` that lies within ``line_bounds``."""
    start = max(span.start, line_bounds[0])
    end = min(span.end, line_bounds[1])
    text = PIECE_PLACEHOLDERS.get(span.kind) or _PLACEHOLDER.sub("\ufffd", content[start:end])
    return LinePiece(span.kind, start + source_shift, end + source_shift, text)


def _locate_hyperlink_in_line(
    link: InlineHyperlink, source_shift: int, pieces: list[LinePiece], begins: tuple[int, ...]
) -> HyperlinkInLine:
    """Convert ``link`` to offsets in the source, and locate its label in the text of the line.

    A label begins and ends where pieces do, so counting pieces is enough.
    """
    first = last = len(pieces)
    for index, piece in enumerate(pieces):
        if piece.start >= link.label + source_shift:
            first = min(first, index)
        if piece.start >= link.label_end + source_shift:
            last = min(last, index)
    boundaries = (*begins, begins[-1] + len(pieces[-1].text))
    return HyperlinkInLine(
        link.start + source_shift, link.end + source_shift, boundaries[first], boundaries[last], link.href
    )
