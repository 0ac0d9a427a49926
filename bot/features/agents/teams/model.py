"""Defines the inputs and the results of team formation and task assignment. Names are compared exactly."""

from collections.abc import Mapping
from enum import StrEnum
from typing import Annotated, TypedDict

from msgspec import field

from bot.api.arguments import CommandLineOption
from bot.basics.record import Record
from bot.basics.vocabulary import AssignmentAlgorithm


class AssignableWorker(Record):
    """An agent or a person to whom tasks can be assigned."""

    name: str
    skills: Mapping[str, float] = field(default_factory=dict)
    """The worker's level in each skill, from 0 to 1."""
    capacity: int = 1
    """How many more tasks the worker can take."""
    repositories: frozenset[str] | None = None
    """The repositories in which the worker may work, or None for all of them."""
    load: int = 0
    """How many tasks the worker already has."""


class AssignableTask(Record):
    """A piece of work that can be assigned to a worker."""

    name: str
    repository: str
    skills: frozenset[str] = frozenset()
    """The skills that the task asks for. If there are any, a worker needs at least one of them."""
    rank: int = 0
    """The task's priority. The lowest rank comes first."""
    offered: str | None = None
    """The name of the worker to whom the task is currently offered."""
    barred: frozenset[str] = frozenset()
    """The names of the workers who must not get the task."""


Distances = Mapping[tuple[str, str], int]
"""The number of steps between two repositories, by their names in either order.

It is enough to give the distances of neighbours, since longer paths are computed.
"""


class TeamScoreWeights(Record):
    """The weights of the terms in a team's score."""

    diversity: float = 0.8
    communication: float = 0.2
    fit: float = 0.9
    size: float = 0.05
    """The penalty for each member of the team."""


class TeamGoal(StrEnum):
    """The goal by which the best team is chosen."""

    DIVERSE = "diverse"
    """Choose the team with the best score."""
    COVERING = "covering"
    """Choose the team with the fewest members, and among those the one with the best score."""
    SPECIALISED = "specialised"
    """Choose the team with the best score when diversity is ignored."""


class TeamCriteria(Record):
    """The goal, size and weights by which a team is formed."""

    mix: TeamGoal = TeamGoal.DIVERSE
    size: int | None = None
    """The number of members, or None for the optimal number. If there are fewer candidates, the team has them all."""
    weights: TeamScoreWeights = TeamScoreWeights()


class Team(Record):
    """The team that was formed, with the skills that it covers, its score, and how close to optimal it is.

    Each required skill is in exactly one of ``covered``, ``uncovered`` and ``missing``.
    """

    members: tuple[str, ...] = ()
    candidates: int = 0
    """How many workers have free capacity and fit at least one task."""
    covered: tuple[str, ...] = ()
    """The required skills that a member of the team has."""
    uncovered: tuple[str, ...] = ()
    """The required skills that only candidates outside the team have."""
    missing: tuple[str, ...] = ()
    """The required skills that no candidate has."""
    diversity: float = 0.0
    """The score's term for the diversity of skills, from 0 to 1."""
    communication: float = 0.0
    """The score's term for the cost of communication, from 0 to 1."""
    fit: float = 0.0
    """The score's term for how well the members fit the tasks, from 0 to 1."""
    weights: TeamScoreWeights = TeamScoreWeights()
    """The weights that were used to compute ``score``."""
    score: float = 0.0
    exact: bool = True
    """Whether it is proven that no team is better."""
    bound: float = 0.0
    """An upper bound on the score of the best possible team."""
    most_covered: int = 0
    """An upper bound on the number of skills that the best possible team covers."""
    fewest: int = 0
    """A lower bound on the number of members of the best possible team."""


class UnassignedReason(StrEnum):
    """The reason why no worker gets a task. The first member that applies is used."""

    NO_WORKERS = "no-workers"
    NO_ACCESS = "no-access"
    NO_SKILL = "no-skill"
    BARRED = "barred"
    NO_CAPACITY = "no-capacity"


class Match(Record):
    """A task and the worker that it is assigned to, with their fit from 0 to 1."""

    task: str
    worker: str
    fit: float


class UnassignedTask(Record):
    """A task that got no worker, with the reason."""

    task: str
    reason: UnassignedReason


class AssignmentResult(Record):
    """The result of assigning tasks to workers. The tasks are listed in the order of their rank."""

    matches: tuple[Match, ...]
    unassigned: tuple[UnassignedTask, ...]
    algorithm: AssignmentAlgorithm
    """The algorithm that was actually used."""
    trouble: str | None = None
    """Why ``algorithm`` is not the one that was asked for, in one line for the operator."""


class FormTeam(Record):
    """The arguments of the operation ``team.form``."""

    wanted: TeamCriteria = TeamCriteria()
    issue: str | None = None


class AssignTasks(Record):
    """The arguments of the operation ``team.assign``."""

    algorithm: AssignmentAlgorithm = AssignmentAlgorithm.HUNGARIAN
    issue: str | None = None
    apply: bool = False


class ProfileChange(Record):
    """A change of a worker's skills or capacity on the roster. A field that is None keeps its current value.

    A skill may have a level, as in ``docs=2``.
    """

    name: str
    skills: Annotated[
        tuple[str, ...] | None,
        CommandLineOption(
            "Replace the skills, which are named like labels; '' removes all. A level is 1 to 5, and 5 by default.",
            "A,B=LEVEL",
        ),
    ] = None
    capacity: Annotated[
        str | None,
        CommandLineOption("How many issues the member takes at a time, at first 1. With 0, ecos offers none.", "N"),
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
