"""Describes the signals of the awareness rules, and the drafts that wait for approval, as data for ``signals.html``."""

from collections.abc import Sequence
from copy import replace
from dataclasses import dataclass, field

from bot.basics.vocabulary import DraftId, IssueId
from bot.dashboard.controls import (
    Control,
    find_request_version,
    list_entry_controls,
    list_signal_controls,
    select_usable_controls,
    shows_commands,
)
from bot.dashboard.page import BotParts, Viewer, format_iso_time
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import find_approval_subject
from bot.features.oversight.awareness.drafts import find_drafts
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import Entry
from bot.features.oversight.awareness.ranking import format_silence_command, render_signal
from bot.features.oversight.awareness.signal import AwarenessSignal
from bot.features.oversight.review.data import NamedItem
from bot.features.oversight.review.issue_review import name_item
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.features.plans.drafts.texts import can_be_approved
from bot.text.markdown.strip import strip_markdown

MAX_NAMED_EVIDENCE = 5
"""The most items of a signal's evidence that its row names."""


@dataclass(frozen=True)
class Evidence:
    """The first items of a signal's evidence, and the number of the others."""

    named: list[NamedItem]
    more: int


@dataclass(frozen=True)
class SignalRow:
    """A signal, or another need that is about an item."""

    rule: str
    item: NamedItem
    text: str
    """Its sentence in English."""
    words: str
    """Its sentence in the dashboard's language."""
    since: str | None
    evidence: Evidence
    silence: str | None
    """The command that hides it."""
    workflows_of: NamedItem | None = None
    """The plan or issue whose review has the workflows that this row asks to approve."""
    request_version: int | None = None
    """If the viewer can allow another person's request here, what identifies the item as this row shows it."""
    controls: list[Control] = field(default_factory=list)
    """The operations that it advises. :func:`offer_controls` leaves those that the viewer may use."""
    shows_commands: bool = True
    """Whether a page shows the commands of ``words`` too, since the viewer has no control in their place."""


@dataclass(frozen=True)
class DraftRow:
    """A draft that waits for approval."""

    draft: DraftId
    item: NamedItem
    purpose: str
    since: str | None
    text: str | None
    can_approve: bool
    url: str
    may_approve: bool = False
    """Whether the viewer has the access to approve it. Only "Needs you" says that."""


def build_signal_row(signal: AwarenessSignal, viewer: Viewer, more: int = 0) -> SignalRow:
    """Describe ``signal`` as a row.

    ``more`` is the number of further signals of this rule that get no row.
    """
    untitled = replace(viewer.audience, words=lambda _: None)
    return SignalRow(
        rule=signal.rule.value,
        item=name_item(signal.item, viewer.audience),
        text=str(render_signal(signal, untitled, more)),
        words=str(render_signal(signal, untitled, more, untitled.state.policy.language)),
        since=format_iso_time(signal.since),
        evidence=_name_evidence(signal.evidence, viewer),
        silence=str(format_silence_command(signal, viewer.audience)),
        controls=list_signal_controls(signal, viewer),
    )


def build_entry_row(entry: Entry, viewer: Viewer, more: int = 0) -> SignalRow:
    """Build the row of an entry that has an item."""
    if entry.signal:
        return build_signal_row(entry.signal, viewer, more)
    assert entry.item is not None
    untitled = replace(viewer.audience, words=lambda _: None)
    others = [turn.item for turn in entry.turns[1:]]
    workflows_of = None
    if entry.turns and entry.turns[0].cause is TurnCause.WORKFLOWS:
        workflows_of = name_item(find_approval_subject(entry.item, viewer.audience.work), viewer.audience)
    return SignalRow(
        rule=entry.rule.value,
        item=name_item(entry.item, viewer.audience),
        text=str(describe_entry(entry, untitled, more)),
        words=str(describe_entry(entry, untitled, more, untitled.state.policy.language)),
        since=format_iso_time(entry.since),
        evidence=_name_evidence(others, viewer),
        silence=None,
        workflows_of=workflows_of,
        request_version=find_request_version(entry.turns[0], viewer) if entry.turns else None,
        controls=list_entry_controls(entry, viewer),
    )


async def offer_controls(rows: Sequence[SignalRow], viewer: Viewer, parts: BotParts) -> list[SignalRow]:
    """Return ``rows`` with only the controls that the viewer may use. Roles are not cached with the rows."""
    offered = []
    for row in rows:
        controls = await select_usable_controls(row.controls, viewer, parts)
        offered.append(replace(row, controls=controls, shows_commands=await shows_commands(controls, row.item, viewer)))
    return offered


def _name_evidence(items: Sequence[IssueId], viewer: Viewer) -> Evidence:
    named = [name_item(item, viewer.audience) for item in items[:MAX_NAMED_EVIDENCE]]
    return Evidence(named, more=len(items) - len(named))


def build_draft_rows(master: IssueId, viewer: Viewer) -> list[DraftRow]:
    """Build the rows of the drafts that are proposed in the comments of ``master``."""
    return [build_draft_row(name, viewer) for name, _ in find_drafts(viewer.audience, {master})]


def build_draft_row(name: DraftId, viewer: Viewer) -> DraftRow:
    draft = OPEN_DRAFTS.of(viewer.audience.state)[name]
    text = viewer.audience.words(draft.body) if draft.body else None
    item = name_item(draft.item, viewer.audience)
    return DraftRow(
        draft=name,
        item=item,
        purpose=draft.purpose.value,
        since=format_iso_time(draft.shown_at),
        text=strip_markdown(text or ""),
        can_approve=can_be_approved(draft.purpose, text or ""),
        url=f"{item.url}#issuecomment-{draft.comment}",
    )
