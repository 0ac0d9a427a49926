"""The entries of plans, and the issues that people gave a role by command. Features register these tables."""

from bot.frozen import dataclass, replace
from bot.record.fact import EntriesRead, PlanEntry
from bot.state.model import State
from bot.state.tables import FeatureTable, unless_newer
from bot.vocabulary import Index, Instant, IssueId, TextId


@dataclass(frozen=True, slots=True)
class Entries:
    """The work that the description ``text`` lists, in its order."""

    text: TextId
    entries: tuple[PlanEntry, ...]


def _moved(known: Entries, item: IssueId, to: IssueId) -> Entries:
    def moved(items: tuple[IssueId, ...]) -> tuple[IssueId, ...]:
        return tuple(to if one == item else one for one in items)

    entries = tuple(
        replace(one, items=moved(one.items), requires=moved(one.requires), cites=moved(one.cites))
        for one in known.entries
    )
    return known if entries == known.entries else Entries(known.text, entries)


ENTRIES = FeatureTable("entries", IssueId, Entries, moved=_moved)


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
"""The master issues that were made by ``/ecos track``, not by a file."""
DIGESTS = FeatureTable("digests", IssueId, Instant, carried=unless_newer)
"""When the next digest is due in a thread."""


def read(branch: State, fact: EntriesRead, index: Index) -> None:
    if fact.text is not None and fact.entries:
        ENTRIES.put(branch, fact.item, Entries(fact.text, fact.entries), index)
    else:
        ENTRIES.drop(branch, fact.item, index)
