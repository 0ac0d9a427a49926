"""Renders the description of an issue much as GitHub does, with the sections that ecos keeps in it."""

import re
from collections.abc import Callable, Iterator, Sequence
from functools import cache
from html import escape, unescape

from markdown_it import MarkdownIt
from markdown_it.rules_block import StateBlock
from markdown_it.rules_inline import StateInline
from markdown_it.token import Token

from bot.basics.vocabulary import IssueId
from bot.dashboard.filters import find_named_item
from bot.dashboard.page import Viewer
from bot.dashboard.submitting import format_item_path
from bot.features.plans.drafts.table import SECTION_TABLES, is_section_edited_by_person
from bot.text.hidden_text import strip_hidden_text

MAX_PARSER_STEPS = 100_000
"""Anybody can open an issue, and one that is full of ``[`` would take the parser seconds."""
MAX_BLOCK_TOKENS = 30_000
"""A table's missing cells are filled in, so that a few characters can give millions."""
MAX_LINK_CHARS = 500_000
"""The most characters of all addresses and their titles. Each ``[name]`` repeats those of its definition."""

_KEPT_TAG = re.compile(r"</?(?:details|summary|sub|sup|kbd)>|<details open>|<br ?/?>")
"""Matches the HTML that stays. None of it has an effect beyond the element around the description."""
_DROPPED_TAG = re.compile(r"</?(?:b|i|em|strong)>")
"""A browser would carry these on through the rest of the page if they are not closed."""
_IMAGE_TAG = re.compile(r"""<img(?=\s)[^<>]*?\ssrc="(?P<url>https?://[^"\s]+)"[^<>]*>""")
"""GitHub writes a pasted screenshot so."""
_CHECKBOX = re.compile(r"\[([ xX])\] ")
_URL_OR_REFERENCE = re.compile(
    r"(?P<url>https?://[^\s<>]*[^\s<>.,:;!?)\]'\"])|(?<![\w./#-])(?P<reference>[\w./-]{0,140}#[0-9]{1,11})\b"
)
_LINK_RELATIONS = "nofollow noreferrer"


class _TooComplexError(Exception):
    """Raised for a text whose rendering would take too long."""


def render_description(item: IssueId, text: str, viewer: Viewer) -> str:
    """Render ``text``, which people wrote in ``item``, and its approved sections as HTML. Call it in a thread."""

    @cache
    def find_page(reference: str) -> str | None:
        named = find_named_item(reference, item, viewer.audience.state)
        if named is None:
            return None
        # The address of a comment, of a diff, or on another host leads to more than the item.
        if "://" in reference and reference.replace("/pull/", "/issues/") != viewer.audience.format_item_url(named):
            return None
        return f"/issues/{format_item_path(viewer, named)}"

    return "".join(render_github_markdown(part, find_page) for part in (text, *_read_sections(item, viewer)))


def has_section_edited_on_github(item: IssueId, viewer: Viewer) -> bool:
    """Tell whether a person has changed a section of ``item``, so that ecos does not have its text."""
    state = viewer.audience.state
    return any(
        item in table.of(state) and is_section_edited_by_person(item, purpose, state)
        for purpose, table in SECTION_TABLES.items()
    )


def _read_sections(item: IssueId, viewer: Viewer) -> Iterator[str]:
    audience = viewer.audience
    for table in SECTION_TABLES.values():
        section = table.of(audience.state).get(item)
        if section and all(map(audience.can_name_repo, section.names)):
            yield strip_hidden_text(audience.words(section.body) or "")


def render_github_markdown(text: str, find_page: Callable[[str], str | None]) -> str:
    """Render Markdown as HTML. An image becomes a link, and most HTML is shown as text.

    ``find_page`` returns the path for a reference such as ``api#12``, or None if that stays text.
    """
    parser = _get_parser()
    try:
        tokens = parser.parse(text, {"steps": 0})
        _limit_link_chars(tokens)
    except _TooComplexError:
        return f"<pre>{escape(text)}</pre>"
    for index, token in enumerate(tokens):
        token.attrs.pop("style", None)  # a column's alignment
        if token.type.startswith("heading_"):
            token.tag = "h3" if token.tag < "h3" else "h4"
        elif token.children:
            if index >= 2 and tokens[index - 2].type == "list_item_open":
                _add_checkbox(token.children, tokens[index - 2])
            token.children = [*_add_links(token.children, find_page)]
    return str(parser.renderer.render(tokens, parser.options, {}))


