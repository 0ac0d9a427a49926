"""Sections about plan and work for tests, with the links read as the names they show."""

import re
from collections.abc import Iterable
from dataclasses import replace
from html import unescape

from bot.crews.brief import Brief, Pair
from bot.crews.findings import Found, compute_findings
from bot.crews.port import Finished
from bot.features.drafts.writers.theory import render_comparison_section
from bot.record.draft import DraftEngine
from bot.vocabulary import IssueId


def sentences(brief: Brief, pairs: Iterable[Pair], engine: DraftEngine) -> list[tuple[Found, str]]:
    """Each finding with the one sentence that the section has for it."""
    refs = {work.item: work.ref for work in brief.work}

    def name(item: IssueId) -> str:
        return f"[{refs[item]}](https://x/{item.number})"

    told: list[tuple[Found, str]] = []
    for found in compute_findings(brief, pairs):
        text = render_comparison_section(
            replace(brief, omitted=0), (found,), Finished((), engine), name
        )
        (row,) = [line for line in text.splitlines() if line.startswith("- ")]
        told.append((found, seen(row.removeprefix("- "))))
    return told


def seen(markdown: str) -> str:
    """What a reader sees of it."""
    words = re.sub(r"<!--.*?-->|<[^>]+>", "", markdown)
    words = re.sub(r"\[([^\]]+)\]\([^)]*\)", r"\1", words)
    return unescape(re.sub(r"\\(.)", r"\1", words))
