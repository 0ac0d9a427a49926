"""Removes what GitHub does not show of raw HTML: comments, attributes, unknown tags and some elements' content."""

from collections.abc import Sequence
from html.parser import HTMLParser
from itertools import accumulate, pairwise
from re import IGNORECASE
from typing import NamedTuple, override

from bot.text.hidden_markup.characters import NOWHERE, ShownCharacters, is_address
from bot.text.lazy_pattern import compile_lazily

_SHOWN_ELEMENTS = frozenset(
    {
        *("h1", "h2", "h3", "h4", "h5", "h6", "p", "div", "span", "br", "hr", "pre", "blockquote"),
        *("a", "img", "picture", "figure", "figcaption", "details", "summary"),
        *("b", "i", "strong", "em", "s", "strike", "del", "ins", "sub", "sup", "q", "ruby", "rt"),
        *("code", "tt", "kbd", "samp", "var", "ol", "ul", "li", "dl", "dt", "dd"),
        *("table", "thead", "tbody", "tfoot", "tr", "th", "td"),
    }
)
"""The elements whose tags stay. Of any other tag a reader learns nothing, and its name can be any words."""
_PLAN_ELEMENTS = frozenset(
    {"objective", "goal", "context", "tasks", "task", "name", "files", "action", "verify", "verification", "done"}
)
"""The tags by which some tools divide a plan. They stay too, since a split needs them and they say nothing else."""
_ELEMENTS_WITH_HIDDEN_CONTENT = frozenset({"audio", "math", "noscript", "rp", "svg", "template", "video"})
_ELEMENTS_WITHOUT_END_TAG = frozenset(
    {"br", "hr", "img", "source", "track", "circle", "ellipse", "line", "path", "polygon", "polyline", "rect", "use"}
)
_PRINTED_TAG_START = compile_lazily(
    r"<(?=/?(?:iframe|noembed|noframes|plaintext|script|style|textarea|title|xmp)(?:[ \t\n]|/?>))", IGNORECASE
)
"""Matches the start of the tags that GitHub prints as text: https://github.github.com/gfm/#disallowed-raw-html-extension-"""
_LOWERCASE_DECLARATION = compile_lazily(r"<!(?!doctype html>)[a-z]")
"""Matches what markdown-it takes for HTML, and GitHub for text."""


class _Piece(NamedTuple):
    """A tag, a comment or a run of text. It ends where the next one starts."""

    start: int
    is_text: bool = False
    element: str = ""
    is_closing: bool = False
    address: str = ""


