"""Puts a part of a pull request's description between hidden lines, and finds it there again."""

import re

from bot.github.own.agent_mark import render_agent_mark
from bot.github.writes.marker import hash_text
from bot.text.markdown.blocks import normalize_newlines

CUT_LINE = "- …"
"""The line that ends a list for which there was too little room."""


def enclose_part(name: str, issue: int, text: str) -> str:
    """Return ``text`` between two hidden lines. The second has its digest, which shows whether it was edited."""
    text = normalize_newlines(text).strip()
    return f"{render_opening_mark(name, issue)}\n\n{text}\n\n{render_agent_mark(hash_text(text))}"


def find_unedited_part(description: str, name: str, issue: int) -> re.Match[str] | None:
    """Find the part ``name`` of ``issue`` with its hidden lines. The group ``text`` has what is between them."""
    opening = re.escape(render_opening_mark(name, issue))
    pattern = rf"^{opening}(?P<text>.*?)^{render_agent_mark('(?P<digest>[0-9a-f]+)')}"
    block = re.search(pattern, description, re.MULTILINE | re.DOTALL)
    return block if block and block["digest"] == hash_text(normalize_newlines(block["text"]).strip()) else None


def render_opening_mark(name: str, issue: int) -> str:
    return render_agent_mark(hash_text(f"{name} {issue}"))


def enclose_verdict(issue: int, text: str) -> str:
    return enclose_part("verdict", issue, text)


def find_unedited_verdict(description: str, issue: int) -> re.Match[str] | None:
    return find_unedited_part(description, "verdict", issue)
