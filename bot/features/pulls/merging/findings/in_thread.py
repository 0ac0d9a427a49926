"""Lays out the warnings of a merge for a comment on GitHub. Pure."""

from collections.abc import Sequence
from textwrap import indent

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.findings.warnings import WordedWarning, word_warnings
from bot.features.pulls.merging.texts import TEXTS
from bot.features.pulls.merging.thread_lists import render_details_once, render_titled_list
from bot.findings.finding import Finding
from bot.findings.markdown import render_details
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import MAX_LIST_ROWS
from bot.text.advice import get_advice, get_fact, nest_lines
from bot.text.escape import quote_as_code
from bot.text.plain import truncate_line
from bot.text.templates import Markdown

MAX_QUOTE_CHARS = 300
MAX_EVIDENCE_CHARS = 1_000
MAX_TOTAL_EVIDENCE_CHARS = 10_000


def render_warnings(
    warnings: Sequence[Finding], audience: Audience, *, review_of: IssueId | None = None, in_full: bool = False
) -> str:
    """Render ``warnings`` below their title. Many items with the same words share a row.

    The review of a plan has the reasons of the verdicts and the conversation further up, so it gets no evidence here.
    Unless the list is wanted ``in_full``, the rows that do not fit into a comment are only counted.
    """
    worded = word_warnings(warnings, audience, audience.language)
    if review_of:
        worded = [*dict.fromkeys(_shorten_for_review(row, review_of) for row in worded)]
    evidence_count = min(sum(bool(row.details) for row in worded), MAX_LIST_ROWS)
    room = min(MAX_TOTAL_EVIDENCE_CHARS // max(evidence_count, 1), MAX_EVIDENCE_CHARS)
    rests = {row: _render_warning(row, room, audience) for row in worded}
    of_items = dict.fromkeys((row.item, rest) for row, rest in rests.items() if not row.anchor)
    rows = render_details_once(of_items, audience)
    rows += (f"{audience.render_item_link(row.item, row.anchor)} {rest}" for row, rest in rests.items() if row.anchor)
    return render_titled_list(TEXTS[audience.language].warnings(), rows, audience, in_full=in_full)


def _shorten_for_review(warning: WordedWarning, plan: IssueId) -> WordedWarning:
    lines = Markdown(warning.verdict_words) if warning.is_reason_in_review_of(plan) else warning.lines
    return replace(warning, lines=lines, details=())


def _render_warning(warning: WordedWarning, evidence_chars: int, audience: Audience) -> str:
    evidence = _render_evidence(warning, evidence_chars, audience)
    return f"{get_fact(warning.lines)}{evidence}{nest_lines(get_advice(warning.lines))}"


def _render_evidence(warning: WordedWarning, length: int, audience: Audience) -> str:
    if warning.anchor:  # A person recognises their own comment best if no character of it is replaced.
        return "".join(f"\n  > {quote_as_code(detail.quote, MAX_QUOTE_CHARS)}" for detail in warning.details)
    details = (replace(detail, quote=truncate_line(detail.quote, MAX_QUOTE_CHARS)) for detail in warning.details)
    evidence = render_details(details, audience.language, length)
    return f"\n{indent(evidence, '  ')}" if evidence else ""
