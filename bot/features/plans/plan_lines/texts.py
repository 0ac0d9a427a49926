"""Renders what ecos says in threads about edits of a plan's lines."""

from collections.abc import Iterator

from bot.basics.vocabulary import IssueId
from bot.features.plans.plan_lines.facts import (
    DiffRefused,
    LinesUndone,
    TickingChanged,
    get_line_edit_state,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_message
from bot.text.templates import MessageTemplates

TEXTS = MessageTemplates(__file__)


@render_message.register
def _render_ticking_changed(message: TickingChanged, audience: Audience) -> str:
    texts = TEXTS[audience.language]
    name = audience.render_item_link(message.item)
    return texts.ticking(name=name) if message.on else texts.stopped(name=name, lost=message.lost)


def explain_ticking(item: IssueId, audience: Audience) -> Iterator[str]:
    """Yield a sentence that says for whom ecos ticks the boxes of ``item``, if it does."""
    if (by := get_line_edit_state(item, audience.state).ticking) is not None:
        yield TEXTS[audience.language].ticked_for(login=by.login)


@render_message.register
def _render_diff_refused(message: DiffRefused, audience: Audience) -> str:
    return TEXTS[audience.language].refused(draft=message.draft)


@render_message.register
def _render_lines_undone(message: LinesUndone, audience: Audience) -> str:
    return TEXTS[audience.language].undone(name=audience.render_item_link(message.item))
