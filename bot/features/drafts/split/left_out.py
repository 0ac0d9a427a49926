"""Writes the end of a proposal: the model's verdicts, and all else that gets no issue. Pure."""

import re
from collections.abc import Iterator, Sequence

from bot.crews.brief import Brief
from bot.crews.proposal import QUOTE_LIMIT, LeftOut, Verdict
from bot.features.drafts.split.texts import TEXTS, problem
from bot.features.drafts.split.verify import Flaw, Problem
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import take_rows_that_fit
from bot.text.escape import quoted
from bot.text.templates import Markdown

SECTION_LIMIT = 4_000
"""Code points for the rows under one heading; more are counted."""
_ORDER = (Verdict.QUESTION, Verdict.PERSON, Verdict.DONE, Verdict.POSTPONED, Verdict.OTHER)


def write_left_out(
    entries: Sequence[LeftOut], problems: Sequence[Problem], brief: Brief, audience: Audience
) -> Iterator[str]:
    """Yield a heading and a list for each verdict that has entries. Dropped issues are in the last list."""
    say = TEXTS[audience.language]
    lines: dict[str, str] = {line.id: line.words for line in brief.theory}
    rows: dict[Verdict, list[str]] = {verdict: [] for verdict in _ORDER}
    for found in problems:
        if found.flaw is not Flaw.UNCOVERED:
            why = problem(found.key, found.flaw.value, found.item, audience)
            rows[Verdict.OTHER].append(f"- {say.dropped(why=why)}")
    for entry in entries:
        is_unproven = entry.verdict is Verdict.DONE and not entry.files
        row = _write_row(entry, lines.get(entry.line, entry.line), audience)
        rows[Verdict.OTHER if is_unproven else entry.verdict].append(f"- {row}")
    for verdict, all_rows in rows.items():
        is_last = verdict is Verdict.OTHER
        kept = take_rows_that_fit(all_rows, SECTION_LIMIT)
        if more := len(all_rows) - len(kept) + (brief.omitted if is_last else 0):
            kept.append(f"- {say.more(count=more)}")
        if kept:
            yield f"### {say.left_out() if is_last else say.verdict_title(verdict=verdict.value)}"
            yield "\n".join(kept)


def _write_row(entry: LeftOut, words: str, audience: Audience) -> Markdown:
    say = TEXTS[audience.language]
    if not entry.why:
        return say.line_left_out(words=show_words(words))
    return say.verdict_row(
        words=show_words(words) if words else "",
        why=show_words(entry.why),
        verdict=entry.verdict.value,
        files=Markdown(", ").join(map(show_words, entry.files)),
    )


def show_words(words: str) -> Markdown:
    """Return the words as code, and without what looks like the start of an HTML comment."""
    return Markdown(quoted(re.sub("<[!?]+", "<", words), QUOTE_LIMIT))
