"""Defines the units of a plan."""

from dataclasses import dataclass, field
from enum import Enum

from bot.text.entries import OutlineEntry
from bot.text.units.layout import PlanLayout


class UnitKind(Enum):
    """What a unit is in the plan's text."""

    LINE = "line"
    """A checkbox, step or row with its details."""
    TASK = "task"
    """One change, whose lines are its steps."""
    GROUP = "group"
    """A phase or other section, whose lines are tasks."""


@dataclass(eq=False)
class Unit:
    """A part of a plan that is worth one issue. Lines count from 1."""

    kind: UnitKind
    first: int
    """The line that names the unit."""
    lines: set[int]
    head: OutlineEntry | None
    """The entry with the unit's title, or None if the unit is the whole plan."""
    is_open: bool = True
    attached: set[int] = field(default_factory=set)
    """Those of ``lines`` that only check or prepare the unit's work."""
    summaries: set[int] = field(default_factory=set)
    """The lines elsewhere that sum up or check the plan's work, and are done when this unit is."""
    introduction: set[int] = field(default_factory=set)
    """The headings and opening text of the sections that have this unit, but not all units."""
    after: list[Unit] | None = None
    """The units that it waits for, or None if its list or table gives the order."""
    always_after: list[Unit] = field(default_factory=list)
    """The units that it waits for whatever the plan says, such as those that name the same files."""
    states_sequence: bool = False
    """Whether the plan says what the unit waits for, so that ``after`` is not just the order of the text."""

    def attach(self, lines: set[int]) -> None:
        self.attached |= lines - self.lines
        self.lines |= lines


@dataclass(frozen=True)
class PlanUnits:
    """The units of one plan in the order of its text, whether they are open or not."""

    layout: PlanLayout
    units: list[Unit]
    context: set[int]
    """The lines that all units need, such as the goal, the rules and the criteria."""

    @property
    def open_units(self) -> list[Unit]:
        return [unit for unit in self.units if unit.is_open]
