"""The tables of the entries of plans, and of the issues that people gave a role by command.

Features register these tables.
"""

from functools import partial
from types import MappingProxyType

from bot.basics.frozen import dataclass, replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.record.fact import PlanEntriesParsed, PlanEntry, PlanOrdering
from bot.record.kind import Fact, kind
from bot.record.link import Provenance
from bot.state.model import State
from bot.state.tables import FeatureTable, prefer_new_item_row


@dataclass(frozen=True, slots=True)
class PlanEntries:
    """The entries of work that an item's description lists, in their order."""

    STORED_NAMES = MappingProxyType({"sequence": "order"})

    text: TextId
    """The id of the description from which the entries were read."""
    entries: tuple[PlanEntry, ...]
    criteria: tuple[PlanEntry, ...] = ()
    """The checkboxes that say when the work is finished."""
    sequence: tuple[PlanOrdering, ...] = ()
    by_bot: bool = False
    """Whether the issue was opened by a bot that is neither ecos nor a registered agent."""


def replace_transferred_item(items: tuple[IssueId, ...], old: IssueId, new: IssueId) -> tuple[IssueId, ...]:
    """Return ``items`` with ``old`` replaced by ``new``, or the same tuple if it does not contain ``old``."""
    return tuple(new if item == old else item for item in items) if old in items else items


def _update_entries_after_transfer(stored: PlanEntries, old: IssueId, new: IssueId) -> PlanEntries:
    """Return the entries with each reference to ``old`` replaced by ``new``, or the same object if there is none."""
    move = partial(replace_transferred_item, old=old, new=new)
    entries = tuple(
        replace(
            entry,
            items=move(entry.items),
            requires=move(entry.requires),
            cites=move(entry.cites),
            alternatives=tuple(map(move, entry.alternatives)),
        )
        for entry in stored.entries
    )
    sequence = tuple(
        replace(
            ordering,
            earlier=replace(ordering.earlier, items=move(ordering.earlier.items)),
            later=replace(ordering.later, items=move(ordering.later.items)),
        )
        for ordering in stored.sequence
    )
    moved = replace(stored, entries=entries, sequence=sequence)
    return stored if moved == stored else moved


PLAN_ENTRIES = FeatureTable("entries", IssueId, PlanEntries, moved=_update_entries_after_transfer)
OVERRULED_PREDECESSORS = FeatureTable(
    "overruled-order", IssueId, tuple[IssueId, ...], moved=replace_transferred_item, carried=prefer_new_item_row
)
"""For each item, the items that it need not wait for, whatever the order of a plan says."""

PartMatches = tuple[tuple[int, IssueId], ...]


def _update_matches_after_transfer(matches: PartMatches, old: IssueId, new: IssueId) -> PartMatches:
    moved = tuple((position, new if part == old else part) for position, part in matches)
    return matches if moved == matches else moved


MATCHED_PARTS = FeatureTable("matched-parts", IssueId, PartMatches, moved=_update_matches_after_transfer)
"""For each plan, the parts whose title matches the words of an entry, each with the entry's position.

The best matches come first. Unlike an offset, a position stays right between a tick or a rewording and the
next comparison.
"""


@dataclass(frozen=True, slots=True)
class FiledLine:
    """A line of a plan for which a split has filed an issue, or is filing one."""

    start: int
    """The offset of the entry in the plan's description."""
    key: str = ""
    """The key of the issue within the split. It alone identifies the issue while that is being filed."""
    item: IssueId | None = None
    """The issue that was filed for the entry, or None while it is being filed."""


@dataclass(frozen=True, slots=True)
class FiledLines:
    """The entries of the plan description ``text`` for which a split has filed issues."""

    text: TextId
    lines: tuple[FiledLine, ...]


def _update_filed_lines_after_transfer(filed: FiledLines, item: IssueId, new_item: IssueId) -> FiledLines:
    lines = tuple(replace(line, item=new_item) if line.item == item else line for line in filed.lines)
    return filed if lines == filed.lines else FiledLines(filed.text, lines)


FILED_LINES = FeatureTable("served", IssueId, FiledLines, moved=_update_filed_lines_after_transfer)
TRACKED_MASTERS = FeatureTable("tracked", IssueId, bool, whole=True, carried=prefer_new_item_row)
"""The master issues that were made by ``/ecos track`` or by a split, rather than named in a configuration file."""
TRACKING_TIMES = FeatureTable("tracked-at", IssueId, Instant, carried=prefer_new_item_row)
"""When somebody last tracked each issue by command. No rule reads this table, so it supersedes no decision."""
DIGEST_DUE_TIMES = FeatureTable("digests", IssueId, Instant, carried=prefer_new_item_row)
"""For each thread that gets a periodic digest, when the next digest is due."""


def convert_to_plan_entries(fact: PlanEntriesParsed) -> PlanEntries | None:
    """Convert ``fact`` to its row of ``PLAN_ENTRIES``, or return None if the description lists nothing."""
    if fact.text is None or not (fact.entries or fact.criteria or fact.order):
        return None
    return PlanEntries(fact.text, fact.entries, fact.criteria, fact.order, fact.by_bot)


def store_plan_entries(branch: State, fact: PlanEntriesParsed, index: Index) -> None:
    """Store the entries that were read from an item's description, or remove its row if it lists nothing."""
    if (entries := convert_to_plan_entries(fact)) is not None:
        PLAN_ENTRIES.put(branch, fact.item, entries, index)
    else:
        PLAN_ENTRIES.drop(branch, fact.item, index)


@kind("tracking-changed")
class TrackingChanged(Fact):
    """The fact that somebody made ``item`` a tracked master issue, or stopped tracking it."""

    item: IssueId
    tracked: bool
    provenance: Provenance
