"""Renders what ecos says about edits of a plan's lines, in threads and in `ecos why`."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.plans.plan_lines.facts import (
    BoxesSeen,
    DiffRefused,
    LinesDecided,
    LinesRead,
    LinesUndone,
    TickingChanged,
    TickingSet,
    TicksDue,
    get_line_edit_state,
)
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


def _render_ticking_changed(message: TickingChanged, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    name = audience.render_item_link(message.item)
    return texts.ticking(name=name) if message.on else texts.stopped(name=name, lost=message.lost)


def explain_ticking(item: IssueId, audience: Audience) -> Iterator[str]:
    """Yield a sentence that says for whom ecos ticks the boxes of ``item``, if it does."""
    if (by := get_line_edit_state(item, audience.state).ticking) is not None:
        yield TEXTS[audience.language].ticked_for(login=by.login)


MESSAGE_RENDERERS = (
    MessageRenderer(TickingChanged, _render_ticking_changed),
    MessageRenderer(DiffRefused, lambda message, audience: TEXTS[audience.language].refused(draft=message.draft)),
    MessageRenderer(
        LinesUndone,
        lambda message, audience: TEXTS[audience.language].undone(name=audience.render_item_link(message.item)),
    ),
)


def _describe_lines_decided(fact: LinesDecided, log: LogFormatter) -> str:
    if fact.draft:
        reason = f"draft {fact.draft}"
    elif fact.edit.undoes:
        reason = "an undo"
    else:
        reason = "--tick"
    return f"lines of {log.format_item(fact.edit.item)} are to be edited, because of {reason}"


def _describe_ticking_set(fact: TickingSet, log: LogFormatter) -> str:
    status = f"ticked for {format_provenance(fact.by)}" if fact.by else "not ticked any more"
    return f"boxes of {log.format_item(fact.item)} are {status}"


LOG_DESCRIPTIONS = (
    LogDescription(LinesDecided, _describe_lines_decided),
    LogDescription(TickingSet, _describe_ticking_set),
    LogDescription(LinesRead, lambda fact, log: f"the edited lines of {log.format_item(fact.item)} were read"),
    LogDescription(BoxesSeen, lambda fact, log: f"more boxes of {log.format_item(fact.item)} have been ticked once"),
    LogDescription(TicksDue, lambda inbound, log: f"work of unticked boxes in {log.format_item(inbound.item)} is done"),
)
