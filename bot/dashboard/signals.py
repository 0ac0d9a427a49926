"""Describes the signals of the awareness rules, and the drafts that wait for approval, as data for ``signals.html``."""

from dataclasses import replace

from bot.dashboard.page import PageData, Viewer, format_iso_time
from bot.features.awareness.needs import Entry, describe_entry, find_proposals
from bot.features.awareness.ranking import format_silence_command, render_signal
from bot.features.awareness.signal import AwarenessSignal
from bot.features.drafts.table import OPEN_DRAFTS
from bot.features.drafts.texts import can_be_approved
from bot.text.markdown.strip import strip_markdown
from bot.vocabulary import DraftId, IssueId

MAX_NAMED_EVIDENCE = 5
"""The most items of a signal's evidence that its row names."""


def build_signal_row(signal: AwarenessSignal, viewer: Viewer, more: int = 0) -> PageData:
    """Describe ``signal`` as a row. The key ``text`` is in English, and ``words`` in the dashboard's language.

    ``more`` is the number of further signals of this rule that get no row.
    """
    untitled = replace(viewer.audience, words=lambda _: None)
    named = [*map(viewer.describe_item, signal.evidence[:MAX_NAMED_EVIDENCE])]
    return {
        "rule": signal.rule.value,
        "item": viewer.describe_item(signal.item),
        "text": str(render_signal(signal, untitled, more)),
        "words": str(render_signal(signal, untitled, more, untitled.state.policy.language)),
        "since": format_iso_time(signal.since),
        "evidence": {"named": named, "more": len(signal.evidence) - len(named)},
        "silence": str(format_silence_command(signal, viewer.audience)),
    }


def build_entry_row(entry: Entry, viewer: Viewer, more: int = 0) -> PageData:
    """Build the row of an entry that has an item, with the same keys as :func:`build_signal_row`."""
    if entry.signal:
        return build_signal_row(entry.signal, viewer, more)
    assert entry.item is not None
    untitled = replace(viewer.audience, words=lambda _: None)
    others = [turn.item for turn in entry.turns[1:]]
    named = [*map(viewer.describe_item, others[:MAX_NAMED_EVIDENCE])]
    return {
        "rule": entry.rule.value,
        "item": viewer.describe_item(entry.item),
        "text": describe_entry(entry, untitled, more),
        "words": describe_entry(entry, untitled, more, untitled.state.policy.language),
        "since": format_iso_time(entry.since),
        "evidence": {"named": named, "more": len(others) - len(named)},
        "silence": None,
    }


def build_draft_rows(master: IssueId, viewer: Viewer) -> list[PageData]:
    """Build the rows of the drafts that are proposed in the comments of ``master``."""
    return [build_draft_row(name, viewer) for name, _ in find_proposals(viewer.audience, {master})]


def build_draft_row(name: DraftId, viewer: Viewer) -> PageData:
    draft = OPEN_DRAFTS.of(viewer.audience.state)[name]
    text = viewer.audience.words(draft.body) if draft.body else None
    item = viewer.describe_item(draft.item)
    return {
        "draft": name,
        "item": item,
        "purpose": draft.purpose.value,
        "since": format_iso_time(draft.shown_at),
        "text": strip_markdown(text or ""),
        "can_approve": can_be_approved(draft.purpose, text or ""),
        "url": f"{item['url']}#issuecomment-{draft.comment}",
    }
