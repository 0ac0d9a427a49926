"""Defines the pull requests of a plan, as the bot lists them for the runner's ``ecos checkout``."""

from bot.basics.frozen import dataclass


@dataclass(frozen=True, slots=True)
class ListPlanPulls:
    """Asks for the open and the merged pull requests of the plan, issue or pull request ``item``."""

    item: str


@dataclass(frozen=True, slots=True)
class PlanPull:
    """An open or merged pull request of a plan."""

    repository: str
    number: int
    is_merged: bool
    is_by_outsider: bool
    issues: tuple[int, ...]
    """The issues of its own repository that it works on."""
    profile: str
    """The profile whose runner has made it, if one has."""


@dataclass(frozen=True, slots=True)
class PlanPulls:
    """The pull requests of ``item``: the merged ones, and then the open ones in merge order."""

    item: str
    pulls: tuple[PlanPull, ...]