class _Tokenizer(HTMLParser):
    """Lists the pieces of some HTML, up to a tag or comment that does not end."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self._line_starts = [0, *accumulate(len(line) + 1 for line in html.split("\n"))]
        self.pieces: list[_Piece] = []
        # A browser reads `<![CDATA[` as a comment. The line feed makes the parser give up the last text.
        self.feed(_PRINTED_TAG_START.sub(" ", html).replace("<![", "<!x") + "\n")

    @property
    def offset_in_html(self) -> int:
        line, column = self.getpos()
        return self._line_starts[line - 1] + column

    @override
    def set_cdata_mode(self, *_: object, **__: object) -> None:
        """Read no element as raw text. GitHub has escaped most such tags before a browser gets them."""

    @override
    def handle_data(self, data: str) -> None:
        self.pieces.append(_Piece(self.offset_in_html, is_text=True))

    @override
    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        wanted = "src" if tag == "img" else "href"
        address = next((value for name, value in attrs if name == wanted), None) or ""
        self.pieces.append(_Piece(self.offset_in_html, element=tag, address=address if is_address(address) else ""))

    @override
    def handle_startendtag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.handle_starttag(tag, attrs)  # In HTML, the slash closes nothing.

    @override
    def handle_endtag(self, tag: str) -> None:
        self.pieces.append(_Piece(self.offset_in_html, element=tag, is_closing=True))

    @override
    def handle_comment(self, data: str) -> None:
        self.pieces.append(_Piece(self.offset_in_html))

    @override
    def handle_decl(self, decl: str) -> None:
        self.handle_comment(decl)

    @override
    def handle_pi(self, data: str) -> None:
        self.handle_comment(data)


class HtmlCleaner:
    """Cleans all raw HTML of one text. It must get it in order, since an element may span several blocks."""

    def __init__(self, shown: ShownCharacters) -> None:
        self._shown = shown
        self._open_link: tuple[Sequence[int], str] | None = None
        """The offsets and the address of the last ``<a>``, until it is closed."""
        self._open_hiding_elements: list[str] = []
        """The outermost open element that shows no content, and those that are open within it."""
        self._hidden_ranges: list[range] = []
        """The text within such elements, and after a tag or comment that does not end."""

    def clean(self, html: str, offsets: Sequence[int]) -> None:
        """Clean ``html``, whose characters are at ``offsets`` in the text."""
        tokenizer = _Tokenizer(html)
        end = tokenizer.offset_in_html
        for piece, following in pairwise((*tokenizer.pieces, _Piece(end))):
            if not piece.is_text:
                self._clean_markup(piece, offsets[piece.start : following.start])
        if declaration := _LOWERCASE_DECLARATION.search(html):
            end = min(end, declaration.start())
        if end < len(html):
            # Where it ends depends on the HTML that GitHub makes of the later blocks, so no tag closes this.
            self._track_hiding_element(_Piece(end), offsets[end])

    def note_markdown_block(self, element: str, *, is_closing: bool) -> None:
        """Note the start or the end of an element that GitHub makes of Markdown, such as a list."""
        if self.hides_rest:
            # No tag that the text has can end it, and it cannot end one of those.
            self._track_hiding_element(_Piece(0, element=f"markdown {element}", is_closing=is_closing), NOWHERE)

    @property
    def hides_rest(self) -> bool:
        """Whether the HTML so far leaves something open that hides all that follows."""
        return bool(self._open_hiding_elements)

    def finish(self) -> None:
        """Hide the content of the elements that show none. Call it last, since that content is edited like any."""
        for hidden_range in self._hidden_ranges:
            self._shown.hide(hidden_range)

    def _clean_markup(self, piece: _Piece, offsets: Sequence[int]) -> None:
        # A browser ignores the end tag in `<video><div></video>`.
        is_within = self.hides_rest and piece.element and piece.element not in _ELEMENTS_WITHOUT_END_TAG
        if is_within or piece.element in _ELEMENTS_WITH_HIDDEN_CONTENT:
            self._track_hiding_element(piece, offsets[0])
        if piece.element not in _SHOWN_ELEMENTS and piece.element not in _PLAN_ELEMENTS:
            self._shown.hide(offsets)
        elif piece.element == "img" and piece.address:
            self._shown.replace(offsets, f'<img src="{piece.address}">')
        else:
            self._shown.replace(offsets, f"</{piece.element}>" if piece.is_closing else f"<{piece.element}>")
        if piece.element == "a":
            self._track_link(piece, offsets)

    def _track_hiding_element(self, tag: _Piece, start: int) -> None:
        elements = self._open_hiding_elements
        if not tag.is_closing:
            if not elements:
                self._hidden_ranges.append(range(start, len(self._shown.remains)))
            elements.append(tag.element)
        elif elements and elements[-1] == tag.element:
            elements.pop()
            if not elements:
                self._hidden_ranges[-1] = range(self._hidden_ranges[-1].start, start)

    def _track_link(self, tag: _Piece, offsets: Sequence[int]) -> None:
        """Give a link its address back once it is closed, if a reader can see the link."""
        if tag.is_closing and self._open_link:
            opening_offsets, address = self._open_link
            if self._shown.is_anything_shown(opening_offsets[-1] + 1, offsets[0]):
                self._shown.replace(opening_offsets, f'<a href="{address}">')
        self._open_link = (offsets, tag.address) if tag.address else None
