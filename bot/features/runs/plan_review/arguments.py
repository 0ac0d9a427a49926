"""Defines the calls with which a runner reviews a plan. Runners import this module, so it must not import the state."""

from msgspec import Struct

from bot.api.arguments import Arguments, Item
from bot.features.runs.arguments import Amount, ProfileLimits, RunnerName, Seconds
from bot.features.runs.pin_arguments import ProfileName
from bot.record.proof import ModelReview
from bot.record.readings import ReadingCheckout


class TakePlanReview(Arguments, frozen=True, kw_only=True):
    """Begin the review of a complete joint run in which ``profile`` has worked, if one is due."""

    profile: ProfileName
    name: RunnerName
    """A new name for each review, so that a call can be repeated."""
    reviewer: ProfileName
    limits: ProfileLimits
    """The limits of the reviewer's file."""
    has_wrapper: bool = False
    plan: Item | None = None
    """The only plan that the runner works on."""
    waits_for_checks: bool = True
    """Whether the runner will still be there when CI has ended, which may lead to a repair."""


class PlanIssue(Struct, frozen=True):
    """A piece of the plan's work, with its title if an agent may read that."""

    item: str
    title: str
    standing: str
    """Where its work is, in words for an agent."""


class PlanReviewJob(Struct, frozen=True, kw_only=True):
    """What the reviewer of the plan ``item`` gets, and what all runs of its agent may use together."""

    item: str
    title: str
    text: str
    language: str
    issues: tuple[PlanIssue, ...]
    checkouts: tuple[ReadingCheckout, ...]
    has_withheld_code: bool
    seconds: float
    dollars: float | None


class PlanReviewOffer(Struct, frozen=True):
    job: PlanReviewJob | None = None
    is_coming: bool = False
    """Whether a review may be due once the bot has read the last push."""


class ReportPlanReview(Arguments, frozen=True):
    """Say what the review ``name`` has used so far, or end it with ``review``. The result is whether it may go on."""

    profile: ProfileName
    name: RunnerName
    seconds: Seconds
    dollars: Amount | None
    review: ModelReview | None = None
