"""Signals of the awareness rules, and drafts that wait for approval, as data for ``signals.html``."""

from collections.abc import Iterator
from dataclasses import replace

from bot.dashboard.page import Data, Viewer, iso
from bot.features.awareness.ranking import sentence, silencing
from bot.features.awareness.signal import Signal
from bot.features.drafts.quoting import is_outdated
from bot.features.drafts.table import OPEN
from bot.text.markdown.strip import without_markup
from bot.vocabulary import IssueId

NAMED = 5
"""Items of the evidence that a row names."""


def signal_row(signal: Signal, viewer: Viewer, more: int = 0) -> Data:
    """``text`` is English, ``words`` in the dashboard's language. ``more``: signals of this rule without a row."""
    untitled = replace(viewer.audience, words=lambda _: None)
    named = [*map(viewer.item, signal.evidence[:NAMED])]
    return {
        "rule": signal.rule.value,
        "item": viewer.item(signal.item),
        "text": str(sentence(signal, untitled, more)),
        "words": str(sentence(signal, untitled, more, untitled.state.policy.language)),
        "since": iso(signal.since),
        "evidence": {"named": named, "more": len(signal.evidence) - len(named)},
        "silence": str(silencing(signal, viewer.audience)),
    }


def drafts(master: IssueId, viewer: Viewer) -> Iterator[Data]:
    """Those that are proposed in the thread, and cite nothing that is hidden."""
    audience = viewer.audience
    here = [pair for pair in OPEN.of(audience.state).items() if pair[1].item == master]
    for name, draft in sorted(here, key=lambda pair: (pair[1].at, pair[0])):
        text = audience.words(draft.body) if draft.comment and draft.body else None
        readable = all(audience.readable(one.item) for one in draft.cites)
        if text and readable and not is_outdated(draft, audience.state, audience.words):
            yield {
                "draft": name,
                "item": viewer.item(master),
                "purpose": draft.purpose.value,
                "since": iso(draft.shown_at),
                "text": without_markup(text),
                "url": f"{viewer.item(master)['url']}#issuecomment-{draft.comment}",
            }
