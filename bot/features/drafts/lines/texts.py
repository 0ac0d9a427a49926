"""What ecos says about edits of a plan's lines, in threads and in `ecos why`."""

from collections.abc import Iterator

from bot.features.drafts.lines.facts import (
    BoxesSeen,
    DiffRefused,
    LinesDecided,
    LinesRead,
    LinesUndone,
    TickingChanged,
    TickingSet,
    TicksDue,
    lines_at,
)
from bot.orchestrator.say.audience import Audience, MessageRenderer
from bot.orchestrator.say.log_text import LogDescription, LogFormatter, format_provenance
from bot.text.templates import Texts
from bot.vocabulary import IssueId

TEXTS = Texts(__file__)


def _ticking(message: TickingChanged, audience: Audience) -> str:
    say = TEXTS[audience.language]
    name = audience.render_item_link(message.item)
    return say.ticking(name=name) if message.on else say.stopped(name=name, lost=message.lost)


def reasons(item: IssueId, audience: Audience) -> Iterator[str]:
    if (by := lines_at(item, audience.state).ticking) is not None:
        yield TEXTS[audience.language].ticked_for(login=by.login)


WORDINGS = (
    MessageRenderer(TickingChanged, _ticking),
    MessageRenderer(DiffRefused, lambda one, to: TEXTS[to.language].refused(draft=one.draft)),
    MessageRenderer(
        LinesUndone, lambda one, to: TEXTS[to.language].undone(name=to.render_item_link(one.item))
    ),
)


def _decided(fact: LinesDecided, say: LogFormatter) -> str:
    if fact.draft:
        why = f"draft {fact.draft}"
    elif fact.edit.undoes:
        why = "an undo"
    else:
        why = "--tick"
    return f"lines of {say.format_item(fact.edit.item)} are to be edited, because of {why}"


def _set(fact: TickingSet, say: LogFormatter) -> str:
    how = f"ticked for {format_provenance(fact.by)}" if fact.by else "not ticked any more"
    return f"boxes of {say.format_item(fact.item)} are {how}"


SENTENCES = (
    LogDescription(LinesDecided, _decided),
    LogDescription(TickingSet, _set),
    LogDescription(
        LinesRead, lambda one, say: f"the edited lines of {say.format_item(one.item)} were read"
    ),
    LogDescription(
        BoxesSeen,
        lambda one, say: f"more boxes of {say.format_item(one.item)} have been ticked once",
    ),
    LogDescription(
        TicksDue, lambda one, say: f"work of unticked boxes in {say.format_item(one.item)} is done"
    ),
)
