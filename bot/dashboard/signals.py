"""Signals of the awareness rules, and drafts that wait for approval, as data for ``signals.html``."""

from dataclasses import replace

from bot.dashboard.page import Data, Viewer, iso
from bot.features.awareness.needs import Entry, describe_entry, find_proposals
from bot.features.awareness.ranking import format_silence_command, render_signal
from bot.features.awareness.signal import Signal
from bot.features.drafts.table import OPEN_DRAFTS
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import DraftId, IssueId

NAMED = 5
"""Items of the evidence that a row names."""


def signal_row(signal: Signal, viewer: Viewer, more: int = 0) -> Data:
    """``text`` is English, ``words`` in the dashboard's language. ``more``: signals of this rule without a row."""
    untitled = replace(viewer.audience, words=lambda _: None)
    named = [*map(viewer.item, signal.evidence[:NAMED])]
    return {
        "rule": signal.rule.value,
        "item": viewer.item(signal.item),
        "text": str(render_signal(signal, untitled, more)),
        "words": str(render_signal(signal, untitled, more, untitled.state.policy.language)),
        "since": iso(signal.since),
        "evidence": {"named": named, "more": len(signal.evidence) - len(named)},
        "silence": str(format_silence_command(signal, viewer.audience)),
    }


def entry_row(entry: Entry, viewer: Viewer, more: int = 0) -> Data:
    """Build the row of an entry that has an item, with the fields of :func:`signal_row`."""
    if entry.signal:
        return signal_row(entry.signal, viewer, more)
    assert entry.item is not None
    untitled = replace(viewer.audience, words=lambda _: None)
    return {
        "rule": entry.rule.value,
        "item": viewer.item(entry.item),
        "text": describe_entry(entry, untitled, more),
        "words": describe_entry(entry, untitled, more, untitled.state.policy.language),
        "since": iso(entry.since),
        "evidence": {"named": [], "more": 0},
        "silence": None,
    }


def drafts(master: IssueId, viewer: Viewer) -> list[Data]:
    """Build the rows of the drafts that are proposed in the thread."""
    return [draft_row(name, viewer) for name, _ in find_proposals(viewer.audience, {master})]


def draft_row(name: DraftId, viewer: Viewer) -> Data:
    draft = OPEN_DRAFTS.of(viewer.audience.state)[name]
    text = viewer.audience.words(draft.body) if draft.body else None
    item = viewer.item(draft.item)
    return {
        "draft": name,
        "item": item,
        "purpose": draft.purpose.value,
        "since": iso(draft.shown_at),
        "text": strip_markdown(text or ""),
        "url": f"{item['url']}#issuecomment-{draft.comment}",
    }
