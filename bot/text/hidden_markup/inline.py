"""Removes what GitHub does not show within a block: alt texts, the titles and labels of links, and raw HTML.

markdown-it gives no offsets within a block, so its rules are wrapped, as in ``bot/text/markdown/inline.py``.
"""

from collections.abc import Callable, Sequence
from functools import cache
from typing import Any

from markdown_it import MarkdownIt
from markdown_it.common.utils import normalizeReference
from markdown_it.rules_inline import StateInline, autolink, backtick, escape, html_inline, image, link

from bot.text.hidden_markup.characters import ShownCharacters, is_address
from bot.text.hidden_markup.html_tags import HtmlCleaner
from bot.text.hidden_markup.parsers import MAX_NESTING, GitHubMarkdown
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.inline import InlineRule

_FOOTNOTE_REFERENCE = compile_lazily(r"\[\^([^\]\s\[<`\\]+)\]")
_BARE_URL_START = compile_lazily(r"://|www\.")
_POSSIBLY_HIDING_MARKUP = compile_lazily(r"[\[<]")


class InlineCleaner:
    """Cleans the inline content of all blocks of one text."""

    def __init__(self, shown: ShownCharacters, html: HtmlCleaner, references: dict[str, Any]) -> None:
        self.footnote_references: list[tuple[str, Sequence[int]]] = []
        """The normalized label and the offsets of each ``[^label]``."""
        self._shown = shown
        self._html = html
        self._references = references
        self._copied_addresses: set[str] = set()
        self._content = ""
        self._offsets: Sequence[int] = ()
        self._plain_start = 0
        """The position in the content after the last link, code span or tag."""
        self._is_ambiguous = False
        """Whether GitHub may see markup in the block that markdown-it does not."""
        self._may_have_links = False

    def clean(self, content: str, offsets: Sequence[int]) -> None:
        """Clean the ``content`` of one block, whose characters are at ``offsets`` in the text."""
        if not (first_markup := _POSSIBLY_HIDING_MARKUP.search(content)):
            return
        self._content = content
        self._offsets = offsets
        self._plain_start = 0
        self._is_ambiguous = False
        self._may_have_links = "](" in content or bool(self._references)
        parser = _get_parser()
        parser.inline.parse(content, parser, {"references": self._references, "cleaner": self}, [])
        if self._is_ambiguous:
            self._shown.hide(offsets[first_markup.start() :])

    def run_rule(self, rule: InlineRule, edit: _Edit, state: StateInline, *, silent: bool) -> bool:
        """Run a ``rule`` of markdown-it, and ``edit`` what it has matched."""
        if rule in (link, image) and (self._is_ambiguous or not self._may_have_links):
            return False  # No link would stay, and the search for one in thousands of brackets takes seconds.
        if state.level >= MAX_NESTING - 1 and self._may_have_links:
            self._is_ambiguous = True  # markdown-it looks no deeper into brackets.
            if silent:  # Each bracket around this one would otherwise search the whole block for its end.
                state.pos = state.posMax
                return True
        start = state.pos
        if not rule(state, silent):
            return False
        is_in_alt_text = state.src is not self._content
        if not (silent or is_in_alt_text):
            edit(self, state, start)
        return True

    def check_escape(self, _: StateInline, start: int) -> None:
        if self._content.startswith("\\<", start):
            self._is_ambiguous |= self._is_in_bare_url(start)
            self._plain_start = start

    def check_code(self, state: StateInline, start: int) -> None:
        self._is_ambiguous |= self._is_in_bare_url(start)
        self._plain_start = state.pos

    def _is_in_bare_url(self, position: int) -> bool:
        """Return whether a bare URL reaches up to ``position``. To GitHub, the markup there is then a part of it."""
        spaces = (self._content.rfind(space, self._plain_start, position) for space in " \t\n")
        return _BARE_URL_START.search(self._content, max(self._plain_start, *spaces), position) is not None

    def skip_autolink(self, state: StateInline, _: int) -> None:
        self._plain_start = state.pos

    def clean_html(self, state: StateInline, start: int) -> None:
        offsets = self._offsets[start : state.pos]
        self._html.clean(self._content[start : state.pos], offsets)
        if self._content[start + 1] in "!?":
            self._shown.hide(offsets)  # A browser may end it sooner, but GitHub may also take it for Markdown.
        self._plain_start = state.pos

    def clean_image(self, state: StateInline, start: int) -> None:
        address = self._choose_address(str(state.tokens[-1].attrs["src"]), state)
        self._shown.replace(self._offsets[start : state.pos], f"![]({address})")
        self._plain_start = state.pos

    def clean_link(self, state: StateInline, start: int) -> None:
        """Write a link as ``[words](address)``. One that a reader cannot see is removed."""
        label_end = state.md.helpers.parseLinkLabel(state, start, True)
        opening = next(token for token in reversed(state.tokens) if token.level == state.level and token.nesting == 1)
        if self._shown.is_anything_shown(self._offsets[start] + 1, self._offsets[label_end]):
            address = self._choose_address(str(opening.attrs["href"]), state)
            self._shown.replace(self._offsets[label_end : state.pos], f"]({address})" if address else "]")
        else:
            self._shown.hide(self._offsets[start : state.pos])
        self._plain_start = state.pos

    def note_footnote_reference(self, state: StateInline, start: int) -> None:
        label = normalizeReference(self._content[start + 2 : state.pos - 1])
        if not self._is_in_bare_url(start):
            self.footnote_references.append((label, self._offsets[start : state.pos]))
            self._plain_start = state.pos

    def _choose_address(self, address: str, state: StateInline) -> str:
        """Return the address to write for the link or image that has just been read, or an empty string."""
        is_from_definition = self._content[state.pos - 1] == "]"
        # A long address that thousands of links share would multiply the text.
        if not is_address(address) or (is_from_definition and address in self._copied_addresses):
            return ""
        self._copied_addresses.add(address)
        return address


_Edit = Callable[[InlineCleaner, StateInline, int], None]
"""Handles a match of a rule, which reaches from the given position to that of the state."""


def _parse_footnote_reference(state: StateInline, silent: bool) -> bool:
    # While it looks for the end of a link's words, markdown-it must see each bracket.
    reference = None if silent else _FOOTNOTE_REFERENCE.match(state.src, state.pos, state.posMax)
    if reference:
        state.pos = reference.end()
    return reference is not None


def _wrap_rule(rule: InlineRule, edit: _Edit) -> InlineRule:
    def run_and_edit(state: StateInline, silent: bool) -> bool:
        cleaner: InlineCleaner = state.env["cleaner"]
        return cleaner.run_rule(rule, edit, state, silent=silent)

    return run_and_edit


@cache
def _get_parser() -> MarkdownIt:
    parser = GitHubMarkdown()
    ruler = parser.inline.ruler
    ruler.at("escape", _wrap_rule(escape, InlineCleaner.check_escape))
    ruler.at("backticks", _wrap_rule(backtick, InlineCleaner.check_code))
    ruler.at("autolink", _wrap_rule(autolink, InlineCleaner.skip_autolink))
    ruler.at("html_inline", _wrap_rule(html_inline, InlineCleaner.clean_html))
    ruler.at("image", _wrap_rule(image, InlineCleaner.clean_image))
    ruler.at("link", _wrap_rule(link, InlineCleaner.clean_link))
    ruler.after("link", "footnote", _wrap_rule(_parse_footnote_reference, InlineCleaner.note_footnote_reference))
    return parser
