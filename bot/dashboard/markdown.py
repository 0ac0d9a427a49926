"""Renders the Markdown of a draft as HTML in which what people or models wrote stays text."""

import re
from collections.abc import Sequence
from functools import cache
from html import escape

from markdown_it import MarkdownIt
from markdown_it.token import Token

from bot.text.folds import join_folded_rows

_OWN_LAYOUT_TAGS = re.compile(r"(?<= )<details><summary>[^<]*</summary> |</?(?:details|summary|sub|b)>|<!-- -->")
"""Matches the HTML that ecos puts into drafts. All other HTML is shown as text."""
_LINE_CLASSES = {"+": "good", "-": "bad"}


def render_markdown(text: str, github_url: str) -> str:
    """Render Markdown as HTML, without images or raw HTML.

    Only URLs under ``github_url`` or GitHub's redirect host become links. Others stay as written.
    """
    parser = _get_markdown_parser(github_url)
    tokens = parser.parse(join_folded_rows(text))
    for token in tokens:
        token.attrs.pop("style", None)  # a column's alignment
        if token.type.startswith("heading_"):
            token.tag = "h2" if token.tag < "h4" else "h3"
    return str(parser.renderer.render(tokens, parser.options, {}))


@cache
def _get_markdown_parser(github_url: str) -> MarkdownIt:
    parser = MarkdownIt("js-default", {"html": True}).disable(["html_block", "image", "reference"])
    allowed_prefixes = f"{github_url}/", "https://redirect.github.com/"
    parser.validateLink = lambda url: url.startswith(allowed_prefixes)  # type: ignore[method-assign]
    parser.add_render_rule("html_inline", _render_inline_html)
    parser.options["highlight"] = _colour_diff
    return parser


def _colour_diff(code: str, language: str, _: str) -> str:
    """Return a diff as HTML with its added and removed lines marked. The parser escapes other code itself."""
    if language != "diff":
        return ""
    return "".join(
        f'<span class="{_LINE_CLASSES[line[0]]}">{escape(line)}</span>' if line[0] in _LINE_CLASSES else escape(line)
        for line in re.findall(r".*\n|.+", code)
    )


def _render_inline_html(_: object, tokens: Sequence[Token], index: int, *__: object) -> str:
    """Drop an inline HTML tag if it is one of ecos's layout tags, and escape it otherwise."""
    return "" if _OWN_LAYOUT_TAGS.fullmatch(tokens[index].content) else escape(tokens[index].content)
