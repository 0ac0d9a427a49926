"""What teams and assignments are computed from, and their results. Names are compared exactly."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Annotated, TypedDict

from bot.api.arguments import Option


@dataclass(frozen=True, slots=True)
class Worker:
    """An agent or a person. ``skills``: levels from 0 to 1. ``capacity``: how many more tasks it can take.

    ``repositories``: where it may work; ``None`` for everywhere. ``load``: how many tasks it has already.
    """

    name: str
    skills: Mapping[str, float] = field(default_factory=dict)
    capacity: int = 1
    repositories: frozenset[str] | None = None
    load: int = 0


@dataclass(frozen=True, slots=True)
class Task:
    """A worker needs at least one of ``skills``, if there are any. ``rank``: the lowest comes first.

    ``offered``: the worker that it is offered to now. ``barred``: workers who must not get it.
    """

    name: str
    repository: str
    skills: frozenset[str] = frozenset()
    rank: int = 0
    offered: str | None = None
    barred: frozenset[str] = frozenset()


Distances = Mapping[tuple[str, str], int]
"""Steps between two repositories, in either order. Neighbours are enough: longer paths are computed."""


@dataclass(frozen=True, slots=True)
class Weights:
    """``size``: the penalty for each member."""

    diversity: float = 0.8
    communication: float = 0.2
    fit: float = 0.9
    size: float = 0.05


class Mix(StrEnum):
    DIVERSE = "diverse"
    """The best score."""
    COVERING = "covering"
    """The fewest members, then the best score."""
    SPECIALISED = "specialised"
    """The best score without diversity."""


@dataclass(frozen=True, slots=True)
class Wanted:
    """``size``: ``None`` for the optimal one. If there are fewer candidates, the team has them all."""

    mix: Mix = Mix.DIVERSE
    size: int | None = None
    weights: Weights = Weights()


@dataclass(frozen=True, slots=True)
class Team:
    """``candidates``: how many workers have free capacity and fit a task. ``weights``: as used for ``score``.

    Each required skill is ``covered``, ``uncovered`` (only candidates outside the team have it) or ``missing`` (no
    candidate has it). The three terms are from 0 to 1. ``exact``: no team is better. The best team scores at most
    ``bound``, covers at most ``most_covered`` skills, and has at least ``fewest`` members.
    """

    members: tuple[str, ...] = ()
    candidates: int = 0
    covered: tuple[str, ...] = ()
    uncovered: tuple[str, ...] = ()
    missing: tuple[str, ...] = ()
    diversity: float = 0.0
    communication: float = 0.0
    fit: float = 0.0
    weights: Weights = Weights()
    score: float = 0.0
    exact: bool = True
    bound: float = 0.0
    most_covered: int = 0
    fewest: int = 0


class Algorithm(StrEnum):
    HUNGARIAN = "hungarian"
    GREEDY = "greedy"


class Reason(StrEnum):
    """Why nobody takes a task: the first of these that applies."""

    NO_WORKERS = "no-workers"
    NO_ACCESS = "no-access"
    NO_SKILL = "no-skill"
    BARRED = "barred"
    NO_CAPACITY = "no-capacity"


@dataclass(frozen=True, slots=True)
class Match:
    task: str
    worker: str
    fit: float


@dataclass(frozen=True, slots=True)
class Unassigned:
    task: str
    reason: Reason


@dataclass(frozen=True, slots=True)
class Assignment:
    """Tasks are in the order of their rank. ``algorithm``: the one that was used.

    ``trouble``: why that is not the one that was asked for, in one line for the operator.
    """

    matches: tuple[Match, ...]
    unassigned: tuple[Unassigned, ...]
    algorithm: Algorithm
    trouble: str | None = None


@dataclass(frozen=True, slots=True)
class FormTeam:
    wanted: Wanted = Wanted()
    issue: str | None = None


@dataclass(frozen=True, slots=True)
class AssignTasks:
    algorithm: Algorithm = Algorithm.HUNGARIAN
    issue: str | None = None
    apply: bool = False


@dataclass(frozen=True, slots=True)
class ProfileChange:
    """``None`` keeps a value. ``skills``: such as ``docs=2``."""

    name: str
    skills: Annotated[
        tuple[str, ...] | None,
        Option(
            "All skills, named like labels; '' for none. Levels: 1 to 5, the default.", "A,B=LEVEL"
        ),
    ] = None
    capacity: Annotated[
        str | None, Option("Issues at a time; 0 for no offers. At first: 1.", "N")
    ] = None


class RosterRow(TypedDict):
    name: str
    skills: dict[str, int]
    capacity: int
    holds: int
    offers: int
    repositories: int
    source: str
    trouble: str | None
