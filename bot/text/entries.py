"""Defines the types of a plan's outline: its entries, their order, and where they count as work."""

from enum import Enum, StrEnum

from msgspec import Struct, field

from bot.basics.record import Record
from bot.text.mentions import ItemMention


class OutlineEntryKind(StrEnum):
    """The kind of line that an entry of an outline was read from."""

    HEADING = "heading"
    TASK = "task"
    """An entry of a checklist, with everything nested in it, or an entry of a plain list of work."""
    REFERENCE = "reference"
    """Any other line, or row of a table, that mentions items."""


class WhereCountsAsWork(Enum):
    """Says in which issues an entry counts as a piece of work: in none, only in master issues, or in all."""

    NOWHERE = "nowhere"
    IN_MASTERS = "in master issues"
    EVERYWHERE = "everywhere"


class OutlineEntry(Record):
    """One heading, task or reference of a plan's outline. Its line is ``source[start:end]``."""

    kind: OutlineEntryKind
    words: str
    start: int
    end: int
    ticked: bool | None = None
    """Whether the entry's checkbox is ticked, or None if it has no checkbox."""
    mentions: tuple[ItemMention, ...] = ()
    """The items that the entry mentions, except those that it waits for or is part of."""
    under: int | None = None
    """The index of the task that contains the entry, or else the index of its heading."""
    stands: tuple[ItemMention, ...] = ()
    """The mentions of the items that are the entry's own work. The entry only cites its other mentions."""
    requires: tuple[ItemMention, ...] = ()
    """The items that the entry waits for."""
    counts: WhereCountsAsWork = WhereCountsAsWork.NOWHERE
    blocks: tuple[ItemMention, ...] = ()
    """The items that wait for the entry."""
    alternatives: tuple[tuple[ItemMention, ...], ...] = ()
    """Groups of items within ``requires``. One item of each group is enough."""
    criterion: bool = False
    """Whether the entry is an acceptance criterion, a checkbox that says when the work is finished. It never
    counts as work.
    """
    goal: bool = False
    """Whether the entry lists work that is still to do, but has neither a checkbox nor an item."""
    step: bool = False
    """Whether the entry has neither a checkbox nor an item, but counts as work while the plan has no issues
    of its own.
    """
    finished: bool = False
    """Whether the entry is a step that is marked as done, for example with ✅."""
    in_passing: bool = False
    """Whether the entry mentions its own items only after other words, instead of beginning with them."""
    citing: bool = False
    """Whether ordinary issues have such entries too, so that this entry is no sign that the text is a plan."""
    unknown: bool = False
    """Whether the entry's work is a reference that only looks like an item, such as ``ap#1``."""
    requires_unknown: bool = False
    """Whether the entry waits for a reference that only looks like an item."""

    @property
    def is_work(self) -> bool:
        """Whether the entry counts as work, at least in a master issue."""
        has_status = bool(self.stands) or self.ticked is not None
        return self.counts is not WhereCountsAsWork.NOWHERE and (has_status or self.goal or self.step or self.unknown)


SequenceNode = int | ItemMention
"""A piece of work that a plan puts in order: the index of an entry in the outline, or the mention of an item."""


class PrecedenceConstraint(Record):
    """A statement, written at ``source[start:end]``, that all work in ``earlier`` comes before all work in
    ``later``.
    """

    earlier: tuple[SequenceNode, ...]
    later: tuple[SequenceNode, ...]
    start: int
    end: int


class PlanOutline(Struct):
    """The structure of a plan: its entries, its acceptance criteria and the order that it states."""

    entries: list[OutlineEntry] = field(default_factory=list)
    aside: list[ItemMention] = field(default_factory=list)
    """The mentions that state nothing about the issue itself, such as an item that only one entry requires."""
    numbers: list[ItemMention] = field(default_factory=list)
    """The mentions that mean no item, but a number of the plan's own, such as that of a table's row."""
    fenced: list[ItemMention] = field(default_factory=list)
    """The mentions in a ``[tasklist]`` block, which other parsers see as code."""
    phase_lines: list[range] = field(default_factory=list)
    """The offsets of the lines that make a whole phase wait for a reference that only looks like an item."""
    criteria: list[OutlineEntry] = field(default_factory=list)
    sequence: list[PrecedenceConstraint] = field(default_factory=list)
