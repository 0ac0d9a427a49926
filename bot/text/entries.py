"""The types of a plan's outline: its entries, and where they count as work."""

from dataclasses import dataclass, field
from enum import Enum, StrEnum

from bot.text.mentions import Mention


class EntryKind(StrEnum):
    HEADING = "heading"
    TASK = "task"
    """An entry of a checklist with everything inside it, or an entry of a plain list of work."""
    REFERENCE = "reference"
    """Another line, or row of a table, that names items."""


class Counts(Enum):
    """Where an entry is a piece of work."""

    NOWHERE = "nowhere"
    IN_MASTERS = "in master issues"
    EVERYWHERE = "everywhere"


@dataclass(frozen=True, slots=True)
class Entry:
    """``source[start:end]`` is the entry's line. ``ticked`` is ``None`` without a checkbox.

    ``mentions``: the items that it names, except those that it waits for or is part of. ``stands``: the mentions that
    are its work; it only cites the others. ``under``: the index of the task that contains it, else of its heading.
    """

    kind: EntryKind
    words: str
    start: int
    end: int
    ticked: bool | None = None
    mentions: tuple[Mention, ...] = ()
    under: int | None = None
    stands: tuple[Mention, ...] = ()
    requires: tuple[Mention, ...] = ()
    counts: Counts = Counts.NOWHERE
    blocks: tuple[Mention, ...] = ()
    alternatives: tuple[tuple[Mention, ...], ...] = ()
    """Groups within ``requires``, of each of which one item is enough."""
    criterion: bool = False
    """It is a box that says when the work is finished. It counts as work nowhere."""
    goal: bool = False
    """It lists work that is still to do, with neither a box nor an item."""
    step: bool = False
    """It has neither a box nor an item, but is a piece of work while the plan has no issues of its own."""
    finished: bool = False
    """It is a step with a mark such as ✅."""
    in_passing: bool = False
    """It names the items that it stands for after other words."""
    citing: bool = False
    """Ordinary issues have such entries too, so it is no sign of a plan."""
    unknown: bool = False
    """It stands for something that only looks like an item, such as ``ap#1``."""
    requires_unknown: bool = False
    """It waits for something that only looks like an item."""

    @property
    def is_work(self) -> bool:
        """Whether the entry counts as work, at least in a master issue."""
        has_status = bool(self.stands) or self.ticked is not None
        return self.counts is not Counts.NOWHERE and (
            has_status or self.goal or self.step or self.unknown
        )


Node = int | Mention
"""What an order is about: the position of an entry in its outline, or an item."""


@dataclass(frozen=True, slots=True)
class Ordering:
    """The words ``source[start:end]`` put all of ``earlier`` before all of ``later``."""

    earlier: tuple[Node, ...]
    later: tuple[Node, ...]
    start: int
    end: int


@dataclass(slots=True)
class Outline:
    """``aside``: mentions that say nothing about the issue itself, such as what one entry requires. ``numbers``:
    mentions that mean a row of a table. ``fenced``: mentions in a ``[tasklist]`` block, which other parsers see as
    code."""

    entries: list[Entry] = field(default_factory=list)
    aside: list[Mention] = field(default_factory=list)
    numbers: list[Mention] = field(default_factory=list)
    fenced: list[Mention] = field(default_factory=list)
    phase_lines: list[range] = field(default_factory=list)
    """The offsets of the lines which make a whole phase wait for something that only looks like an item."""
    criteria: list[Entry] = field(default_factory=list)
    order: list[Ordering] = field(default_factory=list)
