"""Helpers that render the section comparing a plan with its work, and reduce its Markdown to the visible text."""

import re
from collections.abc import Iterable
from copy import replace
from html import unescape

from bot.basics.vocabulary import IssueId
from bot.crews.brief import Brief, PlanWorkPair
from bot.crews.item_results import Found, compute_item_results
from bot.crews.port import Finished
from bot.features.plans.drafts.writers.plan_comparison import render_comparison_section
from bot.record.draft import DraftAuthorKind


def render_finding_sentences(
    brief: Brief, pairs: Iterable[PlanWorkPair], engine: DraftAuthorKind
) -> list[tuple[Found, str]]:
    """Return each finding that has a row in the section, together with that row's sentence."""
    refs = {work.item: work.ref for work in brief.work}

    def render_link(item: IssueId) -> str:
        return f"[{refs[item]}](https://x/{item.number})"

    rendered: list[tuple[Found, str]] = []
    for finding in compute_item_results(brief, pairs):
        if finding.is_known_to_readers:
            continue
        text = render_comparison_section(
            replace(brief, omitted=0), (finding,), Finished((), engine), render_link, render_link
        )
        (row,) = [line for line in text.splitlines() if line.startswith("- ")]
        rendered.append((finding, strip_markup(row.removeprefix("- "))))
    return rendered


def strip_markup(markdown: str) -> str:
    """Return the text that a reader sees of ``markdown``, without HTML, link targets or escapes."""
    words = re.sub(r"<!--.*?-->|<[^>]+>", "", markdown)
    words = re.sub(r"\[([^\]]+)\]\([^)]*\)", r"\1", words)
    return unescape(re.sub(r"\\(.)", r"\1", words))
