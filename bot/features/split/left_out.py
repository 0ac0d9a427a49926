"""Renders the end of a split's proposal: the model's verdicts, and all else that gets no issue. Pure."""

import re
from collections.abc import Iterator, Sequence

from bot.crews.brief import Brief
from bot.crews.proposal import MAX_QUOTE_LENGTH, LeftOut, Verdict
from bot.features.split.texts import TEXTS, render_split_problem
from bot.features.split.verify import ProposalFlaw, ProposalProblem
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import take_rows_that_fit
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown

MAX_SECTION_CHARS = 4_000
"""The maximum length of the rows under one heading, in code points. Further rows are only counted."""
_VERDICT_ORDER = (Verdict.QUESTION, Verdict.DONE, Verdict.POSTPONED, Verdict.OTHER)


def render_left_out_sections(
    entries: Sequence[LeftOut],
    problems: Sequence[ProposalProblem],
    brief: Brief,
    audience: Audience,
) -> Iterator[str]:
    """Yield a heading and a list for each verdict that has entries. Dropped issues are in the last list."""
    texts = TEXTS[audience.language]
    lines: dict[str, str] = {line.id: line.words for line in brief.theory}
    rows: dict[Verdict, list[str]] = {verdict: [] for verdict in _VERDICT_ORDER}
    for issue_problem in problems:
        if issue_problem.flaw is not ProposalFlaw.UNCOVERED:
            reason = render_split_problem(
                issue_problem.key, issue_problem.flaw.value, issue_problem.item, audience
            )
            rows[Verdict.OTHER].append(f"- {texts.dropped(why=reason)}")
    for entry in entries:
        is_unproven = entry.verdict is Verdict.DONE and not entry.files
        row = _render_left_out_row(entry, lines.get(entry.line, entry.line), audience)
        rows[Verdict.OTHER if is_unproven else entry.verdict].append(f"- {row}")
    for verdict, all_rows in rows.items():
        is_last = verdict is Verdict.OTHER
        shown_rows = take_rows_that_fit(all_rows, MAX_SECTION_CHARS)
        if omitted_count := len(all_rows) - len(shown_rows) + (brief.omitted if is_last else 0):
            shown_rows.append(f"- {texts.more(count=omitted_count)}")
        if shown_rows:
            yield f"### {texts.left_out() if is_last else texts.verdict_title(verdict=verdict.value)}"
            yield "\n".join(shown_rows)


def _render_left_out_row(entry: LeftOut, words: str, audience: Audience) -> Markdown:
    texts = TEXTS[audience.language]
    if not entry.why:
        return texts.line_left_out(words=render_as_code(words))
    return texts.verdict_row(
        words=render_as_code(words) if words else "",
        why=render_as_code(entry.why),
        verdict=entry.verdict.value,
        files=Markdown(", ").join(map(render_as_code, entry.files)),
    )


def render_as_code(words: str) -> Markdown:
    """Return ``words`` as inline code, without anything that looks like the start of an HTML comment."""
    return Markdown(quote_as_code(re.sub("<[!?]+", "<", words), MAX_QUOTE_LENGTH))
