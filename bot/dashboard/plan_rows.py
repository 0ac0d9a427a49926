"""Defines the rows that describe a plan and its work. The names of the fields are the keys of their JSON."""

from typing import TypedDict

from bot.features.oversight.review.data import NamedItem
from bot.features.plans.rollup.data import PlanCounts


class FirstItems(TypedDict):
    """The first items of a list, and the number of the others."""

    named: list[NamedItem]
    more: int


class DoneOfTotal(TypedDict):
    done: int
    total: int


class CountRow(DoneOfTotal):
    """The numbers of a progress bar."""

    also_open: int
    """The open tasks that ``total`` does not show."""


class WorkRow(TypedDict):
    """An item of a plan, as a row of a list or a node of a graph."""

    item: NamedItem
    status: str
    """The name of its list at ``/work``, or "not planned" or "reverted" if it has ended so."""
    work_status: str
    reasons: list[str]
    indirect: bool
    """Whether the plan only waits for it, and does not contain it."""
    stage: str | None
    by: str | None
    pull: NamedItem | None
    waits_for: FirstItems
    failing: int
    """The number of its failed checks."""
    since: str | None
    """When it began to wait."""
    awaited_by: int


class ForecastRow(TypedDict):
    """A ``Forecast`` with its days in ISO 8601."""

    summary: str
    p50: str | None
    p85: str | None
    record: str
    details: list[str]
    past: int
    held: int
    so_far: str
    obstacle: str


class SummaryRow(PlanCounts):
    """What both the home page and a plan's own page say of its progress."""

    item: NamedItem
    path: str
    suggestions: int
    """The number of suggestions that wait for a person. They count for nothing."""
    can_be_closed: bool
    longest_wait: WorkRow | None
    trend: list[DoneOfTotal]
    """The progress by week, the oldest first."""
    forecast: ForecastRow


class SilenceRow(TypedDict):
    """A rule that is silenced for an item."""

    item: NamedItem
    rule: str
    by: str
    until: str | None


class FailedRunLink(TypedDict):
    name: str
    url: str
    why_unstarted: str | None
    """If it never started, GitHub's reason, which may be empty."""


class CheckRow(TypedDict):
    """The checks of an open pull request."""

    item: NamedItem
    free: bool
    """Whether its dependencies allow a merge."""
    fine: bool
    """Whether it is free, and no check has failed."""
    waits_for: FirstItems
    dependencies: str
    """The title of ecos's own check."""
    level: str
    passed: int
    failed: list[FailedRunLink]
