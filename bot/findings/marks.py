"""Puts a verdict between hidden lines for a pull request's description, and finds it there again."""

import re

from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.text.markdown.blocks import normalize_newlines

CUT_LINE = "- …"
"""The line that ends a list for which there was too little room."""


def enclose_verdict(issue: int, text: str) -> str:
    """Return ``text`` between two hidden lines. The second has its digest, which shows whether it was edited."""
    return f"{_render_opening_mark(issue)}\n\n{text}\n\n{render_agent_mark(hash_text(text))}"


def find_unedited_verdict(description: str, issue: int) -> re.Match[str] | None:
    """Find the verdict on ``issue`` with its hidden lines. The group ``text`` has what is between them."""
    opening = re.escape(_render_opening_mark(issue))
    pattern = rf"^{opening}(?P<text>.*?)^{render_agent_mark('(?P<digest>[0-9a-f]+)')}"
    block = re.search(pattern, description, re.MULTILINE | re.DOTALL)
    return block if block and block["digest"] == hash_text(normalize_newlines(block["text"]).strip()) else None


def _render_opening_mark(issue: int) -> str:
    return render_agent_mark(hash_text(f"verdict {issue}"))
