"""Defines the order of a plan's review."""

from msgspec import Struct

from bot.record.readings import ReadingCheckout


class PlanIssue(Struct, frozen=True):
    """A piece of the plan's work, with its title if an agent may read that."""

    item: str
    title: str
    standing: str
    """Where its work is, in words for an agent."""


class PlanReviewJob(Struct, frozen=True, kw_only=True):
    """What the reviewer of the plan ``item`` gets."""

    item: str
    title: str
    text: str
    language: str
    issues: tuple[PlanIssue, ...]
    checkouts: tuple[ReadingCheckout, ...]
    has_withheld_code: bool
