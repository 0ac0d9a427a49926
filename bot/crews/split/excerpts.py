"""Shortens a plan that does not fit the model's context. The next split takes the lines that this one leaves."""

import re
from collections.abc import Iterator
from copy import replace

from bot.crews.brief import Brief

MIN_EXCERPT_LENGTH = 500
"""The number of code points below which the plan's text is never shortened."""

_HEADING = re.compile(r"^(?=#{1,6}[ \t])", re.MULTILINE)
_WORD = re.compile(r"[^\W_]+")
_IDENTIFYING_WORD_COUNT = 6
"""How many of its first words are used to find a line in the plan's text, since the line may be cut or wrapped."""


def generate_shorter_briefs(brief: Brief, max_lines: int) -> Iterator[Brief]:
    """Yield ``brief``, and then ever shorter excerpts of it.

    An excerpt has only the first ``max_lines`` open lines and their sections, with less and less text and
    linked work. A plan without open lines is not shortened, since each split would get the same part of it.
    """
    yield brief
    if not brief.theory:
        return
    theory = brief.theory[:max_lines]
    work = brief.work
    line_word_sets = [{*_WORD.findall(line.words)[:_IDENTIFYING_WORD_COUNT]} for line in theory]
    opening, *sections = _HEADING.split(brief.text)
    kept_sections = []
    for section in sections:
        row_word_sets = [{*_WORD.findall(row)} for row in section.splitlines()]
        if any(line_words <= row_words for line_words in line_word_sets for row_words in row_word_sets):
            kept_sections.append(section)
        else:  # The other lines keep their numbers, by which passages name them.
            kept_sections.append("\n" * section.count("\n"))
    text = "".join((opening, *kept_sections)).rstrip() or brief.text
    while True:
        yield replace(brief, theory=theory, work=work, text=text)
        if len(text) <= MIN_EXCERPT_LENGTH and not work:
            return
        text = text[: max(MIN_EXCERPT_LENGTH, len(text) // 2)]
        work = work[: len(work) // 2]
