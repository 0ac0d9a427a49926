"""Shortens a plan that does not fit the model's context. The next split takes the lines that this one leaves."""

import re
from collections.abc import Iterator
from dataclasses import replace

from bot.crews.brief import Brief

SHORTEST = 500
"""Code points of the plan's text that are never cut."""

_HEADING = re.compile(r"^(?=#{1,6}[ \t])", re.MULTILINE)
_WORD = re.compile(r"[^\W_]+")
_FIRST = 6
"""A line is found by its first words, since it may be cut or wrapped."""


def excerpts(brief: Brief, lines: int) -> Iterator[Brief]:
    """``brief``; then only its first open ``lines`` and their sections, with less and less text and linked work.

    A plan without open lines is not shortened, since each split would get the same part of it.
    """
    yield brief
    if not brief.theory:
        return
    theory = brief.theory[:lines]
    work = brief.work
    wanted = [{*_WORD.findall(line.words)[:_FIRST]} for line in theory]
    opening, *sections = _HEADING.split(brief.text)
    kept_sections = []
    for section in sections:
        row_word_sets = [{*_WORD.findall(row)} for row in section.splitlines()]
        if any(line_words <= row_words for line_words in wanted for row_words in row_word_sets):
            kept_sections.append(section)
    text = "".join((opening, *kept_sections)) or brief.text
    while True:
        yield replace(brief, theory=theory, work=work, text=text)
        if len(text) <= SHORTEST and not work:
            return
        text = text[: max(SHORTEST, len(text) // 2)]
        work = work[: len(work) // 2]
