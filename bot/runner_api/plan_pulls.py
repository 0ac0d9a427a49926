"""Defines the pull requests of a plan, as the bot lists them for the runner's ``ecos checkout``."""

from bot.basics.record import Record


class ListPlanPulls(Record):
    """Asks for the open and the merged pull requests of the plan, issue or pull request ``item``."""

    item: str


class PlanPull(Record):
    """An open or merged pull request of a plan."""

    repository: str
    number: int
    is_merged: bool
    is_by_outsider: bool
    issues: tuple[int, ...]
    """The issues of its own repository that it works on."""
    profile: str
    """The profile whose runner has made it, if one has."""


class PlanPulls(Record):
    """The pull requests of ``item``: the merged ones, and then the open ones in merge order."""

    item: str
    pulls: tuple[PlanPull, ...]