@cache
def _get_parser() -> MarkdownIt:
    parser = MarkdownIt("js-default", {"html": True, "breaks": True}).disable("html_block")
    parser.validateLink = lambda url: url.startswith(("https://", "http://"))  # type: ignore[method-assign]
    parser.add_render_rule("markup", lambda _, tokens, index, *__: tokens[index].content)
    parser.add_render_rule("html_inline", _render_inline_html)
    parser.inline.ruler.before("text", "limit_steps", _limit_steps)
    # The rules that may end a quote are also asked at each row of a table.
    parser.block.ruler.before("table", "limit_blocks", _limit_blocks, {"alt": ["blockquote"]})
    return parser


def _limit_steps(state: StateInline, _: bool) -> bool:
    state.env["steps"] += 1 + state.level  # Each open bracket reads the rest again.
    if state.env["steps"] > MAX_PARSER_STEPS:
        raise _TooComplexError
    return False


def _limit_blocks(state: StateBlock, *_: object) -> bool:
    if len(state.tokens) > MAX_BLOCK_TOKENS:
        raise _TooComplexError
    return False


def _limit_link_chars(tokens: Sequence[Token]) -> None:
    values = (value for token in tokens for child in token.children or () for value in child.attrs.values())
    if sum(len(str(value)) for value in values) > MAX_LINK_CHARS:
        raise _TooComplexError


def _render_inline_html(_: object, tokens: Sequence[Token], index: int, *__: object) -> str:
    tag = tokens[index].content
    if _KEPT_TAG.fullmatch(tag):
        return tag
    return "" if _DROPPED_TAG.fullmatch(tag) else escape(tag)


def _add_checkbox(line: list[Token], list_item: Token) -> None:
    """Turn the ``[ ]`` or ``[x]`` at the start of a list item into a checkbox."""
    if line[0].type == "text" and (box := _CHECKBOX.match(line[0].content)):
        line[0].content = line[0].content[box.end() :]
        checked = "" if box[1] == " " else " checked"
        line.insert(0, _build_markup(f'<label><input type="checkbox" disabled{checked}> '))
        line.append(_build_markup("</label>"))
        list_item.attrs["class"] = "task"


def _add_links(line: Sequence[Token], find_page: Callable[[str], str | None]) -> Iterator[Token]:
    """Yield the tokens of ``line``, with links for images, bare URLs and references to items."""
    is_in_link = False
    for token in line:
        if token.type == "link_open":
            token.attrs["rel"] = _LINK_RELATIONS
            is_in_link = True
        elif token.type == "link_close":
            is_in_link = False
        if url := _find_image_url(token):
            label = token.content if token.type == "image" and token.content else url
            yield _build_markup(escape(label) if is_in_link else _format_link(url, label))
        elif token.type == "text" and not is_in_link:
            yield _build_markup(_link_words(token.content, find_page))
        else:
            yield token


def _find_image_url(token: Token) -> str | None:
    if token.type == "image":
        return str(token.attrs["src"])
    tag = _IMAGE_TAG.fullmatch(token.content) if token.type == "html_inline" else None
    return unescape(tag["url"]) if tag else None


def _link_words(text: str, find_page: Callable[[str], str | None]) -> str:
    parts = []
    position = 0
    for match in _URL_OR_REFERENCE.finditer(text):
        if address := find_page(match[0]) or match["url"]:
            parts += [escape(text[position : match.start()]), _format_link(address, match[0])]
            position = match.end()
    return "".join((*parts, escape(text[position:])))


def _format_link(address: str, label: str) -> str:
    relations = "" if address.startswith("/") else f' rel="{_LINK_RELATIONS}"'
    return f'<a href="{escape(address)}"{relations}>{escape(label)}</a>'


def _build_markup(html: str) -> Token:
    return Token("markup", "", 0, content=html)
