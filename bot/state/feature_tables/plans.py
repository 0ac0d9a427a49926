"""The entries of plans, and the issues that people gave a role by command. Features register these tables."""

from functools import partial

from bot.frozen import dataclass, replace
from bot.record.fact import EntriesRead, PlanEntry, PlanOrdering
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.state.model import State
from bot.state.tables import FeatureTable, unless_newer
from bot.vocabulary import Index, Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Entries:
    """The work that the description ``text`` lists, in its order."""

    text: TextId
    entries: tuple[PlanEntry, ...]
    criteria: tuple[PlanEntry, ...] = ()
    """The boxes that say when the work is finished."""
    order: tuple[PlanOrdering, ...] = ()
    by_bot: bool = False
    """The issue was opened by a bot that is neither ecos nor a registered agent."""


def _move_items(items: tuple[IssueId, ...], old: IssueId, new: IssueId) -> tuple[IssueId, ...]:
    return tuple(new if item == old else item for item in items) if old in items else items


def _move_entries(known: Entries, old: IssueId, new: IssueId) -> Entries:
    move = partial(_move_items, old=old, new=new)
    entries = tuple(
        replace(
            entry,
            items=move(entry.items),
            requires=move(entry.requires),
            cites=move(entry.cites),
            alternatives=tuple(map(move, entry.alternatives)),
        )
        for entry in known.entries
    )
    order = tuple(
        replace(
            ordering,
            earlier=replace(ordering.earlier, items=move(ordering.earlier.items)),
            later=replace(ordering.later, items=move(ordering.later.items)),
        )
        for ordering in known.order
    )
    moved = replace(known, entries=entries, order=order)
    return known if moved == known else moved


ENTRIES = FeatureTable("entries", IssueId, Entries, moved=_move_entries)
OVERRULED = FeatureTable(
    "overruled-order", IssueId, tuple[IssueId, ...], moved=_move_items, carried=unless_newer
)
"""For an item, those that it need not wait for, whatever the order of a plan says."""

Matches = tuple[tuple[int, IssueId], ...]


def _move_matches(known: Matches, old: IssueId, new: IssueId) -> Matches:
    moved = tuple((position, new if part == old else part) for position, part in known)
    return known if moved == known else moved


MATCHED = FeatureTable("matched-parts", IssueId, Matches, moved=_move_matches)
"""For a plan, the parts whose title says what an entry says, each with the entry's position. The best come first.

Unlike an offset, a position stays right between a tick or a rewording and the next comparison.
"""


@dataclass(frozen=True, slots=True)
class ServedLine:
    """``item`` was filed for the entry at ``start``. While it is being filed, it has only its ``key`` in the split."""

    start: int
    key: str = ""
    item: IssueId | None = None


@dataclass(frozen=True, slots=True)
class Served:
    """The entries of the description ``text`` for which a split filed issues."""

    text: TextId
    lines: tuple[ServedLine, ...]


def _served_moved(known: Served, item: IssueId, to: IssueId) -> Served:
    lines = tuple(replace(one, item=to) if one.item == item else one for one in known.lines)
    return known if lines == known.lines else Served(known.text, lines)


SERVED = FeatureTable("served", IssueId, Served, moved=_served_moved)
TRACKED = FeatureTable("tracked", IssueId, bool, whole=True, carried=unless_newer)
"""The master issues that were made by ``/ecos track`` or a split, not by a file."""
DIGESTS = FeatureTable("digests", IssueId, Instant, carried=unless_newer)
"""When the next digest is due in a thread."""


def to_entries(fact: EntriesRead) -> Entries | None:
    """Convert ``fact`` to its row of the table; ``None`` if the description lists nothing."""
    if fact.text is None or not (fact.entries or fact.criteria or fact.order):
        return None
    return Entries(fact.text, fact.entries, fact.criteria, fact.order, fact.by_bot)


def read(branch: State, fact: EntriesRead, index: Index) -> None:
    if (entries := to_entries(fact)) is not None:
        ENTRIES.put(branch, fact.item, entries, index)
    else:
        ENTRIES.drop(branch, fact.item, index)


@kind("tracking-changed")
class TrackingChanged(Fact):
    item: IssueId
    tracked: bool
    provenance: Provenance
