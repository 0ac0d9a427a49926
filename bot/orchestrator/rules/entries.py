"""Turns the outline of a description into the entries that the log keeps: positions and items, without words."""

from collections.abc import Iterable, Iterator

from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.situation import ReadText
from bot.record.fact import EntriesRead, Fact, PlanEntry
from bot.record.inbound import (
    RepositorySnapshot,
)
from bot.state.feature_tables.plans import ENTRIES, Entries
from bot.state.model import State
from bot.text.entries import Counts, Outline
from bot.text.mentions import Mention
from bot.vocabulary import IssueId


def note_entries(heard: ReadText, where: RepositorySnapshot, known: State) -> Iterator[Fact]:
    """The entries that a description lists, if they changed."""
    item, text, outline = heard.incoming.origin.item, heard.incoming.text, heard.reading.outline
    entries = entries_in(outline, item, where, known) if outline else ()
    now = Entries(text, entries) if text and entries else None
    if item in known.items and now != ENTRIES.of(known).get(item):
        yield EntriesRead(item, text, entries)


def entries_in(
    outline: Outline, plan: IssueId, where: RepositorySnapshot, known: State
) -> tuple[PlanEntry, ...]:
    """The entries of ``outline``. Items that do not exist yet are included: they count once they are linked."""

    def items(mentions: Iterable[Mention]) -> tuple[IssueId, ...]:
        found = filter(None, (name_lookup.look_up(one, where, known) for one in mentions))
        return tuple(dict.fromkeys(one for _, one in found if one != plan))

    return tuple(
        PlanEntry(
            one.start,
            one.ticked,
            own,
            items(one.requires),
            items(other for other in one.mentions if other not in one.stands),
            one.counts is Counts.IN_MASTERS,
        )
        for one in outline.entries
        if (own := items(one.stands)) or one.ticked is not None
    )
