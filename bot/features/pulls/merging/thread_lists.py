"""Lays out the lists in ecos's comments about a merge. Pure."""

from collections.abc import Iterable

from bot.basics.vocabulary import IssueId
from bot.features.pulls.merging.texts import TEXTS
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.wording import render_item_names, truncate_list
from bot.text.equal_diffs import group_repeated


def render_titled_list(title: str, rows: Iterable[str], audience: Audience, *, in_full: bool = False) -> str:
    """Render ``rows`` as a bullet list below ``title``, or return "" if there are no rows."""
    lines = [f"- {row}" for row in rows]
    body = "\n".join(lines if in_full else truncate_list(lines, audience))
    return f"{title}\n\n{body}\n\n" if body else ""


def render_details_once(details: Iterable[tuple[IssueId, str]], audience: Audience) -> list[str]:
    """Render each item with the rest of its sentence. Many items with the same words share a row."""
    rows = []
    for group in group_repeated(details, lambda detail: (detail[1],)):
        names = render_item_names([item for item, _ in group], audience)
        words = group[0][1]
        if len(group) > 1 and words and not words.startswith("\n"):
            names = TEXTS[audience.language].each(names=names)
        rows.append(f"{names} {words}".replace(" \n", "\n").rstrip())
    return rows
