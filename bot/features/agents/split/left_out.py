"""Renders the end of a split's draft: what the model leaves out, and all else that gets no issue. Pure."""

import re
from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import Language
from bot.crews.brief import Brief
from bot.crews.split_draft import MAX_QUOTE_LENGTH, LeftOut, LeftOutKind, Passage
from bot.features.agents.split_drafts.flaws import DraftFlaw, DraftProblem
from bot.features.agents.split_drafts.texts import TEXTS, render_split_problem
from bot.features.plans.drafts.comment_check import find_text_flaw
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import take_rows_that_fit
from bot.text.escape import quote_as_code
from bot.text.templates import Markdown

MAX_SECTION_CHARS = 4_000
"""The maximum length of the rows under one heading, in code points. Further rows are only counted."""
MAX_FIRST_WORDS_CHARS = 60
MAX_LISTED_RANGES = 400
_CODE_SPAN = re.compile(r"(?<!`)(`+)(?!`)(.+?)(?<!`)\1(?!`)")
_KIND_SEQUENCE = (LeftOutKind.QUESTION, LeftOutKind.DONE, LeftOutKind.POSTPONED, LeftOutKind.OTHER)


def render_left_out_sections(
    entries: Sequence[LeftOut],
    problems: Sequence[DraftProblem],
    brief: Brief,
    audience: Audience,
    uncovered: Sequence[tuple[Passage, str]],
) -> Iterator[str]:
    """Yield a heading and a list for each kind that has entries.

    The last list also has the dropped issues, and the ``uncovered`` passages with their first words.
    """
    texts = TEXTS[audience.language]
    lines: dict[str, str] = {line.id: line.words for line in brief.theory}
    rows: dict[LeftOutKind, list[str]] = {kind: [] for kind in _KIND_SEQUENCE}
    for issue_problem in problems:
        if issue_problem.flaw is not DraftFlaw.UNCOVERED:
            reason = render_split_problem(issue_problem.key, issue_problem.flaw.value, issue_problem.item, audience)
            rows[LeftOutKind.OTHER].append(f"- {texts.dropped(why=reason)}")
    for entry in entries:
        is_unproven = entry.verdict is LeftOutKind.DONE and not entry.files
        row = _render_left_out_row(entry, lines.get(entry.line, entry.line), audience)
        rows[LeftOutKind.OTHER if is_unproven else entry.verdict].append(f"- {row}")
    for kind, all_rows in rows.items():
        is_last = kind is LeftOutKind.OTHER
        shown_rows = take_rows_that_fit(all_rows, MAX_SECTION_CHARS)
        if omitted_count := len(all_rows) - len(shown_rows):
            shown_rows.append(f"- {texts.more(count=omitted_count)}")
        if is_last:
            shown_rows += _render_passage_rows(uncovered, audience)
        if shown_rows:
            yield f"### {texts.left_out() if is_last else texts.left_out_title(kind=kind.value)}"
            yield "\n".join(shown_rows)


def _render_passage_rows(uncovered: Sequence[tuple[Passage, str]], audience: Audience) -> list[str]:
    """Render a row for each passage. Those that do not fit share one row, which has only their numbers."""
    texts = TEXTS[audience.language]
    rows = list[str]()
    for passage, first_words in uncovered:
        words = render_as_code(first_words, MAX_FIRST_WORDS_CHARS)
        row = texts.passage_left_out(
            numbers=Markdown(str(passage)),
            words="" if find_text_flaw(words) else words,
            several=passage.last > passage.first,
        )
        rows.append(f"- {row}")
    rows = take_rows_that_fit(rows, MAX_SECTION_CHARS)
    if rest := [str(passage) for passage, _ in uncovered[len(rows) :]]:
        numbers = Markdown(", ".join(rest[:MAX_LISTED_RANGES]))
        rows.append(f"- {texts.passage_left_out(numbers=numbers, words='', several=True)}")
    if len(rest) > MAX_LISTED_RANGES:
        rows.append(f"- {texts.more(count=len(rest) - MAX_LISTED_RANGES)}")
    return rows


def _render_left_out_row(entry: LeftOut, words: str, audience: Audience) -> Markdown:
    texts = TEXTS[audience.language]
    if not entry.why:
        return texts.line_left_out(words=render_as_code(words))
    return texts.left_out_entry(
        words=render_as_code(words) if words else "",
        why=render_as_code(entry.why),
        kind=entry.verdict.value,
        files=Markdown(", ").join(map(render_as_code, entry.files)),
    )


def read_question_row(row: str) -> tuple[str, str]:
    """Return the plan's words and the question in a row under "Questions". Both are empty unless ecos wrote the row."""
    spans = [span[2].strip() for span in _CODE_SPAN.finditer(row)]
    about, question = ["", "", *spans][-2:]
    words = render_as_code(about) if about else ""
    own_rows: list[str] = [
        TEXTS[language].left_out_entry(words=words, why=render_as_code(question), kind="question", files="")
        for language in Language
    ]
    return (about, question) if row in own_rows else ("", "")


def render_as_code(words: str, max_chars: int = MAX_QUOTE_LENGTH) -> Markdown:
    """Return ``words`` as inline code, without anything that looks like the start of an HTML comment."""
    return Markdown(quote_as_code(re.sub("<[!?]+", "<", words), max_chars))
