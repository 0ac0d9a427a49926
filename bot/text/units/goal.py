"""Finds the paragraph in which a plan states its goal."""

import re

from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.lists import render_line_as_plain_text
from bot.text.markdown.reader import parse_markdown
from bot.text.plan.details import SourceExcerpt
from bot.text.plan.front_matter import read_front_matter

_GOAL = compile_lazily(
    r"^[#*<0-9. ]{0,9}(?:goal|objecti(?:ve|f)|purpose|overview|summary|story|but|r[ée]sum[ée]|目[标標的]|概[述要])"
    r"[* ]{0,3}(?:[:：>]\*{0,2}|$)\s*+(?P<paragraph>(?:(?![#<|]|```|[-*+] |1\. |.{1,30}:\*\*)\S.*\n?){1,8})",
    re.IGNORECASE | re.MULTILINE,
)


def find_goal(source: str) -> SourceExcerpt | None:
    """Find the first paragraph after a heading, label or tag such as "Goal"."""
    match = _GOAL.search(source, read_front_matter(source).span.stop)
    if match is None:
        return None
    paragraph = match["paragraph"].partition("</")[0]
    lines = (render_line_as_plain_text(line, paragraph) for line in parse_markdown(paragraph).lines)
    words = " ".join(" ".join(lines).split())
    return SourceExcerpt(words, *match.span("paragraph")) if words else None
